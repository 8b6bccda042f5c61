// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/** Opens Apache Kafka's logs as its broker does, with their shared components. */
final class KafkaStore implements Closeable {
    private static final int EXPIRY_MS = 3_600_000;
    private static final String TOPIC = "benchmark";

    private final KafkaScheduler scheduler = new KafkaScheduler(1);
    private final BrokerTopicStats stats = new BrokerTopicStats();

    KafkaStore() {
        scheduler.startup();
    }

    /** A new log below the directory. */
    KafkaLog create(Path directory, Map<String, String> settings) throws IOException {
        return new KafkaLog(UnifiedLog.create(
                Files.createDirectories(directory.resolve(TOPIC + "-0")).toFile(),
                new LogConfig(settings),
                0,
                0,
                scheduler,
                stats,
                Time.SYSTEM,
                EXPIRY_MS,
                new ProducerStateManagerConfig(EXPIRY_MS, false),
                EXPIRY_MS,
                new LogDirFailureChannel(1),
                true,
                Optional.of(Uuid.randomUuid())));
    }

    /** Ends its threads. */
    @Override
    public void close() {
        try {
            scheduler.shutdown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        stats.close();
    }
}
