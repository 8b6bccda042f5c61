// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.engine.replication.MarkerIndex;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ProducerTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The last part of a {@code ProducerFold} of version 2: each producer's transaction, then the index. All fields are int64. */
public final class SavedTransactions {
    private static final int PRODUCER_FIELDS = 3;
    private static final int INDEX_FIELDS = 4;
    private static final int RUN_FIELDS = 4;

    private SavedTransactions() {}

    /** Returns 0 if the log has had no transactions. */
    public static int sizeBytes(ProducerStates states) {
        MarkerIndex index = states.markers();
        if (index.endOffset() == 0
                && states.stream().allMatch(each -> each.transaction().equals(ProducerTransaction.NONE))) {
            return 0;
        }
        int runs = index.all().all().size() + index.aborts().all().size();
        return Long.BYTES * (states.size() * PRODUCER_FIELDS + INDEX_FIELDS + runs * RUN_FIELDS);
    }

    public static void write(ProducerStates states, ByteBuffer out) {
        states.stream().forEachOrdered(producer -> writeProducer(producer.transaction(), out));
        out.putLong(states.position()).putLong(states.markers().endOffset());
        writeRuns(states.markers().all().all(), out);
        writeRuns(states.markers().aborts().all(), out);
    }

    private static void writeProducer(ProducerTransaction transaction, ByteBuffer out) {
        out.putLong(transaction.openOffset())
                .putLong(transaction.markerNumber())
                .putLong(transaction.markerOffset());
    }

    private static void writeRuns(List<MarkerRuns.Run> runs, ByteBuffer out) {
        out.putLong(runs.size());
        for (MarkerRuns.Run run : runs) {
            out.putLong(run.firstOffset()).putLong(run.firstMarkerOffset());
            out.putLong(run.lastMarkerOffset()).putLong(run.position());
        }
    }

    public static ProducerTransaction readProducer(ByteBuffer in) {
        return new ProducerTransaction(in.getLong(), in.getLong(), in.getLong());
    }

    public static void readIndex(ByteBuffer in, ProducerStates states) {
        long position = in.getLong();
        states.restoreMarkers(new MarkerIndex(in.getLong(), readRuns(in), readRuns(in)), position);
    }

    private static MarkerRuns readRuns(ByteBuffer in) {
        List<MarkerRuns.Run> runs = new ArrayList<>();
        for (long left = in.getLong(); left > 0; left--) {
            runs.add(new MarkerRuns.Run(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
        }
        return MarkerRuns.of(runs);
    }
}
