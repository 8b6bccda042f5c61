// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.LeaderView;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.OffsetReset;
import io.tidemark.client.metadata.TopicView;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.LogFork;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A consumer with an assigned partition finds the topic of another cluster under the same name. */
class ForkedTopicTest {
    private static final int GENERATION = 1 << 19;
    private static final ByteString EAST = ByteString.copyFromUtf8("east");
    private static final ByteString WEST = ByteString.copyFromUtf8("west");

    private final Site site = new Site();
    private final FetchState state = new FetchState(new TopicPartition("orders", 0), OffsetReset.LATEST, null);
    private final FetchDecisions decisions = new FetchDecisions(site, OffsetReset.LATEST, true);

    @Test
    void itReturnsToTheFork() {
        readInEast(3, 150);
        site.promote(EAST, 100);

        meetWest();

        assertThat(state.position()).isEqualTo(100);
        assertThat(state.takeFailure()).isNull();
    }

    @Test
    void itContinuesAfterASwitchoverThatHasRaisedTheEpochsOfTheOldSource() {
        readInEast(GENERATION, 100);
        site.promote(EAST, 100);

        meetWest();

        assertThat(state.position()).isEqualTo(100);
        assertThat(state.takeFailure()).isNull();
    }

    @Test
    void aStandbyDoesNotSendItBackToTheForkOfAnEarlierFailover() {
        site.promote(EAST, 100);
        site.promote(WEST, 300);
        readInEast(2 * GENERATION, 1_000);

        meetWest();

        assertThat(state.position()).isEqualTo(1_000);
        assertThat(state.takeFailure())
                .isInstanceOfSatisfying(TidemarkException.class, failure -> assertThat(failure.code())
                        .isEqualTo(ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID));

        site.promote(EAST, 990);
        meetWest();

        assertThat(state.position()).isEqualTo(990);
    }

    @Test
    void itFindsTheNextForkWithoutHavingFetchedSinceTheLast() {
        readInEast(3, 100);
        site.promote(EAST, 100);
        site.leaderEpoch = GENERATION;
        meetWest();

        site.promote(WEST, 90);
        site.topicId = EAST;
        decisions.leaderOf(state, 0);
        assertThat(state.position()).isEqualTo(90);
    }

    private void readInEast(int leaderEpoch, long position) {
        site.leaderEpoch = leaderEpoch;
        state.seek(position);
        decisions.leaderOf(state, 0);
    }

    private void meetWest() {
        site.topicId = WEST;
        decisions.leaderOf(state, 0);
    }

    private static final class Site implements FetchDecisions.Leaders {
        private final List<LogFork> forks = new ArrayList<>();
        private ByteString topicId = EAST;
        private int leaderEpoch;

        void promote(ByteString sourceId, long offset) {
            forks.add(LogFork.newBuilder()
                    .setLeaderEpoch((forks.size() + 1) * GENERATION)
                    .setSourceTopicId(sourceId)
                    .addOffsets(offset)
                    .build());
        }

        @Override
        public TopicView topic(String name) {
            return new TopicView(name, topicId, List.of(new TopicView.PartitionLeader(1, leaderEpoch)), 0);
        }

        @Override
        public LeaderView leader(TopicPartition partition) {
            return new LeaderView(1, leaderEpoch, new NodeAddress("broker", 1));
        }

        @Override
        public List<LogFork> forks(String topic) {
            return forks;
        }

        @Override
        public boolean isGone(String topic) {
            return false;
        }

        @Override
        public void requestUpdate(String topic) {}

        @Override
        public void onHint(TopicPartition partition, LeaderHint hint) {}
    }
}
