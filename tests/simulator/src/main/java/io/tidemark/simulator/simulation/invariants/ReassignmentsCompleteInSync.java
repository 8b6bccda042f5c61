// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import org.jspecify.annotations.Nullable;

/** A reassignment completes on its own only when all target replicas are in the ISR, or when it costs the ISR nothing. */
final class ReassignmentsCompleteInSync implements Invariant {
    @Override
    public String name() {
        return "G44 a move ends with all that stay in sync";
    }

    @Override
    public @Nullable String onMetadata(MetadataStep step) {
        if (step.command() instanceof ReassignPartitions || step.command() instanceof BalancerCommands.Step) {
            return null;
        }
        for (TopicImage topic : step.after().topics().values()) {
            TopicImage before = step.before().topics().get(topic.topicId());
            if (before == null || before.equals(topic)) {
                continue;
            }
            for (int i = 0; i < before.partitions().size(); i++) {
                PartitionImage old = before.partitions().get(i);
                PartitionImage now = topic.partitions().get(i);
                boolean moved = !old.adding().isEmpty() || !old.removing().isEmpty();
                boolean ended = now.adding().isEmpty() && now.removing().isEmpty();
                if (moved && ended && !now.isr().containsAll(now.replicas()) && !costsNothing(old, now)) {
                    return old + " -> " + now + " by " + step.command();
                }
            }
        }
        return null;
    }

    /** Each replica that left has a successor in the ISR, and the ISR can commit. */
    private static boolean costsNothing(PartitionImage old, PartitionImage now) {
        return now.isr().containsAll(old.adding())
                && old.adding().size() >= old.removing().size()
                && now.isr().size() >= now.minIsr()
                && now.racksCovered(now.isr()) == now.minRacks();
    }
}
