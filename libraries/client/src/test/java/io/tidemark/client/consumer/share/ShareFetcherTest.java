// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.share;

import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSEEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareAcknowledgement;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Two leaders always have records, and respond when the test says so. */
class ShareFetcherTest {
    private static final int LOCK_MS = 30_000;

    private final List<Pending> pending = new ArrayList<>();
    private final ShareFetcher<ConsumerRecord> fetcher = new ShareFetcher<>(
            ShareFetchRequest.newBuilder().setMaxRecords(1).setMaxWaitMs(500).build(), 30_000, new Network());
    private long nowMs;
    private boolean isUpgraded = true;

    private record Pending(int partition, ShareFetchRequest request, CompletableFuture<ShareFetchResponse> answer) {}

    @Test
    void aPollWithoutATimeoutWaitsForTheRecordsThatItLocks() {
        startAcquiring();

        assertThat(fetcher.poll(ShareFetcherTest::leaders, false, true)).isNull();
        respond();

        assertThat(fetcher.poll(ShareFetcherTest::leaders, false, true)).hasSize(1);
        assertThat(pending).isEmpty();
    }

    @Test
    void aRecordThatMissesItsPollIsGivenBackLongBeforeItsLockExpires() {
        startAcquiring();
        respond();

        nowMs += LOCK_MS / 4;
        fetcher.tend();

        assertThat(sentVerdicts()).containsExactly(SHARE_ACKNOWLEDGE_TYPE_UNSEEN);
        assertThat(fetcher.hasUnseen()).isFalse();
    }

    @Test
    void aCloseWaitsForAFetchInFlightAndGivesItsRecordBack() {
        startAcquiring();

        assertThat(fetcher.sendClose()).isFalse();
        respond();
        fetcher.sendClose();

        assertThat(sentVerdicts()).containsExactly(SHARE_ACKNOWLEDGE_TYPE_UNSEEN);
    }

    @Test
    void aRecordOfADroppedTopicIsGivenBack() {
        startAcquiring();
        fetcher.subscribe(List.of("other"));
        respond();

        assertThat(fetcher.poll(LinkedHashMap::new, true, true)).isEmpty();
        assertThat(sentVerdicts()).containsExactly(SHARE_ACKNOWLEDGE_TYPE_UNSEEN);
    }

    @Test
    void aSilentLeaderLosesItsTurn() {
        startAcquiring();
        int silent = pending.remove(0).partition();

        nowMs += 2_000;
        poll();
        respond();

        assertThat(poll()).singleElement().matches(job -> job.record().partition() != silent);
    }

    @Test
    void aBrokerThatWouldCountUnseenRecordsIsRefused() {
        isUpgraded = false;
        fetcher.subscribe(List.of("jobs"));
        poll();
        respond();

        assertThatThrownBy(this::poll).hasMessageContaining("older than release 0.5.0");
    }

    private void startAcquiring() {
        fetcher.subscribe(List.of("jobs"));
        poll();
        assertThat(pending).hasSize(2).allMatch(each -> each.request().getMaxRecords() == 0);
        respond();
        poll();
        assertThat(pending).singleElement().matches(each -> each.request().getMaxRecords() == 1);
    }

    private @Nullable List<ShareDelivery<ConsumerRecord>> poll() {
        return fetcher.poll(ShareFetcherTest::leaders, true, false);
    }

    private static Map<NodeAddress, Set<AssignedPartition>> leaders() {
        Map<NodeAddress, Set<AssignedPartition>> leaders = new LinkedHashMap<>();
        for (int number = 1; number <= 2; number++) {
            leaders.put(
                    new NodeAddress("broker", number),
                    Set.of(new AssignedPartition(ByteString.EMPTY, new TopicPartition("jobs", number))));
        }
        return leaders;
    }

    private List<ShareAcknowledgeType> sentVerdicts() {
        return pending.stream()
                .flatMap(each -> each.request().getPartitionsList().stream())
                .flatMap(partition -> partition.getAcknowledgementsList().stream())
                .map(ShareAcknowledgement::getType)
                .toList();
    }

    private void respond() {
        for (Pending each : pending) {
            ShareFetchResponse.Builder response = ShareFetchResponse.newBuilder()
                    .setLockDurationMs(LOCK_MS)
                    .setSupportsUnseen(isUpgraded)
                    .setHasRecords(isUpgraded);
            var partition = response.addPartitionsBuilder().setPartition(each.partition());
            if (each.request().getMaxRecords() > 0) {
                partition.addAcquiredBuilder().setEndOffset(1).setDeliveryCount(1);
            }
            each.answer().complete(response.build());
        }
        pending.clear();
    }

    private final class Network implements ShareTransport<ConsumerRecord> {
        @Override
        public Stream streamTo(NodeAddress node) {
            return new Stream() {
                @Override
                public boolean send(ShareFetchRequest request, CompletableFuture<ShareFetchResponse> answer) {
                    return pending.add(new Pending(node.port(), request, answer));
                }

                @Override
                public boolean isClosed() {
                    return false;
                }

                @Override
                public void close() {}

                @Override
                public void dropConnection() {}
            };
        }

        @Override
        public void onOutcome() {}

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public void refreshLeaders(String topic) {}

        @Override
        public void onLeader(TopicPartition partition, LeaderHint leader) {}

        @Override
        public long offsetOf(ConsumerRecord record) {
            return record.offset();
        }

        @Override
        public LongFunction<@Nullable ConsumerRecord> decode(TopicPartition partition, ByteString batches) {
            return offset -> new ConsumerRecord("jobs", partition.partition(), offset, 0, null, null, List.of());
        }
    }
}
