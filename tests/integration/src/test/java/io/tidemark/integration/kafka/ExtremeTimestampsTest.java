// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.integration.Polling;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorSpec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever reads record timestamps must cope with all 64 bits, which Kafka clients can store. */
@Tag("full")
@Timeout(120)
class ExtremeTimestampsTest {
    private static final int BASE_TIMESTAMP_AT = 27;
    private static final int SEGMENT_BYTES = 65_536;
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "log.retention.check.interval.ms", "200");

    /** Of each batch. Its second record is a millisecond later, which overflows in one of them. */
    private static final List<Long> BASES = List.of(Long.MIN_VALUE, -3L, Long.MAX_VALUE, 1L << 60);

    private static final List<Long> TIMES =
            BASES.stream().flatMap(base -> List.of(base, base + 1).stream()).toList();

    private static EmbeddedCluster source;
    private static EmbeddedCluster target;
    private static long nextProducerId;

    @BeforeAll
    static void start() {
        source = EmbeddedCluster.of(1, SETTINGS);
        target = EmbeddedCluster.of(1, SETTINGS);
    }

    @AfterAll
    static void stop() {
        try (EmbeddedCluster first = source;
                EmbeddedCluster second = target) {
            assertThat(first.faults()).isEmpty();
            assertThat(second.faults()).isEmpty();
        }
    }

    @Test
    void areReadAndFoundAfterACrashAndARestart() throws IOException {
        write("kept", Map.of());
        for (Runnable end : List.<Runnable>of(() -> source.kill(1), () -> source.stop(1))) {
            end.run();
            source.start(1);
            source.awaitReady();
            awaitTimes(source, "kept", TIMES);
            eventually(() -> {
                try (KafkaSocket socket = new KafkaSocket(source.kafkaBootstrap())) {
                    for (long wanted : List.of(ListOffsetsRequest.MAX_TIMESTAMP, 0L, Long.MAX_VALUE)) {
                        assertThat(socket.list(7, "kept", wanted).offset()).isEqualTo(TIMES.indexOf(Long.MAX_VALUE));
                    }
                }
            });
        }
    }

    @Test
    void doNotHoldUpRetention() throws IOException {
        write("expiring", Map.of("retention.ms", "500"));
        TopicPartition partition = new TopicPartition("expiring", 0);
        try (Consumer consumer = Consumer.create(source.clientConfig())) {
            eventually(() -> assertThat(consumer.beginningOffsets(List.of(partition)))
                    .containsEntry(partition, (long) TIMES.size()));
        }
    }

    @Test
    void doNotHoldUpCompaction() throws IOException {
        write(
                "table",
                Map.of(
                        "cleanup.policy", "compact",
                        "delete.retention.ms", "1000",
                        "min.compaction.lag.ms", "100",
                        "max.compaction.lag.ms", "200"));
        // The first record of each batch is a tombstone, so the second is rewritten under a delete horizon.
        // The tombstone of the last batch stays until the next write.
        awaitTimes(source, "table", List.of(TIMES.get(1), TIMES.get(3), TIMES.get(5), TIMES.get(6), TIMES.get(7)));
    }

    @Test
    void areMirrored() throws IOException {
        try (Admin admin = Admin.create(target.clientConfig())) {
            for (String scheme : List.of("", "kafka://")) {
                String topic = "mirrored" + scheme.length();
                write(topic, Map.of());
                admin.mirrors()
                        .create(MirrorSpec.newBuilder()
                                .setName(topic)
                                .setSource(scheme + source.bootstrapServers())
                                .addTopics(topic)
                                .setSyncIntervalMs(50)
                                .build());
                awaitTimes(target, topic, TIMES);
                admin.mirrors().delete(topic);
            }
        }
    }

    @Test
    void areRestored() throws IOException {
        write("saved", Map.of());
        long writtenMs = System.currentTimeMillis();
        MemoryStore store = new MemoryStore();
        BackupOptions selection = BackupOptions.defaults().withTopics(Pattern.compile("saved"));
        try (Backup backup = Backup.create(source.clientConfig(), store, selection);
                RestoreTarget into = RestoreTarget.connect(target.clientConfig())) {
            backup.runOnce();
            RestoreOptions byRecordTime = RestoreOptions.defaults()
                    .withTime(writtenMs, RestoreOptions.TimeBasis.RECORD_TIME)
                    .withRename("saved", "filtered");
            for (RestoreOptions options : List.of(RestoreOptions.defaults(), byRecordTime)) {
                Restore.prepare(Repository.open(store, null), into, options).run();
            }
        }
        awaitTimes(target, "saved", TIMES);
        awaitTimes(target, "filtered", TIMES.stream().filter(ms -> ms < 0).toList());
    }

    @Test
    void aRecordWithoutATimeHasNoAge() throws IOException {
        write("unread", Map.of());
        TopicPartition partition = new TopicPartition("unread", 0);
        try (GroupAdmin groups = GroupAdmin.create(source.clientConfig())) {
            for (long timeMs : List.of(Long.MIN_VALUE, -2L)) {
                groups.alterGroupOffsets("late", Map.of(partition, new OffsetAndMetadata(TIMES.indexOf(timeMs))));
                assertThat(groups.lag(groups.describeGroup("late")).values())
                        .singleElement()
                        .satisfies(lag -> assertThat(lag.lagMs()).isEmpty());
            }
        }
    }

    /** Each batch fills a segment, is misnumbered, and is sent twice. */
    private static void write(String topic, Map<String, String> configs) throws IOException {
        Map<String, String> all = new HashMap<>(configs);
        all.put("message.timestamp.after.max.ms", String.valueOf(Long.MAX_VALUE));
        all.put("segment.bytes", String.valueOf(SEGMENT_BYTES));
        try (AdminClient admin = AdminClient.create(Map.of("bootstrap.servers", source.kafkaBootstrap()));
                KafkaSocket socket = new KafkaSocket(source.kafkaBootstrap())) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(all)))
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            long producerId = nextProducerId++;
            for (int index = 0; index < BASES.size(); index++) {
                ByteBuffer batch = batch(producerId, index);
                for (int attempt = 0; attempt < 2; attempt++) {
                    var response = socket.produce(9, topic, MemoryRecords.readableRecords(batch.duplicate()));
                    assertThat(response.baseOffset()).as("%s", response).isEqualTo(2L * index);
                }
            }
        }
    }

    private static ByteBuffer batch(long producerId, int index) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(0, new byte[] {0, (byte) index}, null, List.of());
        builder.append(1, new byte[] {1, (byte) index}, new byte[SEGMENT_BYTES], List.of());
        ByteBuffer batch = builder.build(0, -1).putLong(BASE_TIMESTAMP_AT, BASES.get(index));
        // The first record's offset delta follows its length, attributes and timestamp delta.
        batch.put(RecordBatch.HEADER_BYTES + 3, (byte) 2);
        RecordBatch.setProducer(batch, producerId, (short) 0, 2 * index);
        return batch;
    }

    private static void awaitTimes(EmbeddedCluster cluster, String topic, List<Long> expected) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Consumer consumer = Consumer.create(cluster.clientConfig())) {
            eventually(() -> {
                long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
                List<Long> read = new ArrayList<>();
                while (consumer.position(partition) < end) {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.timestampMs()));
                }
                assertThat(read).isEqualTo(expected);
            });
        }
    }

    private static void eventually(ThrowingRunnable assertions) {
        Polling.await().ignoreExceptionsInstanceOf(RuntimeException.class).untilAsserted(assertions);
    }
}
