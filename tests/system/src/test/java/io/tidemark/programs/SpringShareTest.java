// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(600)
class SpringShareTest {
    private static final int JOBS_PER_RUN = 50;

    @TempDir
    Path directory = Path.of("");

    /** The container accepts a job when its listener returns, and rejects it when that throws. */
    @Test
    void listenersDoEachJobOnceAcrossARestartAndFailedOnesGetDeadLetters() throws Exception {
        Installation spring = Installation.of("spring");
        spring.compile(directory, "spring/Workers.java");
        try (NewCluster cluster = new NewCluster(directory, 1);
                Clients clients = new Clients(cluster.bootstrap())) {
            prepare(clients);
            for (int sent : List.of(JOBS_PER_RUN, 2 * JOBS_PER_RUN)) {
                for (int job = sent - JOBS_PER_RUN; job < sent; job++) {
                    clients.producer
                            .send(new ProducerRecord<>("jobs", "job-" + job))
                            .get();
                }
                try (Program workers = spring.start(
                        directory, "workers.Workers", "--spring.kafka.bootstrap-servers=" + cluster.bootstrap())) {
                    workers.await(() -> {
                        assertThat(clients.values("done")).containsExactlyInAnyOrderElementsOf(jobs(sent, false));
                        assertThat(clients.values("dlq.jobs")).containsExactlyInAnyOrderElementsOf(jobs(sent, true));
                    });
                    workers.stop();
                }
            }
        }
    }

    private static void prepare(Clients clients) throws Exception {
        clients.admin
                .createTopics(List.of(
                        new NewTopic("jobs", 1, (short) 1),
                        new NewTopic("dlq.jobs", 1, (short) 1)
                                .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
                .all()
                .get();
        clients.admin
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                        List.of(
                                set("share.auto.offset.reset", "earliest"),
                                set("errors.deadletterqueue.topic.name", "dlq.jobs"),
                                set("errors.deadletterqueue.copy.record.enable", "true"))))
                .all()
                .get();
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    private static List<String> jobs(int count, boolean failing) {
        return IntStream.range(0, count)
                .filter(job -> (job % 10 == 0) == failing)
                .mapToObj(job -> "job-" + job)
                .toList();
    }
}
