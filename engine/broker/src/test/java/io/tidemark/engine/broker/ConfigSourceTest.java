// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DescribeConfigsRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a running node reports as the configs in force. */
class ConfigSourceTest {
    @Test
    void describesEachValueInCanonicalFormWithItsSource(@TempDir Path directory) throws Exception {
        List<Integer> ports = FreePorts.take(2);
        List<String> faults = new CopyOnWriteArrayList<>();
        DirectoryFormat.format(directory, "configs", 1);
        Map<String, String> settings = Map.of(
                "log.retention.hours",
                "1",
                "log.retention.bytes",
                "5GB",
                "log.roll.ms",
                "2d",
                "log.segment.bytes",
                "4GiB",
                "message.max.bytes",
                "2MB",
                "min.insync.replicas",
                "1");
        Node node = Node.start(LoneNode.config(directory, ports, settings), (reason, cause) -> faults.add(reason));
        try (ClusterClient client = new ClusterClient(Map.of(1, ports.get(0)))) {
            ClusterClient.await("the node is ready", () -> node.notReady().isEmpty());
            AdminServiceBlockingStub admin =
                    AdminServiceGrpc.newBlockingStub(client.channel(1)).withDeadlineAfter(60, TimeUnit.SECONDS);
            assertThat(describe(admin, ""))
                    .contains(
                            "retention.ms=3600000 NODE",
                            "retention.bytes=5000000000 NODE",
                            "segment.ms=172800000 NODE",
                            "segment.bytes=4294967296 NODE",
                            "max.message.bytes=2000000 NODE",
                            "min.insync.replicas=1 NODE",
                            "durability=flushed DEFAULT");

            assertThat(admin.createTopic(CreateTopicRequest.newBuilder()
                                    .setName("t")
                                    .putConfigs("segment.ms", "1h")
                                    .build())
                            .getErrorMessage())
                    .isEmpty();
            assertThat(alter(admin, Map.of("retention.bytes", "1GB", "segment.ms", "7d")))
                    .isEmpty();
            assertThat(alter(admin, Map.of("retention.hours", "1", "segment.bytes", "1KB", "retention.ms", "5")))
                    .contains("use retention.ms", "segment.bytes=1KB is invalid");

            assertThat(describe(admin, "t"))
                    .contains(
                            "retention.ms=3600000 NODE",
                            "retention.bytes=1000000000 CLUSTER",
                            "segment.ms=3600000 TOPIC",
                            "min.insync.replicas=1 TOPIC");
        } finally {
            node.abandon();
        }
        assertThat(faults).isEmpty();
    }

    private static String alter(AdminServiceBlockingStub admin, Map<String, String> values) {
        return admin.alterConfigs(
                        AlterConfigsRequest.newBuilder().putAllSet(values).build())
                .getErrorMessage();
    }

    private static List<String> describe(AdminServiceBlockingStub admin, String topic) {
        return admin
                .describeConfigs(
                        DescribeConfigsRequest.newBuilder().setTopic(topic).build())
                .getEntriesList()
                .stream()
                .map(entry -> entry.getName() + "=" + entry.getValue()
                        + entry.getSource().name().replace("CONFIG_SOURCE_", " "))
                .toList();
    }
}
