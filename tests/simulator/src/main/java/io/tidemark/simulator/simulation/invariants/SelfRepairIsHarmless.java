// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.RequestStop;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import org.jspecify.annotations.Nullable;

/**
 * A granted stop takes no partition below a minimum that its other replicas could keep. A step of the balancer leaves an
 * operator's move alone, and keeps the minimum ISR and, unless it adopts two sites, the number of replicas.
 * A decommissioned broker gets no replica.
 */
final class SelfRepairIsHarmless implements Invariant {
    @Override
    public String name() {
        return "granted stops and the balancer cost no availability";
    }

    @Override
    public @Nullable String onMetadata(MetadataStep step) {
        for (TopicImage topic : step.after().topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionKey key = new PartitionKey(topic.topicId(), number);
                PartitionImage old = step.before().partition(key);
                PartitionImage now = topic.partitions().get(number);
                String fault = now.equals(old) ? null : fault(step, key, old, now);
                if (fault != null) {
                    return fault + ": " + old + " -> " + now + " by " + step.command();
                }
            }
        }
        return null;
    }

    private static @Nullable String fault(
            MetadataStep step, PartitionKey key, @Nullable PartitionImage old, PartitionImage now) {
        if (now.replicas().stream()
                .anyMatch(id -> BalancerCommands.isDecommissioned(step.before(), id)
                        && (old == null || !old.replicas().contains(id)))) {
            return "a decommissioned broker got a replica";
        }
        if (old == null) {
            return null;
        }
        boolean lostMinimum = now.isr().size() < Math.min(old.isr().size(), old.minIsr());
        if (step.command() instanceof RequestStop) {
            return lostMinimum && settled(old) > old.minIsr() ? "a granted stop cost the minimum" : null;
        }
        if (!(step.command() instanceof BalancerCommands.Step)) {
            return null;
        }
        step.stage().world().reached(now.isMoving() ? "balancer starts or changes a move" : "balancer cancels a move");
        if (old.isMoving() && !step.before().rows(BalancerCommands.MOVES).containsKey(key)) {
            return "the balancer changed an operator's move";
        }
        if (now.target().size() != settled(old)
                && !step.before().rows(Sites.ADOPTIONS).containsKey(key)) {
            return "the balancer changed the number of replicas";
        }
        return lostMinimum || CommittedInEnoughRacks.lostRack(old, now) ? "the balancer cost the minimum" : null;
    }

    private static int settled(PartitionImage partition) {
        return partition.replicas().size() - partition.adding().size();
    }
}
