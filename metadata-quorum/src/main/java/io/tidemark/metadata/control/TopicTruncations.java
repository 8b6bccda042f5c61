// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;

import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicStatus;
import org.jspecify.annotations.Nullable;

/** Records that a failback voids a topic's records after the fork. Each replica then truncates its own log. */
final class TopicTruncations {
    private TopicTruncations() {}

    /** Why the truncation is refused; null if it is not. */
    static @Nullable String problem(TopicImage before, TopicAlteration alteration, boolean byLink) {
        if (!byLink || before.state() != TOPIC_STATE_READ_ONLY || alteration.getState() != TOPIC_STATE_MIRROR) {
            return "only a failback can truncate a topic, and only one that is read-only";
        }
        if (alteration.getForkOffsetsCount() != before.partitions().size()
                || alteration.getForkOffsetsList().stream().anyMatch(offset -> offset < 0)) {
            return "a truncation needs a fork offset for every partition";
        }
        // A write after the tail was saved would have needed a change of state, and so a new epoch.
        return before.partitions().stream()
                        .map(PartitionImage::leaderEpoch)
                        .toList()
                        .equals(alteration.getTruncateInEpochsList())
                ? null
                : "its leader epochs have changed since its last records were saved; retry";
    }

    /** The change of state starts the next leader epoch, which is the first whose records count. */
    static void record(TopicAlteration alteration, long timeMs, int lowestEpoch, TopicStatus.Builder after) {
        after.clearTruncations();
        for (int number = 0; number < alteration.getTruncateInEpochsCount(); number++) {
            after.addTruncationsBuilder()
                    .setOffset(alteration.getForkOffsets(number))
                    .setLeaderEpoch(Math.max(lowestEpoch, alteration.getTruncateInEpochs(number) + 1))
                    .setTimeMs(timeMs);
        }
    }
}
