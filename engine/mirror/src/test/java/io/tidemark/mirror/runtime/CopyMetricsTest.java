// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.copy.CopyState;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.copy.CopyTask;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourcePartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CopyMetricsTest {
    private static final String RECOVERY_POINT = "tidemark.mirror.recovery.point.seconds";
    private static final String LAG = "tidemark.mirror.lag.records";
    private static final PartitionKey KEY = new PartitionKey(new UUID(1, 1), 3);

    private long nowMs = 100_000;
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final CopyMetrics metrics = new CopyMetrics(
            registry,
            new Clock() {
                @Override
                public long monotonicMs() {
                    return 0;
                }

                @Override
                public long wallMs() {
                    return nowMs;
                }
            },
            1,
            CopyStatus::lagRecords);

    @BeforeEach
    void leadOnePartition() {
        var source = new LinkPlan.Source(SourceAddress.parse("source:1", Map.of()), "source", List.of());
        var partition = new SourcePartition("orders", new UUID(2, 2), 3);
        var task = new CopyTask(
                KEY, "east.orders", 0, "mirror:dr", partition, Long.MAX_VALUE, CopyTask.Fork.NONE, false, List.of());
        metrics.assign(List.of(new LinkPlan("dr", source, false, 0, List.of(task), Collections.emptySet())));
    }

    @Test
    void theRecoveryPointGrowsUntilTheCopierReportsProgress() {
        report(40, 100, nowMs - 250);
        assertThat(gauge(RECOVERY_POINT)).isEqualTo(0.25);

        nowMs += 60_000;
        assertThat(gauge(RECOVERY_POINT)).isEqualTo(60.25);
        assertThat(gauge(LAG)).isEqualTo(60);

        report(100, 100, nowMs);
        assertThat(gauge(RECOVERY_POINT)).isZero();
        assertThat(gauge(LAG)).isZero();
    }

    @Test
    void aTimeFromAClockThatWasAheadDoesNotLookCaughtUp() {
        report(40, 100, nowMs + 5_000);
        assertThat(gauge(RECOVERY_POINT)).isZero();

        nowMs -= 1;
        assertThat(gauge(RECOVERY_POINT)).isNaN();
    }

    @Test
    void unknownProgressDoesNotLookCaughtUp() {
        report(40, -1, -1);
        assertThat(gauge(RECOVERY_POINT)).isNaN();
        // The alert finds such a link by the one series being present without the other.
        assertThat(registry.get("tidemark.mirror.link.recovery.point.seconds")
                        .gauge()
                        .value())
                .isNaN();
        assertThat(registry.get("tidemark.mirror.link.partitions.stopped")
                        .gauge()
                        .value())
                .isZero();
        assertThat(gauge(LAG)).isNaN();
    }

    @Test
    void aFormerLeaderRemovesThePartitionsGauges() {
        report(40, 100, nowMs);
        metrics.assign(List.of());
        assertThat(registry.find(RECOVERY_POINT).gauges()).isEmpty();
        assertThat(registry.find(LAG).gauges()).isEmpty();
    }

    @Test
    void theLinksRecoveryPointCoversPartitionsBeyondTheDetailLimit() {
        var source = new LinkPlan.Source(SourceAddress.parse("source:1", Map.of()), "source", List.of());
        var second = new PartitionKey(KEY.topicId(), 4);
        List<CopyTask> tasks = Stream.of(KEY, second)
                .map(key -> new CopyTask(
                        key,
                        "east.orders",
                        0,
                        "mirror:dr",
                        new SourcePartition("orders", new UUID(2, 2), key.partition()),
                        Long.MAX_VALUE,
                        CopyTask.Fork.NONE,
                        false,
                        List.of()))
                .toList();
        metrics.assign(List.of(new LinkPlan("dr", source, false, 0, tasks, Collections.emptySet())));
        metrics.onStatuses(List.of(
                new CopyStatus("dr", KEY, CopyState.COPYING, "", 1, 1, nowMs, 0, nowMs, CopyStatus.Transactions.NONE),
                new CopyStatus(
                        "dr",
                        second,
                        CopyState.COPYING,
                        "",
                        0,
                        1,
                        nowMs - 9_000,
                        0,
                        nowMs - 9_000,
                        CopyStatus.Transactions.NONE)));

        assertThat(registry.find(RECOVERY_POINT).gauges()).hasSize(1);
        assertThat(registry.get("tidemark.mirror.link.recovery.point.seconds")
                        .gauge()
                        .value())
                .isEqualTo(9);
    }

    private void report(long committed, long sourceEnd, long completeUntilMs) {
        metrics.onStatuses(List.of(new CopyStatus(
                "dr",
                KEY,
                CopyState.COPYING,
                "",
                committed,
                sourceEnd,
                completeUntilMs,
                0,
                completeUntilMs,
                CopyStatus.Transactions.NONE)));
    }

    private double gauge(String name) {
        return registry.get(name)
                .tags("link", "dr", "topic", "east.orders", "partition", "3")
                .gauge()
                .value();
    }
}
