// SPDX-License-Identifier: Apache-2.0
package io.tidemark.monitoring;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.OffsetToCommit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real Prometheus watches a share group. */
@Tag("full")
@Timeout(300)
class QueueAlertsTest {
    @Test
    void jobsThatNoWorkerFinishesRaiseTheirAlerts(@TempDir Path directory) throws IOException {
        int port = FreePorts.take(1).get(0);
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("metrics.listener", "127.0.0.1:" + port));
                Prometheus prometheus = new Prometheus(directory, List.of(port), "");
                Admin admin = Admin.create(cluster.clientConfig());
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig());
                Producer producer = Producer.create(cluster.clientConfig())) {
            admin.createTopic("jobs", 1, 1, Map.of());
            IntStream.range(0, 2).forEach(i -> producer.send(ProducerRecord.of("jobs", null, new byte[1]))
                    .join());
            groups.alterShareGroupOffsets(
                    "workers",
                    List.of(OffsetToCommit.newBuilder().setTopic("jobs").build()));
            groups.alterGroupConfigs("workers", Map.of("errors.deadletterqueue.topic.name", "dlq.jobs"), List.of());
            prometheus.awaitFiring("DeadLettersWaiting");
            admin.deleteRecords(Map.of(new TopicPartition("jobs", 0), 1L));

            try (ShareConsumer worker =
                    ShareConsumer.create(cluster.clientConfig().with("group.id", "workers"))) {
                worker.subscribe(List.of("jobs"));
                for (int released = 0; released < 5; worker.commitSync()) {
                    for (var job : worker.poll(Duration.ofSeconds(1))) {
                        worker.acknowledge(job, Acknowledgement.RELEASE);
                        released++;
                    }
                }
            }

            prometheus.awaitFiring("JobsExhausted", "JobsLostToRetention");
            admin.createTopic("dlq.jobs", 1, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
            prometheus.await("absent(ALERTS{alertname='TidemarkDeadLettersWaiting'})");
        }
    }
}
