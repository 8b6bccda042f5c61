// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rewrites the corrupt batches of an open log in place, and reads intact ones for other replicas. Any thread; every method blocks. */
public interface LogRepair {
    /** The most bytes of batches that one corrupt range is repaired with. */
    int MAX_BYTES = 16 << 20;

    /** Null for a log that cannot be repaired in place. */
    static @Nullable LogRepair of(@Nullable PartitionLog log) {
        return log instanceof Owner owner ? owner.repair() : null;
    }

    /** Whether the log's recovery has dropped records, which no repair in place brings back. */
    boolean wasShortened();

    /** Makes the next {@link #survey} scan every segment. Does not block. */
    void suspectAll();

    /** Locates the corruption that was reported. If there is none above the log start, the log counts as intact again. */
    Survey survey() throws IOException;

    /**
     * Rewrites a range that {@link #survey} returned, and fsyncs it.
     *
     * @param offered batches of other replicas, in any order; those of another history are ignored
     * @return false if they do not fill the range exactly
     */
    boolean rewrite(Range range, List<Stamped> offered) throws IOException;

    /**
     * Lets the replay of producer state pass the corrupt ranges that are known now. Until then it fails at them.
     *
     * @param isFinal whether no replica has their records; a log with transactions passes them only then
     */
    void giveUp(boolean isFinal);

    /** Whether the producer state may lack batches, because a range is given up or withheld. Does not block. */
    boolean mayHaveGaps();

    /**
     * A range that was given up is withheld after its repair: only replays read it. Does not block.
     *
     * @return makes the ranges readable that are withheld now, for a caller that has replayed the log since; null if there are none
     */
    @Nullable
    Runnable prepareRelease();

    /** Rises before withheld ranges become readable. State that was derived at a lower count may lack their batches. */
    int releaseCount();

    /** The intact batches in a range, from the log or else from its quarantined files. */
    Copy read(Range range) throws IOException;

    /** A log that can be repaired in place. */
    interface Owner {
        LogRepair repair();
    }

    /** Half-open offsets. The range is empty if the corrupt bytes held no batch. */
    record Range(long fromOffset, long toOffset) {
        /** Asks another broker for no batches, but whether it knows of corruption anywhere in its log. */
        public static final Range WHOLE_LOG = new Range(-1, -1);
    }

    /** A whole batch and its arrival stamp. */
    record Stamped(ByteBuffer batch, long stamp) {}

    /**
     * The state of the log.
     *
     * @param ranges the corrupt ranges that reach above the log start
     * @param lostFile describes a file that is missing or too short; empty if there is none
     * @param foundAny whether any corruption was located, even below the log start
     */
    record Survey(List<Range> ranges, String lostFile, boolean foundAny) {}

    /**
     * What a replica has of a range.
     *
     * @param isIntact whether the log itself has passed the range without corruption, so that it could serve a refetch
     */
    record Copy(boolean isIntact, List<Stamped> batches) {}
}
