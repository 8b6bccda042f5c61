// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;

/** The load of {@code steady-1k} on a tiered and on an untiered topic, in an order that alternates between turns. */
final class TieredWritesScenario implements Scenario {
    /** Kafka uploads only closed segments, so they must close within a turn. */
    private static final int SEGMENT_BYTES = 32 << 20;

    private static final Duration UPLOAD_LEAD = Duration.ofSeconds(2);

    private final AtomicInteger turns = new AtomicInteger();

    @Override
    public String name() {
        return "tier-writes";
    }

    @Override
    public boolean runsOn(String system) {
        return KafkaClients.runOnPlainBuild(system);
    }

    @Override
    public Needs needs() {
        return TierHistoryScenario.NEEDS;
    }

    @Override
    public Timing timing() {
        return Timing.shortTurns(100);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        RunTimes withLead = times.with(times.warmUp().plus(UPLOAD_LEAD), times.measured());
        List<Boolean> order = turns.getAndIncrement() % 2 == 0 ? List.of(false, true) : List.of(true, false);
        Outcome outcome = Outcome.empty();
        double[] rates = new double[2];
        try (KafkaClients clients = new KafkaClients(system)) {
            for (boolean isTiered : order) {
                TopicSpec topic = topic(isTiered);
                system.createTopic(topic, RunTimes.LIMIT);
                Writeback.Window window = SteadyScenario.write(system, clients, topic, withLead);
                rates[isTiered ? 1 : 0] = window.records() * 1e-6 * SteadyScenario.VALUE_BYTES / window.seconds();
                if (isTiered) {
                    outcome.metrics()
                            .putAll(window.outcome(SteadyScenario.VALUE_BYTES).metrics());
                    outcome.put(
                            "uploadedPercent",
                            100.0
                                    * uploadedBytes(system.store(), window)
                                    / window.records()
                                    / SteadyScenario.VALUE_BYTES);
                    awaitUploads(clients, topic);
                }
                SteadyScenario.checkFirstRecords(system, clients, topic);
            }
        } finally {
            system.deleteTopic(topic(false).name());
            system.deleteTopic(topic(true).name());
        }
        outcome.put("untieredMbPerSecond", rates[0]);
        outcome.put("tieredToUntiered", rates[1] / rates[0]);
        outcome.describe(SteadyScenario.TUNED, SteadyScenario.VALUE_BYTES);
        outcome.note("segment.bytes", SEGMENT_BYTES);
        return outcome;
    }

    private TopicSpec topic(boolean isTiered) {
        return new TopicSpec(
                name() + (isTiered ? "" : "-untiered"),
                SteadyScenario.PARTITIONS,
                Map.of(
                        "segment.bytes",
                        String.valueOf(SEGMENT_BYTES),
                        "remote.storage.enable",
                        String.valueOf(isTiered)));
    }

    /** The size of the objects that were completed in the window. A system that defers its uploads shows here. */
    private static long uploadedBytes(Path store, Writeback.Window window) {
        long offsetMs = System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        return bytesModified(
                store.toFile(),
                offsetMs + TimeUnit.NANOSECONDS.toMillis(window.from().nanos()),
                offsetMs + TimeUnit.NANOSECONDS.toMillis(window.to().nanos()));
    }

    /** Unlike {@link Files#walk}, it tolerates files that vanish. */
    private static long bytesModified(File file, long fromMs, long toMs) {
        File[] children = file.listFiles();
        if (children != null) {
            return Stream.of(children)
                    .mapToLong(child -> bytesModified(child, fromMs, toMs))
                    .sum();
        }
        return file.lastModified() >= fromMs && file.lastModified() < toMs ? file.length() : 0;
    }

    private static void awaitUploads(KafkaClients clients, TopicSpec topic) throws InterruptedException {
        long closed = clients.offsets(topic, OffsetSpec.latest())
                - (long) topic.partitionCount() * SEGMENT_BYTES / SteadyScenario.VALUE_BYTES;
        Waiting.until(
                "the upload of " + topic.name(),
                RunTimes.LIMIT,
                () -> clients.offsets(topic, OffsetSpec.latestTiered()) + topic.partitionCount() >= closed);
    }
}
