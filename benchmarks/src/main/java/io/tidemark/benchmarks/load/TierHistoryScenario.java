// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Loads one large tiered partition, and measures cold reads and a new replica on it.
 *
 * @param restores whether Tidemark then restores it, with and without the tier
 */
record TierHistoryScenario(boolean restores) implements Scenario {
    /** Both systems apply local retention every second, and Kafka's new replicas start at the tier's end, as Tidemark's do. */
    static final Needs NEEDS = new Needs(
            Map.of(
                    "log.retention.check.interval.ms", "1000",
                    "log.initial.task.delay.ms", "100",
                    "log.segment.delete.delay.ms", "100",
                    "remote.log.manager.task.interval.ms", "500",
                    "follower.fetch.last.tiered.offset.enable", "true"),
            Map.of("log.retention.check.interval.ms", "1000"),
            true);

    @Override
    public String name() {
        return restores ? "tier-recovery" : "tier-history";
    }

    @Override
    public boolean runsOn(String system) {
        return KafkaClients.runOnPlainBuild(system);
    }

    @Override
    public Needs needs() {
        return NEEDS;
    }

    @Override
    public Timing timing() {
        return Timing.longTurns(restores ? 200 : 100);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        History history = new History(name(), times.tierMib());
        boolean isRestored = restores && system.name().startsWith("tidemark");
        requireRoom(system.store(), ((long) times.tierMib() << 20) * 5 / 4);
        Outcome outcome = Outcome.empty();
        outcome.describe(SteadyScenario.TUNED, History.VALUE_BYTES);
        outcome.note("mib", times.tierMib());
        outcome.settings().putAll(history.topic().configs());
        system.createTopic(history.topic(), RunTimes.LIMIT);
        try (KafkaClients clients = new KafkaClients(system)) {
            long startNanos = System.nanoTime();
            long localStart = history.load(system, clients);
            Writeback.sync(system.directory());
            outcome.put("loadMs", (System.nanoTime() - startNanos) / 1e6);
            progress(system, outcome);
            new ColdReads(system, clients, history, localStart).measure(times, outcome);
            NewReplica.measure(system, clients, history.topic(), outcome);
            progress(system, outcome);
            if (isRestored) {
                TierRestores.measure(system, history, outcome);
            }
            return outcome;
        } finally {
            system.deleteTopic(name());
        }
    }

    private static void requireRoom(Path store, long bytes) throws IOException {
        if (Files.getFileStore(store).getUsableSpace() < bytes) {
            throw new IOException("the store in " + store + " needs " + (bytes >> 20)
                    + " MiB of free space: lower --tier-mib, or choose another --work");
        }
    }

    /** A turn takes minutes, and one that fails or runs out of time has no result. */
    static void progress(LogSystem system, Outcome outcome) {
        System.out.println(system.name() + " so far: " + outcome.metrics());
    }
}
