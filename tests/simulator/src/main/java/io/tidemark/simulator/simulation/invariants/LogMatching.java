// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.BatchHeader;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Stage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Two logs that hold the same offset from the same leader epoch are the same up to there (I3); offsets of a log are dense
 * (I17); its epochs rise and are those of its batches (I13).
 */
final class LogMatching implements Invariant {
    @Override
    public String name() {
        return "I3 log matching";
    }

    @Override
    public @Nullable String onCluster(Stage stage) {
        for (TopicImage topic : stage.quorum().image().topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionKey key = new PartitionKey(topic.topicId(), number);
                String fault = stage.oracle().isBeyondBudget(key) ? null : check(stage, key);
                if (fault != null) {
                    return topic.name() + "-" + number + ": " + fault;
                }
            }
        }
        return null;
    }

    private static @Nullable String check(Stage stage, PartitionKey key) {
        List<List<BatchHeader>> logs = new ArrayList<>();
        for (Machine machine : stage.machines()) {
            PartitionLog log = machine.disk().log(key);
            if (log == null) {
                continue;
            }
            List<BatchHeader> headers = stage.oracle().truth(key).scanned(log).headers();
            String fault = faultWithin(headers, log);
            if (fault != null) {
                return "broker " + machine.node() + " " + fault;
            }
            logs.add(headers);
        }
        for (int i = 0; i < logs.size(); i++) {
            for (int j = i + 1; j < logs.size(); j++) {
                String fault = mismatch(logs.get(i), logs.get(j));
                if (fault != null) {
                    return fault;
                }
            }
        }
        return null;
    }

    private static @Nullable String faultWithin(List<BatchHeader> headers, PartitionLog log) {
        long logStart = log.logStartOffset();
        int epochAt = -1;
        long next = -1;
        List<EpochStart> epochs = log.epochs();
        for (BatchHeader header : headers) {
            if (next >= 0 && header.baseOffset() != next) {
                return "offsets are not dense at " + header;
            }
            next = header.endOffset();
            while (epochAt + 1 < epochs.size() && epochs.get(epochAt + 1).startOffset() <= header.baseOffset()) {
                epochAt++;
            }
            if (header.baseOffset() >= logStart
                    && (epochAt < 0 || epochs.get(epochAt).leaderEpoch() != header.leaderEpoch())) {
                return "epochs " + epochs + " are not those of the log at " + header;
            }
        }
        return null;
    }

    /** From the end: the last batch that both hold of one epoch decides that all before are equal. */
    private static @Nullable String mismatch(List<BatchHeader> a, List<BatchHeader> b) {
        int i = a.size() - 1;
        int j = b.size() - 1;
        boolean shared = false;
        while (i >= 0 && j >= 0) {
            BatchHeader left = a.get(i);
            BatchHeader right = b.get(j);
            if (left.baseOffset() > right.baseOffset()) {
                i--;
            } else if (right.baseOffset() > left.baseOffset()) {
                j--;
            } else {
                boolean same = left.equals(right);
                if (!same && (shared || left.leaderEpoch() == right.leaderEpoch())) {
                    return left + " and " + right + " in logs that agree on a later batch or on this epoch";
                }
                shared |= same;
                i--;
                j--;
            }
        }
        return null;
    }
}
