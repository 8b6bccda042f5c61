// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.observe;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.tidemark.engine.group.GroupBudget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.memory.TopicTraffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The counters, timers and memory gauges of a broker; {@link Metric} names them. Thread-safe. */
public final class EngineMetrics {
    private final MeterRegistry registry;
    private final Map<Metric, MultiGauge> refreshed = new EnumMap<>(Metric.class);
    private final Map<List<String>, Counter> errors = new ConcurrentHashMap<>();
    private final TopicTraffic traffic = new TopicTraffic();
    private final MultiGauge poolUsed;
    private final MultiGauge poolCapacity;
    private final Counter wentOffline;
    private final Counter damageFound;
    private final Counter elections;
    private final Counter isrShrinks;
    private final Counter isrUnplannedShrinks;
    private final Counter isrExpands;
    private final Counter bytesIn;
    private final Counter bytesOut;
    private final Counter appendedBytes;
    private final Counter overloaded;
    private final Timer produceLatency;
    private final Timer fetchLatency;

    /** Registers everything. */
    public EngineMetrics(MeterRegistry registry) {
        this.registry = registry;
        poolUsed = Metric.MEMORY_POOL_USED_BYTES.multiGauge(registry);
        poolCapacity = Metric.MEMORY_POOL_CAPACITY_BYTES.multiGauge(registry);
        wentOffline = Metric.PARTITIONS_WENT_OFFLINE.counter(registry);
        damageFound = Metric.LOG_DAMAGE_FOUND.counter(registry);
        elections = Metric.ELECTIONS_SEEN.counter(registry);
        isrShrinks = Metric.ISR_SHRINKS.counter(registry);
        isrUnplannedShrinks = Metric.ISR_UNPLANNED_SHRINKS.counter(registry);
        isrExpands = Metric.ISR_EXPANDS.counter(registry);
        bytesIn = Metric.PRODUCE_BYTES.counter(registry);
        bytesOut = Metric.FETCH_BYTES.counter(registry);
        appendedBytes = Metric.LOG_APPENDED_BYTES.counter(registry);
        overloaded = Metric.REQUESTS_OVERLOADED.counter(registry);
        produceLatency = timer(registry, Metric.PRODUCE_LATENCY_SECONDS);
        fetchLatency = timer(registry, Metric.FETCH_LATENCY_SECONDS);
    }

    /** Where broker extensions register their metrics. */
    public MeterRegistry registry() {
        return registry;
    }

    /** A part of the metrics whose type is not public API. For Tidemark's own modules. */
    public <T> T part(Class<T> type) {
        return type.cast(traffic);
    }

    /** Reports the size and current use of each pool. */
    public void watch(NodeMemory memory) {
        watchPools(memory, new ArrayList<>(), new ArrayList<>());
    }

    /** Also exports the budgets of the group coordinators. */
    public void watch(NodeMemory memory, GroupBudget groups) {
        Tags offsets = Tags.of("pool", "group_offsets");
        Tags members = Tags.of("pool", "group_members");
        watchPools(
                memory,
                new ArrayList<>(List.of(
                        Row.of(offsets, groups, GroupBudget::offsetBytes),
                        Row.of(members, groups, GroupBudget::memberBytes))),
                new ArrayList<>(List.of(
                        Row.of(offsets, groups.offsetLimitBytes()), Row.of(members, groups.memberLimitBytes()))));
    }

    private void watchPools(NodeMemory memory, List<Row<?>> used, List<Row<?>> capacities) {
        Ledger ledger = Ledger.of(memory.limits().heapBytes());
        Tags common = Tags.of("pool", "common");
        used.add(Row.of(common, ledger, Ledger::usedBytes));
        capacities.add(Row.of(common, ledger.capacityBytes()));
        for (MemoryPool pool : memory.pools()) {
            Tags tags = Tags.of("pool", pool.name());
            used.add(Row.of(tags, pool, MemoryPool::usedBytes));
            capacities.add(Row.of(tags, pool.capacityBytes()));
        }
        poolUsed.register(used, true);
        poolCapacity.register(capacities, true);
    }

    /** Registers the gauges of these partitions, for an application with its own registry. A node uses {@link ReplicaSamples}. */
    public synchronized void refresh(List<PartitionSnapshot> current) {
        List<ReplicaSamples.Replica> replicas = current.stream()
                .map(each -> new ReplicaSamples.Replica(
                        each, Collections.nCopies(each.state().followers().size(), -1L)))
                .toList();
        Samples samples = ReplicaSamples.of(replicas, 0, Integer.MAX_VALUE);
        for (Metric metric : Metric.values()) {
            List<Row<?>> rows = new ArrayList<>();
            samples.of(metric)
                    .forEach(sample ->
                            rows.add(Row.of(metric.tags(sample.labels().toArray(String[]::new)), sample.value())));
            refreshed.computeIfAbsent(metric, each -> each.multiGauge(registry)).register(rows, true);
        }
    }

    /** Counts an error in a response. All three values must come from the server's own lists of names. */
    public void requestFailed(String protocol, String api, String code) {
        errors.computeIfAbsent(
                        List.of(api, code, protocol),
                        unused -> Metric.REQUEST_ERRORS.counter(registry, api, code, protocol))
                .increment();
    }

    /** Damage was found in a log; once for each time that it was opened. */
    public void damageFound() {
        damageFound.increment();
    }

    /** A partition was taken offline. */
    public void partitionWentOffline() {
        wentOffline.increment();
    }

    /** The leadership of a partition held here changed. */
    public void electionSeen() {
        elections.increment();
    }

    /** A partition led here lost an in-sync replica. */
    public void isrShrunk() {
        isrShrinks.increment();
    }

    /** That replica failed or fell behind. */
    public void isrShrunkUnplanned() {
        isrUnplannedShrinks.increment();
    }

    /** A partition led here won an in-sync replica. */
    public void isrExpanded() {
        isrExpands.increment();
    }

    /** A batch was appended to a log, of a leader or a follower. */
    public void appended(int sizeBytes) {
        appendedBytes.increment(sizeBytes);
    }

    /** A client sent a batch. */
    public void produced(int sizeBytes) {
        bytesIn.increment(sizeBytes);
    }

    /** A batch was answered. */
    public void produceAnswered(long elapsedNs) {
        produceLatency.record(elapsedNs, TimeUnit.NANOSECONDS);
    }

    /** A consumer's fetch was answered. */
    public void fetchAnswered(long sizeBytes, long elapsedNs) {
        bytesOut.increment((double) sizeBytes);
        fetchLatency.record(elapsedNs, TimeUnit.NANOSECONDS);
    }

    /** A request was refused because the mailbox was full. */
    public void requestOverloaded() {
        overloaded.increment();
    }

    private static Timer timer(MeterRegistry registry, Metric metric) {
        return Timer.builder(metric.meterName())
                .description(metric.help())
                .serviceLevelObjectives(
                        Duration.ofMillis(1),
                        Duration.ofMillis(5),
                        Duration.ofMillis(20),
                        Duration.ofMillis(100),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(10))
                .register(registry);
    }
}
