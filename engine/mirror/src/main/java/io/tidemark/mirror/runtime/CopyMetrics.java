// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.tidemark.engine.observe.Metric;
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
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The copier's metrics, and its warnings in the log. The recovery point is computed when read, so it grows even if the copier hangs. */
final class CopyMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(CopyMetrics.class);

    /** An application that deletes its input can overtake a copy several times a second. */
    private static final long SKIP_WARNING_PAUSE_MS = 60_000;

    private final MeterRegistry registry;
    private final Clock clock;
    private final int detailLimit;
    private final List<StatusGauge> partitionGauges;
    private final List<StatusGauge> linkGauges;
    private final AtomicLong bufferedBytes = new AtomicLong();
    private Map<String, Long> fetchedBytes = Map.of();
    private List<LinkPlan> plans = List.of();
    private volatile Map<PartitionKey, CopyStatus> statuses = Map.of();

    /** At most one entry for each partition that this broker copies. */
    private final Map<PartitionKey, Skips> skips = new HashMap<>();

    /** The skipped offsets that have not been logged, and when they may be. */
    private record Skips(long offsets, long dueMs) {}

    private record StatusGauge(MultiGauge rows, ToDoubleFunction<CopyStatus> value, DoubleBinaryOperator combine) {}

    /** At most {@code detailLimit} partitions get their own series; those of the links cover all. */
    CopyMetrics(MeterRegistry registry, Clock clock, int detailLimit, ToLongFunction<CopyStatus> lag) {
        this.registry = registry;
        this.clock = clock;
        this.detailLimit = detailLimit;
        ToDoubleFunction<CopyStatus> recoveryPoint = status -> {
            long ageMs = status.recoveryPointMs(clock.wallMs());
            return ageMs < 0 ? Double.NaN : ageMs / 1000.0;
        };
        ToDoubleFunction<CopyStatus> stopped = status -> status.state().isStopped() ? 1 : 0;
        partitionGauges = List.of(
                gauge(Metric.MIRROR_RECOVERY_POINT_SECONDS, recoveryPoint, Math::max),
                gauge(
                        Metric.MIRROR_LAG_RECORDS,
                        status -> status.lagRecords() < 0 ? Double.NaN : (double) lag.applyAsLong(status),
                        Double::sum),
                gauge(Metric.MIRROR_SKIPPED_RECORDS, status -> (double) status.skippedOffsets(), Double::sum),
                gauge(Metric.MIRROR_STOPPED, stopped, Double::sum));
        linkGauges = List.of(
                gauge(Metric.MIRROR_LINK_RECOVERY_POINT_SECONDS, recoveryPoint, Math::max),
                gauge(Metric.MIRROR_LINK_PARTITIONS_STOPPED, stopped, Double::sum));
        Metric.MIRROR_BUFFERED_BYTES.gauge(registry, bufferedBytes::doubleValue);
    }

    private StatusGauge gauge(Metric metric, ToDoubleFunction<CopyStatus> value, DoubleBinaryOperator combine) {
        return new StatusGauge(metric.multiGauge(registry), value, combine);
    }

    void assign(List<LinkPlan> assigned) {
        if (assigned.equals(plans)) {
            return;
        }
        plans = assigned;
        Map<Tags, List<PartitionKey>> partitions = new HashMap<>();
        Map<Tags, List<PartitionKey>> links = new HashMap<>();
        for (LinkPlan plan : assigned) {
            Tags link = Tags.of("link", plan.name());
            for (var task : plan.tasks()) {
                links.computeIfAbsent(link, unused -> new ArrayList<>()).add(task.key());
                if (partitions.size() < detailLimit) {
                    partitions.put(
                            link.and(
                                    "topic",
                                    task.topic(),
                                    "partition",
                                    String.valueOf(task.key().partition())),
                            List.of(task.key()));
                }
            }
        }
        partitionGauges.forEach(gauge -> register(gauge, partitions));
        linkGauges.forEach(gauge -> register(gauge, links));
    }

    private void register(StatusGauge gauge, Map<Tags, List<PartitionKey>> series) {
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        series.forEach((labels, keys) -> rows.add(MultiGauge.Row.of(labels, () -> read(gauge, keys))));
        gauge.rows().register(rows, true);
    }

    private double read(StatusGauge gauge, List<PartitionKey> keys) {
        return keys.stream()
                .map(statuses::get)
                .mapToDouble(
                        status -> status == null ? Double.NaN : gauge.value().applyAsDouble(status))
                .reduce(0, gauge.combine());
    }

    void onStatuses(List<CopyStatus> reported) {
        Map<PartitionKey, CopyStatus> current = new HashMap<>();
        for (CopyStatus status : reported) {
            current.put(status.partition(), status);
            warn(statuses.get(status.partition()), status);
        }
        skips.keySet().retainAll(current.keySet());
        statuses = current;
    }

    void refresh(CopyLoop loop) {
        onStatuses(loop.statuses());
        bufferedBytes.set(loop.bufferedBytes());
        Map<String, Long> totals = loop.fetchedBytes();
        totals.forEach((link, total) -> Metric.MIRROR_FETCHED_BYTES
                .counter(registry, link)
                .increment((double) Math.max(0, total - fetchedBytes.getOrDefault(link, 0L))));
        fetchedBytes = totals;
    }

    private void warn(@Nullable CopyStatus before, CopyStatus now) {
        if (now.state().isStopped() && (before == null || before.state() != now.state())) {
            LOG.warn("Mirror {} stopped copying {}: {}", now.link(), now.partition(), now.message());
        }
        long added = before == null ? 0 : Math.max(0, now.skippedOffsets() - before.skippedOffsets());
        if (added > 0 || skips.containsKey(now.partition())) {
            warnOfSkips(now, added);
        }
    }

    private void warnOfSkips(CopyStatus status, long added) {
        long nowMs = clock.monotonicMs();
        Skips earlier = skips.getOrDefault(status.partition(), new Skips(0, nowMs));
        long offsets = earlier.offsets() + added;
        if (offsets == 0 || nowMs < earlier.dueMs()) {
            skips.put(status.partition(), new Skips(offsets, earlier.dueMs()));
            return;
        }
        LOG.warn(
                "Mirror {} skipped {} offsets of {}: the source deleted them before they were copied",
                status.link(),
                offsets,
                status.partition());
        skips.put(status.partition(), new Skips(0, nowMs + SKIP_WARNING_PAUSE_MS));
    }
}
