// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.producers.internal;

import io.tidemark.text.internal.Names;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblem;
import java.util.List;
import java.util.Optional;

/** The copies that had no room for the state of some producers, and so cannot recognize all retries after a switch. */
public final class DroppedProducers {
    /** An hour, which is far above the default delivery timeouts of clients. */
    private static final long RETRIES_MS = 3_600_000;

    private DroppedProducers() {}

    /** Whether such a producer may still retry. The time counts up to the recovery point, so that an outage does not hide it. */
    public static boolean isRecent(MirrorPartitionRecord row) {
        return row.getProducersDroppedMs() > 0 && row.getCompleteUntilMs() - row.getProducersDroppedMs() < RETRIES_MS;
    }

    /** The line for a plan or a description; empty if every retry would be recognized. */
    public static Optional<MirrorProblem> omission(List<MirrorPartitionStatus> partitions) {
        return risk(partitions).map(risk -> MirrorProblem.newBuilder()
                .setSubject("Producers")
                .setMessage(risk + "; stop the producers before a switch, or raise the heap of this cluster's brokers")
                .build());
    }

    /** Why a switchover must not send running producers here; empty if it may, or sends none. */
    public static String obstacle(MirrorLink link, List<MirrorPartitionStatus> partitions) {
        return risk(partitions)
                .filter(risk -> link.getSpec().getRedirectClients())
                .map(risk -> risk
                        + "; raise the heap of this cluster's brokers or lower their producer.id.expiration.ms, and wait an hour; or run `tidemark mirror alter "
                        + link.getSpec().getName() + " --redirect-clients=false` and restart the applications")
                .orElse("");
    }

    private static Optional<String> risk(List<MirrorPartitionStatus> partitions) {
        List<String> names = partitions.stream()
                .filter(MirrorPartitionStatus::getProducersDropped)
                .map(partition -> partition.getTopic() + "-" + partition.getPartition())
                .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("a batch that is retried after a switch may be stored twice in " + Names.brief(names)
                        + ", because this cluster had no room for all copied producers within the last hour");
    }
}
