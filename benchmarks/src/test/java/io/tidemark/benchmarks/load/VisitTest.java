// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.benchmarks.report.ResultFile;
import io.tidemark.benchmarks.report.RunResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VisitTest {
    private static final RunTimes AT_ONCE =
            new RunTimes(Duration.ofMillis(1), Duration.ZERO, Duration.ofMillis(1), 1, 0, 0);

    @TempDir
    private Path directory = Path.of("");

    private final List<String> messages = new ArrayList<>();

    @Test
    void measuresTheStartAndTheIdleMemory() throws Exception {
        ResultFile results = new ResultFile(directory.resolve("results.jsonl"));
        Visit visit = new Visit(new IdleSystem(), 3, AT_ONCE, results, messages::add);

        visit.start();

        assertThat(results.read()).extracting(RunResult::scenario).containsExactly("cold-start", "idle-memory");
        assertThat(results.read()).extracting(RunResult::pair).containsOnly(3);
        assertThat(messages).anyMatch(line -> line.contains("cold-start"));
    }

    @Test
    void aFailedClientFailsItsScenario() {
        Scenario withConsumer = new MultiClientScenario("t", 2, 1, 3, ProducerSettings.KAFKA_DEFAULT);

        assertThatThrownBy(() -> withConsumer.run(new IdleSystem(), AT_ONCE)).hasRootCauseMessage("nobody reads here");
    }

    @Test
    void producersStayWithinTheirBufferOfTheSlowestConsumer() throws Exception {
        ProducerSettings oneMib = new ProducerSettings(16_384, 5, "none", false, 1 << 20);
        IdleSystem stalled = new ReadableSystem(1);

        new MultiClientScenario("t", 1, 2, 3, oneMib).run(stalled, AT_ONCE.with(Duration.ZERO, Duration.ofMillis(50)));

        assertThat(stalled.sent.get()).isBetween(3L, 2_000L);
    }

    @Test
    void aCatchUpReadDoesNotWaitAtTheEndOfTheTopic() throws Exception {
        // The topic has 976 records.
        Scenario.Outcome outcome = new CatchUpScenario("t", false).run(new ReadableSystem(900), AT_ONCE);

        assertThat(outcome.metrics())
                .containsOnlyKeys("mbPerSecond", "nodeCpuSecondsPerGb", "clientCpuSecondsPerGb", "firstRecordMs");
    }

    @Test
    void aColdReadFailsIfThePageCacheServedIt() {
        assertThat(CatchUpScenario.requireCold(0.5, 0.5)).isEqualTo(100);
        assertThatThrownBy(() -> CatchUpScenario.requireCold(0.25, 0.5)).hasMessageContaining("only 50 %");
    }

    @Test
    void nodesThatUseNoCpuHaveSettled() throws Exception {
        assertThat(new IdleScenario().run(new IdleSystem(), AT_ONCE).metrics()).containsEntry("cpuPercent", 0.0);
    }

    /** Each consumer gets one record per poll, up to a limit. */
    private static final class ReadableSystem extends IdleSystem {
        private final int readable;

        ReadableSystem(int readable) {
            this.readable = readable;
        }

        @Override
        public LoadConsumer consumer(TopicSpec topic, StartAt startAt) {
            return new LoadConsumer() {
                private int left = readable;

                @Override
                public void poll(Duration limit, Consumer<byte[]> values) {
                    if (left > 0) {
                        left--;
                        values.accept(new byte[0]);
                    }
                }

                @Override
                public void close() {}
            };
        }
    }

    /** A cluster without nodes that takes everything at once. */
    private static class IdleSystem implements LogSystem {
        final AtomicLong sent = new AtomicLong();

        @Override
        public String name() {
            return "idle";
        }

        @Override
        public void start() {}

        @Override
        public void createTopic(TopicSpec topic, Duration limit) {}

        @Override
        public void deleteTopic(String topic) {}

        @Override
        public LoadProducer producer(ProducerSettings settings) {
            return new LoadProducer() {
                @Override
                public void send(String topic, int partition, byte[] value, Completion completion) {
                    sent.incrementAndGet();
                    completion.done(null);
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            };
        }

        @Override
        public LoadConsumer consumer(TopicSpec topic, StartAt startAt) {
            throw new IllegalStateException("nobody reads here");
        }

        @Override
        public ProcessHandle leaderOf(String topic, int partition) {
            throw new IllegalStateException("nobody leads here");
        }

        @Override
        public List<ProcessHandle> nodes() {
            return List.of();
        }

        @Override
        public void startProfile() {}

        @Override
        public LogSystem singleNode() {
            return this;
        }

        @Override
        public Path directory() {
            throw new IllegalStateException("nothing is stored here");
        }

        @Override
        public void close() {}
    }
}
