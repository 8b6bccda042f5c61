// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.StreamsState;
import io.tidemark.wire.OffsetGaps;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The fetches by which Kafka Streams fills its stores over one connection. A position in an offset gap shows that a store includes
 * lost records, and only {@code OFFSET_OUT_OF_RANGE} makes Streams rebuild it. Other readers must not get that error, because
 * they would skip or repeat the whole log. Thread-safe.
 */
final class StoreReads implements KafkaCall.ConnectionState {
    private static final int PARTITIONS_MAX = 4_096;

    /** The default id of the admin client of Streams: the application's id, the instance's UUID and a suffix. */
    private static final Pattern ADMIN =
            Pattern.compile("(.+-)\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}-admin");

    /** The last response of each partition that was being read inside a gap, oldest first. */
    private final Map<PartitionKey, Served> crossing = new LinkedHashMap<>();

    /** @param resumeOffset tells the gaps of that time from later ones */
    private record Served(long fetchOffset, long endOffset, long resumeOffset) {}

    /** Null unless the client is one that Streams uses for stores. Only for the connection's thread. */
    static @Nullable StoreReads of(KafkaCall call) {
        String clientId = call.context().clientId();
        return clientId.endsWith("-restore-consumer") || clientId.endsWith("-global-consumer")
                ? call.connectionState(StoreReads.class, StoreReads::new)
                : null;
    }

    /**
     * Whether a client must wait for the end of a changelog until its mirror is promoted. Streams takes a store at or beyond the
     * end as restored without a fetch, so it would keep lost updates that the gap is about to reveal. With its own {@code client.id},
     * only the suffix identifies it.
     */
    static boolean awaitsPromotion(String clientId, @Nullable TopicImage topic) {
        if (topic == null
                || topic.state() != TopicState.TOPIC_STATE_MIRROR
                || !StreamsState.isChangelog(topic.name())) {
            return false;
        }
        Matcher admin = ADMIN.matcher(clientId);
        return admin.matches()
                ? topic.name().startsWith(admin.group(1))
                : clientId.endsWith("-admin") && !SiteMoves.isPinned(clientId);
    }

    /**
     * Whether a response may be sent. A rebuild may pause inside a gap, and may repeat a fetch.
     *
     * @param endOffset where the client continues after the response
     */
    synchronized boolean admits(TopicImage topic, int partition, long fetchOffset, long endOffset) {
        List<OffsetGap> gaps = topic.status().getGapsList();
        PartitionKey key = new PartitionKey(topic.topicId(), partition);
        long resumeOffset = OffsetGaps.resumeOffset(gaps, partition);
        Served last = crossing.remove(key);
        boolean continues = last != null
                && last.resumeOffset == resumeOffset
                && (fetchOffset == last.endOffset || fetchOffset == last.fetchOffset);
        boolean beginsInGap = OffsetGaps.isStale(gaps, partition, fetchOffset);
        if (beginsInGap && !continues) {
            return false;
        }
        if (beginsInGap || OffsetGaps.isStale(gaps, partition, endOffset)) {
            remember(key, new Served(fetchOffset, endOffset, resumeOffset));
        }
        return true;
    }

    /** A rebuild begins at the log start or at a time, and either may lie inside a gap. */
    synchronized void onListed(TopicImage topic, int partition, long offset) {
        List<OffsetGap> gaps = topic.status().getGapsList();
        if (OffsetGaps.isStale(gaps, partition, offset)) {
            remember(
                    new PartitionKey(topic.topicId(), partition),
                    new Served(offset, offset, OffsetGaps.resumeOffset(gaps, partition)));
        }
    }

    private void remember(PartitionKey key, Served served) {
        crossing.put(key, served);
        if (crossing.size() > PARTITIONS_MAX) {
            crossing.remove(crossing.keySet().iterator().next());
        }
    }

    @Override
    public void close() {}
}
