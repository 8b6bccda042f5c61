// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.producer.Producer;
import io.tidemark.record.BatchValidator;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.wire.OffsetGaps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a broker accepts can be mirrored, backed up and restored by an equal cluster. */
@Tag("full")
@Timeout(180)
class ExtremesTest {
    private static final int BATCH_BYTES = 20 << 20;
    private static final String LONG_MAX = String.valueOf(Long.MAX_VALUE);
    private static final String INT_MAX = String.valueOf(Integer.MAX_VALUE);
    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions", "1",
            "transaction.state.log.num.partitions", "1",
            "message.max.bytes", String.valueOf(BATCH_BYTES));
    private static final LinkSite SOURCE = new LinkSite(1, SETTINGS);
    private static final LinkSite TARGET = new LinkSite(1, SETTINGS);

    private interface Writes {
        void to(String topic) throws Exception;
    }

    private record Extreme(String topic, int partitions, Map<String, String> configs, Writes writes) {
        Extreme(String topic, Writes writes) {
            this(topic, 1, Map.of(), writes);
        }

        @Override
        public String toString() {
            return topic.substring(0, Math.min(30, topic.length()));
        }
    }

    @AfterAll
    static void stop() {
        SOURCE.close();
        TARGET.close();
    }

    static Stream<Extreme> extremes() {
        Writes one = topic -> send(Map.of(), Stream.of(record(topic, 0, new byte[1])));
        return Stream.of(
                new Extreme(
                        "largest-batch",
                        topic -> send(Map.of(), Stream.of(record(topic, 0, noise(BATCH_BYTES - 100))))),
                new Extreme(
                        "highly-compressed",
                        topic -> send(
                                Map.of("compression.type", "zstd"), Stream.of(record(topic, 0, new byte[40 << 20])))),
                new Extreme(
                        "recompressed",
                        1,
                        Map.of("compression.type", "gzip"),
                        topic -> send(Map.of(), Stream.of(record(topic, 0, new byte[BATCH_BYTES - 100])))),
                new Extreme("headers", ExtremesTest::writeHeaders),
                new Extreme(
                        "timestamps",
                        1,
                        Map.of("message.timestamp.after.max.ms", LONG_MAX),
                        ExtremesTest::writeTimestamps),
                new Extreme("append-time", 1, Map.of("message.timestamp.type", "LogAppendTime"), one),
                new Extreme("__" + "n".repeat(247), one),
                new Extreme("...", one),
                new Extreme("tidemark-drill-results", one),
                new Extreme("highest-configs", 1, configs(2), one),
                new Extreme("lowest-configs", 1, configs(1), topic -> {}),
                new Extreme("offsets", 100, Map.of(), ExtremesTest::commitOffsets),
                new Extreme(
                        "large-transaction",
                        4,
                        Map.of(),
                        topic -> send(
                                Map.of("transactional.id", "t".repeat(1_024)),
                                IntStream.range(0, 40_000).mapToObj(i -> record(topic, i % 4, new byte[500])))));
    }

    /** One column of: name, lowest value, highest value. */
    private static Map<String, String> configs(int column) {
        return Stream.of(
                        List.of("retention.ms", "0", LONG_MAX),
                        List.of("retention.bytes", String.valueOf(Long.MIN_VALUE), LONG_MAX),
                        List.of("segment.bytes", "65536", INT_MAX),
                        List.of("internal.segment.bytes", String.valueOf(Integer.MIN_VALUE), INT_MAX),
                        List.of("segment.ms", "1", LONG_MAX),
                        List.of("max.message.bytes", "0", INT_MAX),
                        List.of("max.decompressed.message.bytes", "1", String.valueOf(Integer.MAX_VALUE - 9)),
                        List.of("cleanup.policy", "", "delete,compact"),
                        List.of("delete.retention.ms", "0", LONG_MAX),
                        List.of("min.cleanable.dirty.ratio", "0", "1"),
                        List.of("min.compaction.lag.ms", "0", LONG_MAX),
                        List.of("max.compaction.lag.ms", "1", LONG_MAX),
                        List.of("message.timestamp.before.max.ms", "0", String.valueOf(Long.MAX_VALUE - 1)),
                        List.of("message.timestamp.after.max.ms", "0", LONG_MAX),
                        List.of("flush.messages", "1", String.valueOf(Long.MAX_VALUE - 1)),
                        List.of("compression.zstd.level", "-131072", "22"),
                        List.of("unclean.leader.election.enable", "false", "true"),
                        List.of("delete.grace.ms", "0", String.valueOf(Long.MAX_VALUE / 4)))
                .collect(Collectors.toMap(row -> row.get(0), row -> row.get(column)));
    }

    @ParameterizedTest
    @MethodSource("extremes")
    void mirrorsAndARestoreEqualTheirSource(Extreme extreme) throws Exception {
        String topic = extreme.topic();
        try (Admin kafka = kafka()) {
            kafka.createTopics(List.of(new NewTopic(topic, extreme.partitions(), (short) 1).configs(extreme.configs())))
                    .all()
                    .get();
        }
        extreme.writes().to(topic);
        Map<String, Object> expected = contents(SOURCE, topic);
        try {
            for (String scheme : List.of("", "kafka://")) {
                Map<String, Object> visible = new TreeMap<>(expected);
                if (!scheme.isEmpty()) {
                    // The Kafka listener does not list the configs that Kafka lacks.
                    visible.put("delete.grace.ms", "86400000");
                }
                link("extreme", scheme, topic);
                eventually(() -> assertThat(contents(TARGET, topic))
                        .as(() -> TARGET.mirrors.describe("extreme").toString())
                        .isEqualTo(visible));
                assertThat(TARGET.mirrors.describe("extreme").getReport().getProblemsList())
                        .isEmpty();
                clear(TARGET);
            }
            restore(topic, RestoreOptions.defaults());
            assertThat(contents(TARGET, topic)).isEqualTo(expected);
        } finally {
            clear(TARGET);
            clear(SOURCE);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLongestNameSurvivesAFailbackAndAReplacingRestore(boolean incremental) {
        String topic = "__" + (incremental ? "i" : "f").repeat(247);
        try {
            SOURCE.create(topic, "copied");
            link("longest", "", topic);
            TARGET.awaitRecords(topic, "copied");
            TARGET.pause("longest");
            SOURCE.write(topic, "stranded");
            TARGET.mirrors.failover("longest");
            TARGET.write(topic, "new");
            if (incremental) {
                TARGET.failBackIncrementally("longest");
            } else {
                TARGET.start("longest", MirrorSwitch.MIRROR_SWITCH_FAILBACK);
                TARGET.mirrors.awaitSwitch("longest", MirrorSwitch.MIRROR_SWITCH_FAILBACK, LinkSite.LIMIT);
            }
            SOURCE.awaitRecordsAndGaps(topic, "copied", "new");
            assertThat(SOURCE.topics(".diverged.")).hasSize(1);

            restore(topic, RestoreOptions.defaults().with(RestoreOptions.Flag.REPLACE));
            TARGET.awaitRecordsAndGaps(topic, "copied", "new");
            assertThat(TARGET.topics(".replaced-")).hasSize(1);
        } finally {
            clear(SOURCE);
            clear(TARGET);
        }
    }

    private static void link(String name, String scheme, String topic) {
        TARGET.mirrors.create(SOURCE.spec(name)
                .setSource(scheme + SOURCE.cluster.bootstrapServers())
                .setTopics(0, Pattern.quote(topic))
                .clearGroups()
                .build());
    }

    private static void restore(String topic, RestoreOptions options) {
        MemoryStore store = new MemoryStore();
        BackupOptions selection = BackupOptions.defaults().withTopics(Pattern.compile(Pattern.quote(topic)));
        try (Backup backup = Backup.create(SOURCE.cluster.clientConfig(), store, selection);
                RestoreTarget target = RestoreTarget.connect(TARGET.cluster.clientConfig())) {
            backup.runOnce();
            Restore.prepare(Repository.open(store, null), target, options).run();
        }
    }

    private static void clear(LinkSite site) {
        site.deleteLinks();
        site.topics("").stream()
                .filter(name -> !name.matches("__consumer_offsets|__transaction_state"))
                .forEach(site.admin::deleteTopic);
    }

    /** Configs, records and group offsets. A copy has no position for a negative offset, and none beyond the log end. */
    private static Map<String, Object> contents(LinkSite site, String topic) {
        Map<String, Object> contents = new TreeMap<>();
        for (ConfigEntry config : site.admin.describeConfigs(topic)) {
            contents.put(config.getName(), config.getValue());
        }
        Map<TopicPartition, Long> ends = read(site, topic, contents);
        for (GroupListing group : site.groups.listGroups()) {
            site.groups.describeGroup(group.getGroupId()).getOffsetsList().stream()
                    .filter(offset -> offset.getTopic().equals(topic) && offset.getOffset() >= 0)
                    .forEach(offset -> {
                        long end = ends.getOrDefault(new TopicPartition(topic, offset.getPartition()), 0L);
                        contents.put(
                                "group " + group.getGroupId() + " " + offset.getPartition(),
                                List.of(
                                        site == SOURCE
                                                ? Math.min(end, offset.getOffset())
                                                : OffsetGaps.before(
                                                        site.topic(topic)
                                                                .getStatus()
                                                                .getGapsList(),
                                                        offset.getPartition(),
                                                        offset.getOffset()),
                                        offset.getMetadata().hashCode()));
                    });
        }
        return contents;
    }

    private static Map<TopicPartition, Long> read(LinkSite site, String topic, Map<String, Object> contents) {
        List<TopicPartition> partitions = IntStream.range(0, site.topic(topic).getPartitionsCount())
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        try (var consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", site.cluster.bootstrapServers(),
                        "isolation.level", "read_committed",
                        "allow.auto.create.topics", "false",
                        "fetch.max.wait.ms", "10"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.getOrDefault(each, 0L))) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> contents.merge(
                                "records " + record.partition(),
                                List.of(
                                                record.offset(),
                                                record.timestamp(),
                                                record.timestampType().id,
                                                Arrays.hashCode(record.key()),
                                                Arrays.hashCode(record.value()),
                                                Arrays.hashCode(record.headers().toArray()))
                                        .hashCode(),
                                (before, next) -> List.of(before, next).hashCode()));
            }
            return ends;
        }
    }

    private static void writeHeaders(String topic) throws Exception {
        List<Header> many = IntStream.range(0, 200_000)
                .<Header>mapToObj(i -> new RecordHeader("", null))
                .toList();
        List<Header> huge = List.of(new RecordHeader("\u20ac".repeat(1 << 20), noise(4 << 20)));
        send(Map.of(), Stream.of(many, huge).map(headers -> new ProducerRecord<>(topic, 0, null, null, null, headers)));
    }

    private static void writeTimestamps(String topic) throws Exception {
        try (Producer producer = Producer.create(SOURCE.cluster.clientConfig())) {
            for (long timeMs : List.of(BatchValidator.TIMESTAMP_MAX_MS, BatchValidator.TIMESTAMP_MIN_MS, 0L)) {
                producer.send(new io.tidemark.client.producer.ProducerRecord(
                                topic, OptionalInt.of(0), OptionalLong.of(timeMs), null, null, List.of()))
                        .join();
            }
        }
    }

    private static void commitOffsets(String topic) throws Exception {
        send(Map.of(), IntStream.range(0, 100).mapToObj(partition -> record(topic, partition, new byte[1])));
        try (Admin kafka = kafka()) {
            for (int partition = 0; partition < 100; partition++) {
                var longest = new OffsetAndMetadata(partition == 0 ? Long.MAX_VALUE : 1, "\u20ac".repeat(4_096));
                kafka.alterConsumerGroupOffsets("metadata", Map.of(new TopicPartition(topic, partition), longest))
                        .all()
                        .get();
            }
            for (String group : List.of("", " ", "*", "a/b\\c\n\0", "\u20ac".repeat(255), "\ud83d\ude00")) {
                kafka.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)))
                        .all()
                        .get();
            }
        }
    }

    private static void send(Map<String, String> settings, Stream<ProducerRecord<byte[], byte[]>> records)
            throws Exception {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", SOURCE.cluster.bootstrapServers());
        config.put("max.request.size", 64 << 20);
        config.put("buffer.memory", 64L << 20);
        boolean isTransactional = settings.containsKey("transactional.id");
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            if (isTransactional) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            List<Future<?>> sent = new ArrayList<>();
            records.forEach(record -> sent.add(producer.send(record)));
            for (Future<?> each : sent) {
                each.get();
            }
            if (isTransactional) {
                producer.commitTransaction();
            }
        }
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, int partition, byte[] value) {
        return new ProducerRecord<>(topic, partition, new byte[1], value);
    }

    private static byte[] noise(int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    private static Admin kafka() {
        return Admin.create(Map.of("bootstrap.servers", SOURCE.cluster.bootstrapServers()));
    }
}
