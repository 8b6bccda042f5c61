// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.tidemark.integration.mirror.KafkaBroker;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** A Kafka process and a Tidemark node with the same settings. */
final class Pair implements AutoCloseable {
    private static final List<String> KAFKA_SETTINGS = List.of(
            "message.max.bytes=1048588",
            "offsets.retention.check.interval.ms=2000000000",
            "producer.id.expiration.check.interval.ms=2000000000",
            "log.initial.task.delay.ms=0",
            "log.segment.delete.delay.ms=1000",
            "log.index.size.max.bytes=65536",
            "group.consumer.assignment.interval.ms=0",
            "group.consumer.assignor.offload.enable=false",
            "group.share.assignment.interval.ms=0",
            "group.share.assignor.offload.enable=false",
            "share.coordinator.state.topic.replication.factor=1",
            "share.coordinator.state.topic.min.isr=1",
            "share.coordinator.state.topic.num.partitions=1",
            "group.coordinator.append.linger.ms=0",
            // So that a request is handled before a later one on another connection.
            "num.network.threads=1",
            "num.io.threads=1",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=" + ScramLoginModule.class.getName()
                    + " required;",
            "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config=" + ScramLoginModule.class.getName()
                    + " required;",
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");

    final Versions versions;

    private final KafkaBroker process;
    private final EmbeddedCluster cluster;
    private final Broker kafka;
    private final Broker tidemark;
    private final Instant end;

    /** {@code settings} apply to both systems, and {@code kafkaOnly} has further lines for Kafka. */
    Pair(Path directory, Map<String, String> settings, List<String> kafkaOnly)
            throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.take(3);
        List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        List<String> lines = new ArrayList<>(KAFKA_SETTINGS);
        lines.add("listeners=PLAINTEXT://%s,SASL_PLAINTEXT://%s,CONTROLLER://%s".formatted(addresses.toArray()));
        Stream.of(Broker.SETTINGS, settings)
                .forEach(each -> each.forEach((key, value) -> lines.add(key + "=" + value)));
        lines.addAll(kafkaOnly);
        process = new KafkaBroker(directory, "PLAINTEXT", lines, List.of(ports.get(0), ports.get(2)));
        kafka = new Broker(addresses.get(0), addresses.get(1), true, () -> assertThatCode(process::restart)
                .doesNotThrowAnyException());
        try {
            cluster = Broker.startTidemark(settings);
        } catch (RuntimeException failed) {
            process.close();
            throw failed;
        }
        tidemark = Broker.of(cluster);
        versions = Versions.advertisedBy(tidemark.address());
        end = Instant.now().plusSeconds(Integer.getInteger("differential.seconds", Integer.MAX_VALUE));
    }

    /** Whether {@code differential.seconds} have passed. Sequences that run together then start no further step. */
    boolean isOutOfTime() {
        return Instant.now().isAfter(end);
    }

    Difference.Result compare(List<Step> steps) {
        return compare(steps.stream(), kafka, tidemark);
    }

    /** Runs the sequences at the same time. Their restarts wait for each other, and become one restart of each broker. */
    List<Difference.Result> compareAll(List<List<Step>> sequences) {
        Phaser kafkaRestart = sharedRestart(kafka, sequences.size());
        Phaser tidemarkRestart = sharedRestart(tidemark, sequences.size());
        List<CompletableFuture<Difference.Result>> results = sequences.stream()
                .map(steps -> CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return compare(
                                        steps.stream().takeWhile(step -> !isOutOfTime()),
                                        kafka.restartedBy(kafkaRestart::arriveAndAwaitAdvance),
                                        tidemark.restartedBy(tidemarkRestart::arriveAndAwaitAdvance));
                            } finally {
                                kafkaRestart.arriveAndDeregister();
                                tidemarkRestart.arriveAndDeregister();
                            }
                        },
                        task -> new Thread(task, "sequence").start()))
                .toList();
        return results.stream().map(CompletableFuture::join).toList();
    }

    private static Phaser sharedRestart(Broker broker, int sequences) {
        return new Phaser(sequences) {
            @Override
            protected boolean onAdvance(int phase, int waiting) {
                if (waiting > 0) {
                    broker.restart().run();
                }
                return waiting == 0;
            }
        };
    }

    private Difference.Result compare(Stream<Step> steps, Broker reference, Broker subject) {
        try (Run expected = new Run(reference, versions);
                Run actual = new Run(subject, versions)) {
            return Difference.compare(steps, step -> expected.apply(step, List.of()), actual::apply);
        }
    }

    List<String> faults() {
        return cluster.faults();
    }

    @Override
    public void close() {
        try (process;
                cluster) {
            if (Boolean.getBoolean("differential.coverage")) {
                process.stop(); // A killed process writes no coverage data.
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
