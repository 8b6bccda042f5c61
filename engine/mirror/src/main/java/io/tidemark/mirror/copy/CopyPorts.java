// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.MirrorPartitionRecord;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The surroundings of a {@link CopyLoop}. No method blocks, and callbacks may run on any thread. */
public interface CopyPorts {
    /** Opens a source. */
    BatchSource open(LinkPlan.Source source);

    /** Closes a source that is no longer needed. */
    void release(BatchSource source);

    /** Imports into a local partition and calls back once. */
    void importBatches(ImportRequest request, Consumer<ImportResponse> done);

    /** Reads the committed local batch that holds an offset, and calls back once. */
    void readLocal(CopyTask task, long offset, Consumer<SourceRead> done);

    /** Submits rows to the metadata quorum and calls back once, whatever the outcome. */
    void store(List<MirrorPartitionRecord> rows, Runnable done);

    /** The partition's row in this broker's metadata image. */
    @Nullable
    MirrorPartitionRecord stored(PartitionKey key);

    /** A link's cut in this broker's metadata image: 0 before the first. */
    long cutMs(String link);

    /** Runs the task later on the loop's thread, followed by {@link CopyLoop#step}. Thread-safe. */
    void post(Runnable task);
}
