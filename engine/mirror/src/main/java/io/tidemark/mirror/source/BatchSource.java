// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import java.util.List;
import java.util.function.Consumer;

/** The committed batches of a source cluster. Called by one thread; only {@link #close} may block. */
public interface BatchSource extends AutoCloseable {
    /** The leader of a partition that has no known leader. */
    int NO_LEADER = -1;

    /** The broker that was last known to lead the partition. */
    int leaderOf(SourcePartition partition);

    /**
     * Makes one attempt. A fetch from {@link #NO_LEADER} reports why there is none.
     *
     * @param done called once, on any thread, with a result for each position in order
     */
    void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done);

    @Override
    void close();
}
