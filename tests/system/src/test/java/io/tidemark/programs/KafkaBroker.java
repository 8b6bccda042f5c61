// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;

/** One node of Apache Kafka on free ports. It may still be starting. */
record KafkaBroker(String bootstrap, Program process) implements AutoCloseable {
    private static final String SETTINGS = """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@%2$s
            listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
            controller.listener.names=CONTROLLER
            log.dirs=kafka-data
            group.initial.rebalance.delay.ms=0
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=1
            """;

    static KafkaBroker start(Path directory) throws IOException, InterruptedException {
        Installation installed = Installation.kafka();
        List<String> addresses =
                FreePorts.take(2).stream().map(port -> "127.0.0.1:" + port).toList();
        Files.writeString(
                directory.resolve("server.properties"), SETTINGS.formatted(addresses.get(0), addresses.get(1)));
        String id = "--cluster-id=" + Uuid.randomUuid();
        installed
                .start(directory, "kafka.tools.StorageTool", "format", id, "-c", "server.properties")
                .finish();
        return new KafkaBroker(addresses.get(0), installed.start(directory, "kafka.Kafka", "server.properties"));
    }

    @Override
    public void close() {
        process.close();
    }
}
