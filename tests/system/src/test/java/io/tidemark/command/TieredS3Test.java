// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.verify.DeliveryProof;
import io.tidemark.cli.verify.Ledger;
import io.tidemark.cli.verify.PacedWriter;
import io.tidemark.cli.verify.ProofReader;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.v1.TierStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node of the distribution with a real S3 server behind TLS. */
@Tag("full")
@Timeout(400)
class TieredS3Test {
    private static final int RECORDS = 2_000;
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private final Distribution distribution = Distribution.built();
    private final List<Integer> ports = FreePorts.take(2);
    private final String address = "127.0.0.1:" + ports.get(0);
    private final Ledger ledger = new Ledger(RECORDS);
    private final List<Process> nodes = new ArrayList<>();
    private final Path directory;

    TieredS3Test(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void killNodes() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
    }

    @Test
    void recordsAreServedFromTheBucketAndItsOutageStopsNoNode() throws Exception {
        try (SeaweedServer s3 = new SeaweedServer(directory.resolve("s3"));
                Admin admin = Admin.create(ClientConfig.of(address))) {
            s3.awaitReady();
            Distribution.Ended denied = distribution.run(directory, s3.environment("wrong"), server(s3));
            assertThat(denied.out() + denied.err()).contains("remote.log.storage.url cannot be used", "HTTP 403");
            assertThat(denied.exitCode()).isNotZero();

            start(s3, admin);
            admin.createTopic(
                    "orders",
                    1,
                    1,
                    Map.of(
                            "remote.storage.enable",
                            "true",
                            "local.retention.bytes",
                            "1048576",
                            "segment.bytes",
                            "1048576"));
            write(RECORDS);
            await().atMost(LIMIT).untilAsserted(() -> assertThat(tier(admin).getLocalStartOffset())
                    .as(tier(admin).getError())
                    .isGreaterThan(RECORDS / 2));
            try (Consumer consumer = Consumer.create(ClientConfig.of(address))) {
                DeliveryProof.Verdict verdict = new ProofReader(
                                consumer, consumer.partitionsFor("orders"), new DeliveryProof(ledger))
                        .readToEnd(LIMIT);
                assertThat(verdict.isProven()).as("%s", verdict).isTrue();
            }
            Distribution.Ended verified = distribution.run(
                    directory,
                    s3.environment(SeaweedServer.SECRET),
                    List.of("tier", "verify", "--bootstrap-server", address));
            assertThat(verified.out())
                    .as(verified.err())
                    .contains("of 1 partitions", "No object is missing or corrupt");

            s3.kill();
            nodes.get(0).destroy();
            nodes.get(0).waitFor();
            start(s3, admin);
            write(10);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(tier(admin).getError()).contains("s3://logs/tier"));
        }
    }

    private List<String> server(SeaweedServer s3) throws IOException {
        Path config = Files.write(
                directory.resolve("node.properties"),
                List.of(
                        "node.id=1",
                        "cluster.id=tiered",
                        "format.if.empty=true",
                        "log.dirs=" + directory.resolve("data"),
                        "listeners=" + address,
                        "controller.quorum.voters=1@127.0.0.1:" + ports.get(1) + ":" + ports.get(0),
                        "metrics.listener=",
                        "log.retention.check.interval.ms=200",
                        "remote.log.storage.url=" + s3.url()));
        return List.of("server", "--config", config.toString());
    }

    private void start(SeaweedServer s3, Admin admin) throws IOException {
        Path output = Files.createDirectory(directory.resolve("run-" + nodes.size()));
        nodes.add(distribution
                .command(output, s3.environment(SeaweedServer.SECRET), server(s3))
                .start());
        await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> {
            String log = Distribution.text(output.resolve("out")) + Distribution.text(output.resolve("err"));
            assertThat(log).containsAnyOf("Tiered storage uses", "Cannot use remote.log.storage.url");
            assertThat(admin.describeCluster().getBrokersList()).as(log).anyMatch(broker -> !broker.getFenced());
        });
    }

    private void write(int count) {
        try (Producer producer = Producer.create(ClientConfig.of(address))) {
            PacedWriter writer = new PacedWriter(producer, 0, ledger.recording(number -> {
                byte[] value = new byte[4_096];
                new Random(number).nextBytes(value);
                return ProducerRecord.of("orders", null, value);
            }));
            writer.send(count);
            writer.requireAllAcknowledged();
        }
    }

    private static TierStatus tier(Admin admin) {
        return admin.describeReplicas(admin.describeCluster().getBrokers(0), List.of("orders"))
                .getReplicas(0)
                .getTier();
    }
}
