// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/** Finds the mirror topics that lack promotions of their source. */
final class ForkSync {
    /** Half of a metadata entry. */
    private static final int CHANGE_MAX_BYTES = 256 << 10;

    private ForkSync() {}

    /** The alterations, in chunks that each fit one command. */
    static List<List<TopicAlteration>> changes(List<TopicSync.Pair> followed, Function<UUID, List<LogFork>> forksOf) {
        List<List<TopicAlteration>> chunks = new ArrayList<>();
        long roomBytes = 0;
        for (TopicSync.Pair pair : followed) {
            List<LogFork> forks = forksOf.apply(pair.source().topicId());
            if (forks.isEmpty()
                    || pair.local().state() != TopicState.TOPIC_STATE_MIRROR
                    || forks.equals(pair.local().status().getForksList())) {
                continue;
            }
            TopicAlteration alteration = TopicAlteration.newBuilder()
                    .setTopicId(Uuids.toBytes(pair.local().topicId()))
                    .addAllSourceForks(forks)
                    .build();
            if (alteration.getSerializedSize() > roomBytes) {
                chunks.add(new ArrayList<>());
                roomBytes = CHANGE_MAX_BYTES;
            }
            chunks.get(chunks.size() - 1).add(alteration);
            roomBytes -= alteration.getSerializedSize();
        }
        return chunks;
    }

    /** Leaves out the oldest forks of a topic with very many partitions. */
    static List<LogFork> newestThatFit(List<LogFork> forks) {
        int first = forks.size();
        long bytes = 0;
        while (first > 0 && bytes + forks.get(first - 1).getSerializedSize() <= CHANGE_MAX_BYTES) {
            bytes += forks.get(--first).getSerializedSize();
        }
        return forks.subList(first, forks.size());
    }
}
