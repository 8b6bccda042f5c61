// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.cleanup;

import io.tidemark.chaos.fault.Nemesis;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.v1.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Keeps a compacted topic and a topic with short retention busy during a chaos run, and changes their configs as it goes.
 * The compacted topic keeps its durability settings, so that its contents can be checked; the other one changes them too.
 */
public final class CleanupWorkload implements AutoCloseable {
    /** The name of the compacted topic. */
    public static final String COMPACTED = "compacted";

    private static final String EXPIRING = "expiring";
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final Map<String, String> EAGER_COMPACTION =
            Map.of("segment.ms", "2000", "min.cleanable.dirty.ratio", "0.01", "delete.retention.ms", "0");
    private static final Duration STOP_LIMIT = Duration.ofSeconds(60);
    private static final Duration CHANGE_PAUSE = Duration.ofMillis(1_500);
    private static final Duration WRITE_PAUSE = Duration.ofMillis(300);

    private final ProcessCluster cluster;
    private final ConfigChoices expiringChoices;
    private final ExpectedTable expected = new ExpectedTable();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean stopping;

    /** A workload that has not started, for a run in which no replica loses records undetected. */
    public CleanupWorkload(ProcessCluster cluster) {
        this(cluster, List.of());
    }

    /** A workload that has not started, for a run that may inject these faults. */
    public CleanupWorkload(ProcessCluster cluster, List<Nemesis> faults) {
        this.cluster = cluster;
        this.expiringChoices = expiringChoices(faults);
    }

    /**
     * With a minimum ISR of 1, the last leader is the only eligible replica. If it has lost records undetected, it is elected
     * all the same, and an intact replica goes offline to keep them. Only an operator can heal that.
     */
    static ConfigChoices expiringChoices(List<Nemesis> faults) {
        return faults.stream().anyMatch(Nemesis::losesRecordsUndetected)
                ? ConfigChoices.EXPIRING.without("min.insync.replicas", "1")
                : ConfigChoices.EXPIRING;
    }

    /** Creates both topics with the run's topic configs, and starts their writers and the config changes. */
    public void start(Map<String, String> runConfigs, long seed) {
        cluster.createTopic(COMPACTED, 1, ConfigChoices.COMPACTED.initial(runConfigs));
        cluster.createTopic(EXPIRING, 1, expiringChoices.initial(runConfigs));
        clients.add(threads.submit(() -> write(COMPACTED, expected, new Random(seed))));
        clients.add(threads.submit(() -> write(EXPIRING, new ExpectedTable(), new Random(seed + 1))));
        clients.add(threads.submit(() -> changeConfigs(new Random(seed + 2))));
    }

    private void write(String topic, ExpectedTable table, Random random) {
        ClientConfig config = cluster.config()
                .with("compression.type", CODECS.get(random.nextInt(CODECS.size())))
                .with("delivery.timeout.ms", "10000")
                .with("max.block.ms", "10000");
        try (Producer producer = Producer.create(config)) {
            KeyedWriter writer = new KeyedWriter(producer, topic, table, random);
            while (!stopping) {
                writer.writeSome();
                LockSupport.parkNanos(WRITE_PAUSE.toNanos());
            }
        }
    }

    private void changeConfigs(Random random) {
        try (Admin admin = Admin.create(cluster.config())) {
            // Coordinators then load their groups from a compacted log.
            change(admin, OffsetsTopic.NAME, EAGER_COMPACTION);
            for (int turn = 0; !stopping; turn++) {
                change(admin, COMPACTED, ConfigChoices.COMPACTED.pick(turn, random));
                change(admin, EXPIRING, expiringChoices.pick(turn, random));
                LockSupport.parkNanos(CHANGE_PAUSE.toNanos());
            }
        }
    }

    private static void change(Admin admin, String topic, Map<String, String> setting) {
        try {
            admin.alterConfigs(topic, setting, List.of());
        } catch (TidemarkException failed) {
            // Faults make changes fail, but an invalid one is a mistake in this workload.
            if (failed.code() == ErrorCode.ERROR_CODE_INVALID_CONFIG) {
                throw failed;
            }
        }
    }

    /**
     * Waits until every replica of both topics is in sync.
     *
     * @throws IllegalStateException if one is not within the limit
     */
    public void awaitInSync(Duration limit) {
        cluster.awaitWhole(COMPACTED, limit);
        cluster.awaitWhole(EXPIRING, limit);
    }

    /**
     * Stops the clients and waits for the replicas.
     *
     * @throws IllegalStateException if a client failed or hangs, or a replica stays out of sync
     */
    public void stop() throws InterruptedException {
        stopping = true;
        try {
            for (Future<?> client : clients) {
                client.get(STOP_LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
        } catch (ExecutionException | TimeoutException failed) {
            throw new IllegalStateException("a client of the cleanup workload failed or hangs", failed);
        }
        awaitInSync(STOP_LIMIT);
    }

    /**
     * Checks every replica of the compacted topic, from the files of the stopped nodes.
     *
     * @param violations receives each lost or resurrected value
     * @param gaps receives the reasons why the run is inconclusive about compaction
     */
    public void check(Consumer<String> violations, Consumer<String> gaps) {
        boolean compacted = false;
        for (NodePlan node : cluster.nodes()) {
            try {
                for (StoredTable table : StoredTable.read(node.dataDirectory().resolve("topics"), COMPACTED)) {
                    compacted |= table.wasCompacted();
                    expected.differences(table.values())
                            .forEach(line -> violations.accept("node " + node.nodeId() + ": " + line));
                }
            } catch (IOException | CorruptBatchException unreadable) {
                violations.accept("node " + node.nodeId() + ": " + unreadable.getMessage());
            }
        }
        if (!compacted) {
            gaps.accept("no replica of topic " + COMPACTED + " was compacted");
        }
    }

    @Override
    public void close() {
        stopping = true;
        threads.shutdownNow();
    }
}
