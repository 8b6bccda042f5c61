// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.metadata.command.SetDemotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import org.jspecify.annotations.Nullable;

/** A demotion leaves no partition without a leader or below its minimum ISR, and causes no unclean election. */
final class DemotionKeepsAvailability implements Invariant {
    @Override
    public String name() {
        return "a demotion makes no partition less available";
    }

    @Override
    public @Nullable String onMetadata(MetadataStep step) {
        if (!(step.command() instanceof SetDemotion)) {
            return null;
        }
        for (TopicImage topic : step.before().topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionImage before = topic.partitions().get(number);
                PartitionImage after = step.after().partition(new PartitionKey(topic.topicId(), number));
                if (after == null || isWorse(before, after)) {
                    return step.command() + " changed " + before + " to " + after;
                }
            }
        }
        return null;
    }

    private static boolean isWorse(PartitionImage before, PartitionImage after) {
        return (before.hasLeader() && !after.hasLeader())
                || after.isr().size() < Math.min(before.isr().size(), before.minIsr())
                || CommittedInEnoughRacks.lostRack(before, after)
                || after.lastUncleanLeaderEpoch() != before.lastUncleanLeaderEpoch();
    }
}
