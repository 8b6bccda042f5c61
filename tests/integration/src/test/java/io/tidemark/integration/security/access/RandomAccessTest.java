// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A user with random ACLs calls everything in {@code access-effects.txt}, in random order. It must never see, change or remove
 * anything that its ACLs deny. {@code -Daccess.first=N -Daccess.seeds=COUNT} chooses the seeds of the long run.
 */
@Timeout(300)
@Tag("ci")
class RandomAccessTest {
    private static final int CALIBRATION_ROUNDS_MAX = 40;

    private static AccessCluster cluster;
    private static EmbeddedCluster source;

    @BeforeAll
    @Timeout(300)
    static void start(@TempDir Path directory) throws Exception {
        source = EmbeddedCluster.of(1, Map.of("kafka.listener", ""));
        try (Admin admin = Admin.create(source.clientConfig());
                Producer producer = Producer.create(source.clientConfig())) {
            admin.createTopic("far", 1, 1, Map.of());
            for (int i = 0; i < 3; i++) {
                producer.send(ProducerRecord.of("far", null, new byte[1])).get();
            }
        }
        // A member that expires would look like one that the user has removed.
        cluster = new AccessCluster(
                directory,
                Map.of(
                        "auto.create.topics.enable",
                        "true",
                        "group.consumer.session.timeout.ms",
                        "1h",
                        "broker.stall.timeout.ms",
                        "0"));
    }

    @AfterAll
    static void stop() throws IOException {
        try {
            cluster.close();
        } finally {
            source.close();
        }
    }

    /** {@link AccessRulesTest} checks that {@code access-rules.txt} has everything that a node serves. */
    @Test
    void everyMethodIsCalled() throws IOException {
        assertThat(methods(AccessStep.all().stream().map(AccessStep::call).toList()))
                .as("access-effects.txt")
                .containsExactlyInAnyOrderElementsOf(methods(AccessRule.all()));
    }

    private static Set<String> methods(List<AccessRule> calls) {
        return calls.stream().map(call -> call.protocol() + " " + call.method()).collect(Collectors.toSet());
    }

    @Test
    void aSampleHasNoForbiddenEffect() throws Exception {
        play(0);
    }

    static LongStream seeds() {
        long first = Long.getLong("access.first", 1);
        return LongStream.range(first, first + Long.getLong("access.seeds", 60));
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("seeds")
    void noSeedHasAForbiddenEffect(long seed) throws Exception {
        play(seed);
    }

    private static void play(long seed) throws Exception {
        try (AccessRound round = new AccessRound(cluster, source, seed, false)) {
            List<AccessStep> steps = AccessStep.all();
            Collections.shuffle(steps, round.random());
            for (AccessStep step : steps) {
                round.run(step);
            }
            round.finish();
        }
        assertThat(cluster.nodes.faults()).isEmpty();
    }

    /** A request that fails for another reason than a denial would test nothing. */
    @Test
    @Tag("full")
    @Timeout(900)
    void everyRequestHasItsEffectIfItIsAllowed() throws Exception {
        List<AccessStep> unproven = AccessStep.all();
        unproven.removeIf(step -> step.effect().equals(AccessStep.NO_EFFECT));
        for (int seed = 0; seed < CALIBRATION_ROUNDS_MAX && !unproven.isEmpty(); seed++) {
            try (AccessRound round = new AccessRound(cluster, source, seed, true)) {
                Collections.shuffle(unproven, round.random());
                for (AccessStep step : new ArrayList<>(unproven)) {
                    if (round.run(step).contains(step.effect())) {
                        unproven.remove(step);
                    }
                }
                round.finish();
            }
        }
        assertThat(unproven).map(step -> step.call().toString()).isEmpty();
    }
}
