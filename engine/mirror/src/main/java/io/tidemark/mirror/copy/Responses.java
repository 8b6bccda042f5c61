// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.client.transfer.follow.SourceResponse;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.Batches;
import org.jspecify.annotations.Nullable;

/** Translates a source's reads for the follower of their partition. */
final class Responses {
    private Responses() {}

    /**
     * Null for a failure that says nothing about the source's history.
     *
     * @throws io.tidemark.record.CorruptBatchException if the batches cannot be separated
     */
    static @Nullable SourceResponse of(SourceRead read) {
        if (read instanceof SourceRead.Records records) {
            return ofRecords(records);
        } else if (read instanceof SourceRead.BelowStart below) {
            return new SourceResponse.BelowStart(below.logStartOffset());
        } else if (read instanceof SourceRead.Failed failed) {
            return switch (failed.cause()) {
                case UNAVAILABLE -> new SourceResponse.Failed(false);
                case DELETED, RECREATED -> new SourceResponse.Failed(true);
                case RESOLVING, TOO_LARGE, UNREADABLE -> null;
            };
        }
        return new SourceResponse.Diverged();
    }

    static SourceResponse.Records ofRecords(SourceRead.Records records) {
        SourceRead.History history = records.history();
        SourceRead.Lineage lineage = records.lineage();
        return new SourceResponse.Records(
                Batches.split(records.batches()),
                records.logStartOffset(),
                records.lastStableOffset(),
                history == null
                        ? null
                        : new SourceResponse.History(
                                history.arrivalTimesMs(),
                                history.approximateEndOffset(),
                                history.completeUntilMs(),
                                history.compactedEndOffset(),
                                lineage != null && lineage.keepsCopiedAt()),
                records.session());
    }
}
