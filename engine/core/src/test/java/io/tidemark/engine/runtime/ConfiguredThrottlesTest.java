// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Broker 2 follows broker 1, as does broker 3. */
class ConfiguredThrottlesTest {
    private static final UUID ID = new UUID(1, 1);
    private static final PartitionKey KEY = new PartitionKey(ID, 0);
    private static final Map<String, String> FOLLOWER = Map.of("follower.replication.throttled.replicas", "0:2");
    private static final Map<String, String> FOLLOWER_RATE =
            Map.of("broker.2.follower.replication.throttled.rate", "1000");

    private ClusterImage image = ClusterImage.EMPTY;
    private final AddedReplicasThrottle throttle = new AddedReplicasThrottle(2, () -> image);

    private void configure(List<Integer> isr, Map<String, String> topic, Map<String, String> cluster) {
        TreePMap<Integer, BrokerImage> brokers = TreePMap.empty();
        for (int id = 1; id <= 3; id++) {
            brokers = brokers.plus(
                    id,
                    new BrokerImage(
                            id, 1, ID, new Endpoint("h", id), "", ID, false, false, false, ID, FeatureLevel.LATEST));
        }
        List<Integer> none = List.of();
        PartitionImage partition = new PartitionImage(
                List.of(1, 2, 3),
                none,
                none,
                isr,
                none,
                none,
                1,
                0,
                0,
                1,
                RecoveryState.RECOVERED,
                0,
                0,
                none,
                1,
                Collections.emptySortedMap());
        image = new ClusterImage(
                1,
                "c",
                brokers,
                TreePMap.singleton(ID, new TopicImage(ID, "t", List.of(partition), TreePMap.from(topic))),
                TreePMap.singleton("t", ID),
                TreePMap.from(cluster),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);
    }

    private long waitAfter(long bytes) {
        throttle.onTaken(KEY, bytes, 0);
        return throttle.waitMs(KEY, 0);
    }

    @Test
    void aListedFollowerKeepsToItsRateUntilItIsInSync() {
        configure(List.of(1), FOLLOWER, FOLLOWER_RATE);
        assertThat(waitAfter(5_000)).isEqualTo(4_001);
        assertThat(throttle.waitMs(KEY, 4_001)).isZero();

        configure(List.of(1, 2), FOLLOWER, FOLLOWER_RATE);
        assertThat(waitAfter(5_000)).isZero();
    }

    @Test
    void aThrottleNeedsBothTheListAndTheRate() {
        configure(List.of(1), Map.of("follower.replication.throttled.replicas", "0:3,1:2"), FOLLOWER_RATE);
        assertThat(waitAfter(5_000)).isZero();

        configure(List.of(1), FOLLOWER, Map.of("broker.3.follower.replication.throttled.rate", "1000"));
        assertThat(waitAfter(5_000)).isZero();
    }

    @Test
    void theFollowersShareTheirLeadersRate() {
        configure(
                List.of(1),
                Map.of("leader.replication.throttled.replicas", "*"),
                Map.of("leader.replication.throttled.rate", "2000"));

        assertThat(waitAfter(5_000)).isEqualTo(4_001);
    }
}
