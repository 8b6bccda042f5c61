// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.copy.CopyLoop;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.copy.LinkPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The copier's metrics, and its warnings in the log. The recovery point is computed when read, so it grows even if the copier hangs. */
final class CopyMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(CopyMetrics.class);

    private final MeterRegistry registry;
    private final List<PartitionGauge> gauges = new ArrayList<>();
    private final AtomicLong bufferedBytes = new AtomicLong();
    private Map<String, Long> fetchedBytes = Map.of();
    private Map<PartitionKey, Tags> tags = Map.of();
    private volatile Map<PartitionKey, CopyStatus> statuses = Map.of();

    private record PartitionGauge(MultiGauge rows, ToDoubleFunction<CopyStatus> value) {}

    CopyMetrics(MeterRegistry registry, Clock clock) {
        this.registry = registry;
        add(
                "tidemark.mirror.recovery.point.seconds",
                "Seconds of source writes that a failover could lose; +Inf if unknown",
                status -> status.completeUntilMs() < 0
                        ? Double.POSITIVE_INFINITY
                        : status.recoveryPointMs(clock.wallMs()) / 1000.0);
        add(
                "tidemark.mirror.lag.records",
                "Offsets that the mirror lacks, as of the source's last response; NaN if unknown",
                status -> status.lagRecords() < 0 ? Double.NaN : (double) status.lagRecords());
        add("tidemark.mirror.skipped.records", "Offsets that the source deleted before they were copied", status ->
                (double) status.skippedOffsets());
        add(
                "tidemark.mirror.stopped",
                "1 if the partition needs an operator to continue",
                status -> status.state().isStopped() ? 1 : 0);
        Gauge.builder("tidemark.mirror.buffered.bytes", bufferedBytes::get)
                .description("Memory of batches that are requested or fetched and not yet committed")
                .register(registry);
    }

    private void add(String name, String description, ToDoubleFunction<CopyStatus> value) {
        gauges.add(new PartitionGauge(
                MultiGauge.builder(name).description(description).register(registry), value));
    }

    void assign(List<LinkPlan> plans) {
        Map<PartitionKey, Tags> assigned = new HashMap<>();
        for (LinkPlan plan : plans) {
            plan.tasks()
                    .forEach(task -> assigned.put(
                            task.key(),
                            Tags.of(
                                    "link",
                                    plan.name(),
                                    "topic",
                                    task.topic(),
                                    "partition",
                                    String.valueOf(task.key().partition()))));
        }
        if (!assigned.equals(tags)) {
            tags = assigned;
            for (PartitionGauge gauge : gauges) {
                List<MultiGauge.Row<?>> rows = new ArrayList<>();
                assigned.forEach((key, labels) -> rows.add(MultiGauge.Row.of(labels, () -> read(gauge, key))));
                gauge.rows().register(rows, true);
            }
        }
    }

    private double read(PartitionGauge gauge, PartitionKey key) {
        CopyStatus status = statuses.get(key);
        return status == null ? Double.NaN : gauge.value().applyAsDouble(status);
    }

    void onStatuses(List<CopyStatus> reported) {
        Map<PartitionKey, CopyStatus> current = new HashMap<>();
        for (CopyStatus status : reported) {
            current.put(status.partition(), status);
            warn(statuses.get(status.partition()), status);
        }
        statuses = current;
    }

    void refresh(CopyLoop loop) {
        onStatuses(loop.statuses());
        bufferedBytes.set(loop.bufferedBytes());
        Map<String, Long> totals = loop.fetchedBytes();
        totals.forEach((link, total) -> Counter.builder("tidemark.mirror.fetched.bytes")
                .description("Bytes of batches fetched from the source")
                .tag("link", link)
                .register(registry)
                .increment((double) Math.max(0, total - fetchedBytes.getOrDefault(link, 0L))));
        fetchedBytes = totals;
    }

    private static void warn(@Nullable CopyStatus before, CopyStatus now) {
        if (now.state().isStopped() && (before == null || before.state() != now.state())) {
            LOG.warn("Mirror {} stopped copying {}: {}", now.link(), now.partition(), now.message());
        }
        if (before != null && now.skippedOffsets() > before.skippedOffsets()) {
            LOG.warn(
                    "Mirror {} skipped {} offsets of {}: the source deleted them before they were copied",
                    now.link(),
                    now.skippedOffsets() - before.skippedOffsets(),
                    now.partition());
        }
    }
}
