// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import static io.tidemark.engine.monitor.Fixtures.TOPIC;
import static io.tidemark.engine.monitor.Fixtures.series;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.observe.PartitionSnapshot;
import io.tidemark.engine.observe.ReplicaSamples;
import io.tidemark.engine.observe.Samples;
import io.tidemark.engine.replication.ReplicaState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScraperTest {
    @Test
    void aStalledSourceIsAbsentAndIsNotStartedAgain() throws Exception {
        CountDownLatch stall = new CountDownLatch(1);
        AtomicInteger runs = new AtomicInteger();
        Callable<Optional<Samples>> source = () -> {
            runs.incrementAndGet();
            stall.await();
            return Optional.of(ReplicaSamples.of(List.of(), 0, 1));
        };
        try (Scraper scraper = new Scraper(Map.of("replicas", source), Duration.ofMillis(50))) {
            for (int scrape = 0; scrape < 20; scrape++) {
                assertThat(series(scraper.scrape())).containsExactly("scrape_source_up{source=\"replicas\"} 0.0");
            }
            assertThat(runs).hasValueLessThanOrEqualTo(1);
        }
    }

    @Test
    void aFailedSourceDoesNotHideTheOthers() throws IOException {
        Callable<Optional<Samples>> failing = () -> {
            throw new IOException("I/O error");
        };
        try (Scraper scraper = new Scraper(
                Map.of("disk", failing, "replicas", () -> Optional.of(ReplicaSamples.of(List.of(), 2, 1))),
                Duration.ofMinutes(1))) {
            assertThat(series(scraper.scrape()))
                    .contains("scrape_source_up{source=\"disk\"} 0.0", "partitions_offline 2.0");
        }
    }

    @Test
    void tenThousandReplicasGiveCompleteTotalsAndBoundedDetail() throws IOException {
        List<ReplicaSamples.Replica> replicas = IntStream.range(0, 10_000)
                .mapToObj(partition -> led(partition, partition == 9_999))
                .toList();

        assertThat(series(ReplicaSamples.of(replicas, 0, 100)))
                .hasSizeLessThan(820)
                .contains(
                        "partitions 10000.0",
                        "partitions_under_replicated 1.0",
                        "scrape_omitted{kind=\"replicas\"} 9900.0",
                        "replica_lag_seconds{partition=\"9999\",replica=\"2\",topic=\"orders\"} 12.5",
                        "replica_max_lag_records{replica=\"2\"} 15.0")
                .noneMatch(line -> line.contains("{replica=\"3\"}"));
    }

    /** If degraded, follower 2 lags and follower 3 has never fetched. */
    private static ReplicaSamples.Replica led(int partition, boolean degraded) {
        List<Integer> isr = degraded ? List.of(1) : List.of(1, 2, 3);
        var state = new ReplicaState(
                ReplicaState.Role.LEADER,
                1,
                0,
                0,
                0,
                20,
                20,
                20,
                List.of(1, 2, 3),
                isr,
                isr,
                2,
                List.of(2, 3),
                degraded ? List.of(5L, -1L) : List.of(20L, 20L),
                0,
                0);
        return new ReplicaSamples.Replica(
                new PartitionSnapshot(
                        "orders",
                        TOPIC,
                        partition,
                        state,
                        1,
                        PartitionSnapshot.NEVER,
                        null,
                        state.highWatermark(),
                        null,
                        null),
                degraded ? List.of(12_500L, -1L) : List.of(0L, 0L));
    }
}
