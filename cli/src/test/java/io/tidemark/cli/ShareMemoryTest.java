// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.ShareRange;
import io.tidemark.v1.ShareRecordState;
import io.tidemark.v1.ShareState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One fetch names more partitions with wide stored windows than the broker's budget holds. */
@Tag("full")
@Timeout(120)
class ShareMemoryTest {
    private static final int RECORDS = 8_200;
    private static final int WINDOW_BYTES = 20 * 16_384;
    private static final int FITTING = (int) (Ledger.ofJvm().ceiling(Budget.SHARE) / WINDOW_BYTES);
    private static final int PARTITIONS = FITTING + 10;

    @Test
    void storedStatesAreLoadedOnlyAsFarAsTheyFit() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig());
                ShareConsumer worker =
                        ShareConsumer.create(cluster.clientConfig().with("group.id", "workers"))) {
            fill(cluster);
            groups.alterShareGroupOffsets(
                    "workers",
                    IntStream.range(0, PARTITIONS)
                            .mapToObj(ShareMemoryTest::allButTheFirstFinished)
                            .toList());
            worker.subscribe(List.of("jobs"));
            List<ShareRecord> jobs = new ArrayList<>();
            Polling.await().until(() -> jobs.addAll(worker.poll(Duration.ofMillis(100))) && jobs.size() > FITTING / 2);

            assertThat(groups.describeSharePartitions("workers")).hasSizeBetween(jobs.size(), FITTING);

            jobs.forEach(job -> worker.acknowledge(job, Acknowledgement.ACCEPT));
            Polling.await().until(() -> {
                for (ShareRecord job : worker.poll(Duration.ofMillis(100))) {
                    worker.acknowledge(job, Acknowledgement.ACCEPT);
                    jobs.add(job);
                }
                return jobs.size() >= PARTITIONS;
            });
            worker.commitSync();
            assertThat(jobs).hasSize(PARTITIONS).allMatch(job -> job.record().offset() == 0);
        }
    }

    private static void fill(EmbeddedCluster cluster) {
        try (Admin admin = Admin.create(cluster.clientConfig());
                Producer producer = Producer.create(cluster.clientConfig())) {
            admin.createTopic("jobs", PARTITIONS, 1, Map.of());
            for (int number = 0; number < PARTITIONS; number++) {
                ProducerRecord job = new ProducerRecord(
                        "jobs", OptionalInt.of(number), OptionalLong.empty(), null, new byte[0], List.of());
                IntStream.range(0, RECORDS)
                        .mapToObj(each -> producer.send(job))
                        .toList()
                        .get(RECORDS - 1)
                        .join();
            }
        }
    }

    private static OffsetToCommit allButTheFirstFinished(int partition) {
        return OffsetToCommit.newBuilder()
                .setTopic("jobs")
                .setPartition(partition)
                .setShare(ShareState.newBuilder()
                        .addRanges(ShareRange.newBuilder()
                                .setFirstOffset(1)
                                .setEndOffset(RECORDS)
                                .setState(ShareRecordState.SHARE_RECORD_STATE_FINISHED)))
                .build();
    }
}
