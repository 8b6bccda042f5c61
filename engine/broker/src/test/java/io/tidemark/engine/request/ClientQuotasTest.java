// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tables;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.QuotaChange;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ClientQuotasTest {
    private ClusterImage image = new ClusterImage(
            0,
            "c",
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            0,
            FeatureLevel.LATEST,
            Tables.EMPTY);
    private long nowMs;

    private final Clock clock = new Clock() {
        @Override
        public long monotonicMs() {
            return nowMs;
        }

        @Override
        public long wallMs() {
            return nowMs;
        }
    };
    private final ClientQuotas quotas = ClientQuotas.of(
            () -> image, clock, new MemoryLimits(8 << 20, 8 << 20), new EngineMetrics(new SimpleMeterRegistry()));

    @Test
    void allUsersShareTheQuotaOfAClientId() {
        set(new QuotaEntity(null, "etl").newChange().setProducerByteRate(1_000));

        assertThat(quotas.produce().charge(caller("alice", "etl"), 1_500)).isEqualTo(500);
        assertThat(quotas.produce().throttleMs(caller("bob", "etl"))).isEqualTo(500);
        assertThat(quotas.produce().throttleMs(caller("alice", "web"))).isZero();
    }

    @Test
    void defaultsGiveEachPairOfUserAndClientIdItsOwnAllowance() {
        set(new QuotaEntity("", "").newChange().setConsumerByteRate(1_000));

        assertThat(quotas.fetch().charge(caller("alice", ""), 1_500)).isEqualTo(500);
        assertThat(quotas.fetch().throttleMs(caller("bob", ""))).isZero();
        assertThat(quotas.fetch().throttleMs(caller("alice", "web"))).isZero();
    }

    @Test
    void inventedClientIdsEndInOneAllowanceAndLeaveRoomForOtherUsers() {
        set(new QuotaEntity("", "").newChange().setProducerByteRate(1_000));

        long unthrottled = IntStream.range(0, 20_000)
                .filter(i -> quotas.produce().charge(caller("greedy", "x".repeat(100) + i), 1_000) == 0)
                .count();

        assertThat(unthrottled).isBetween(3_000L, 4_096L);
        assertThat(quotas.produce().charge(caller("tenant", "web"), 1_000)).isZero();
        nowMs += 2_000;
        assertThat(quotas.produce().charge(caller("greedy", "later"), 1_000)).isZero();
    }

    @Test
    void requestTimeDelaysByAtMostASecondAndItsDebtIsBounded() {
        set(new QuotaEntity("alice", null).newChange().setRequestPercentage(10));
        RequestContext alice = caller("alice", "any");

        assertThat(quotas.requests().charge(alice, 125_000_000)).isEqualTo(250);
        assertThat(quotas.requests().charge(alice, Long.MAX_VALUE)).isEqualTo(1_000);
        assertThat(quotas.requests().charge(caller("bob", "any"), Long.MAX_VALUE))
                .isZero();
        nowMs += 10_001;
        assertThat(quotas.requests().debtMs(alice)).isZero();
    }

    private void set(QuotaChange.Builder change) {
        var command = new SecurityCommands.AlterClientQuotas(List.of(change.build()));
        var decision = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0));
        image = ClusterImages.apply(image, Objects.requireNonNull(decision.delta()));
    }

    private static RequestContext caller(String user, String clientId) {
        return new RequestContext(Principal.user(user), "kafka", "10.0.0.1:1", clientId);
    }
}
