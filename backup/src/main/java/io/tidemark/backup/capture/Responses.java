// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.transfer.internal.SourceResponse;

/** Translates a source's reads for the follower of their partition. */
final class Responses {
    private Responses() {}

    /** A topic that is gone counts as unavailable, until a listing shows what became of it. */
    static SourceResponse of(BackupSource.Read read, long readOffset) {
        if (!(read instanceof BackupSource.Records records)) {
            return read instanceof BackupSource.Diverged
                    ? new SourceResponse.Diverged()
                    : new SourceResponse.Failed(false);
        } else if (records.logStartOffset() > readOffset) {
            return new SourceResponse.BelowStart(records.logStartOffset());
        }
        return new SourceResponse.Records(
                records.batches().stream().map(ArrivedBatch::batch).toList(),
                records.logStartOffset(),
                records.highWatermark(),
                new SourceResponse.History(
                        records.batches().stream().map(ArrivedBatch::arrivalMs).toList(),
                        records.approximateEndOffset(),
                        records.completeUntilMs(),
                        records.compactedEndOffset()),
                records.session());
    }
}
