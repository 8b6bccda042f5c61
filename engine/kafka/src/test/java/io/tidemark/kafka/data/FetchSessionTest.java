// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.kafka.api.StoredBatches;
import io.tidemark.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.junit.jupiter.api.Test;

class FetchSessionTest {
    private final MemoryPool pool = new MemoryPool("open", 2 << 20, 2);
    private final Map<Integer, Runnable> watches = new HashMap<>();

    private FetchSession session(String owner) {
        return new FetchSession(false, pool, owner, (topic, topicId, wanted, rack, ended) -> {
            watches.put(wanted.partition(), ended);
            return () -> watches.remove(wanted.partition());
        });
    }

    private static boolean add(FetchSession session, int partitions) {
        List<FetchPartition> wanted = IntStream.range(0, partitions)
                .mapToObj(partition -> new FetchPartition().setPartition(partition))
                .toList();
        return session.update(
                new FetchRequestData()
                        .setTopics(List.of(new FetchTopic().setTopic("t").setPartitions(wanted))),
                ClusterImage.EMPTY);
    }

    /** Makes an incremental fetch, and returns the partitions that it read. */
    private static List<Integer> fetch(FetchSession session, Set<Integer> withRecords) {
        session.activateWoken();
        List<Integer> read = session.activeTopics().get(0).partitions().stream()
                .map(FetchPartition::partition)
                .toList();
        List<PartitionData> results = new ArrayList<>();
        read.forEach(partition -> results.add(new PartitionData()
                .setPartitionIndex(partition)
                .setRecords(new StoredBatches(ByteString.copyFromUtf8(withRecords.contains(partition) ? "x" : "")))));
        FetchResponseData response = new FetchResponseData();
        response.responses().add(new FetchableTopicResponse().setTopic("t").setPartitions(results));
        session.onResponse(response, true);
        return read;
    }

    @Test
    void quietPartitionsAreNotReadUntilTheirWatchEnds() {
        FetchSession session = session("a");
        assertThat(add(session, 1_000)).isTrue();
        assertThat(fetch(session, Set.of(7))).hasSize(1_000);
        assertThat(fetch(session, Set.of(7))).containsExactly(7);

        Objects.requireNonNull(watches.get(500)).run();

        assertThat(fetch(session, Set.of(500))).containsExactly(500, 7);
        assertThat(fetch(session, Set.of())).containsExactly(500);
        assertThat(fetch(session, Set.of())).containsExactly(500);
        session.close();
        assertThat(watches).isEmpty();
    }

    @Test
    void sessionsLeaveHalfOfThePoolToRequestsAndReturnTheirMemory() {
        FetchSessions first = new FetchSessions();
        FetchSession large = session("a");
        assertThat(add(large, 1_000)).isTrue();
        first.add(large);
        FetchSession declined = session("b");
        assertThat(add(declined, 1_000)).isFalse();
        declined.close();

        first.close();

        assertThat(pool.usedBytes()).isZero();
        assertThat(add(session("b"), 1_000)).isTrue();
    }

    @Test
    void aConnectionKeepsItsMostRecentlyUsedSessions() {
        FetchSessions sessions = new FetchSessions();
        int used = sessions.add(session("a"));
        int abandoned = sessions.add(session("a"));
        for (int i = 0; i < 20; i++) {
            assertThat(sessions.get(used)).isNotNull();
            sessions.add(session("a"));
        }
        assertThat(sessions.get(abandoned)).isNull();
    }
}
