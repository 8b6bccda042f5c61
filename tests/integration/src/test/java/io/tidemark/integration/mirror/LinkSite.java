// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.OffsetGaps;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/** One in-process cluster of a mirror test, with its clients. Records go to partition 0. */
final class LinkSite implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(40);

    final EmbeddedCluster cluster;
    final Admin admin;
    final MirrorAdmin mirrors;
    final GroupAdmin groups;

    LinkSite(int nodes) {
        this(nodes, Map.of("offsets.topic.num.partitions", "1"));
    }

    LinkSite(int nodes, Map<String, String> settings) {
        this(EmbeddedCluster.of(nodes, settings));
    }

    LinkSite(EmbeddedCluster started) {
        cluster = started;
        admin = Admin.create(cluster.clientConfig().with("follow.redirects", "false"));
        mirrors = admin.mirrors();
        groups = GroupAdmin.create(cluster.clientConfig().with("follow.redirects", "false"));
    }

    /** Repeats the assertions until they hold. */
    static void eventually(Runnable assertions) {
        Polling.await()
                .pollInterval(Duration.ofMillis(25))
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(assertions::run);
    }

    /** A link that copies from this site the topics and groups whose names contain the link's. */
    MirrorSpec.Builder spec(String name) {
        return MirrorSpec.newBuilder()
                .setName(name)
                .setSource(cluster.bootstrapServers())
                .addTopics(".*" + name + ".*")
                .addGroups(name + ".*")
                .setSyncIntervalMs(50);
    }

    void create(String topic, String... values) {
        admin.createTopic(topic, 1, 0, Map.of());
        write(topic, values);
    }

    void write(String topic, String... values) {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            Stream.of(values)
                    .map(value -> producer.send(record(topic, value)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    static ProducerRecord record(String topic, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return new ProducerRecord(topic, OptionalInt.of(0), OptionalLong.empty(), bytes, bytes, List.of());
    }

    static String text(ConsumerRecord record) {
        return new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8);
    }

    /** Waits until the topic holds exactly these values, at the offsets from 0 on. */
    void awaitRecords(String topic, String... values) {
        awaitRecords(topic, count -> count, values);
    }

    /** The same for a topic that has every offset gap of its status, and no other. */
    void awaitRecordsAndGaps(String topic, String... values) {
        awaitRecords(topic, count -> offsetOf(topic, count), values);
    }

    private void awaitRecords(String topic, LongUnaryOperator offsetAfter, String... values) {
        TopicPartition partition = new TopicPartition(topic, 0);
        eventually(() -> topic(topic));
        try (Consumer consumer = Consumer.create(cluster.clientConfig())) {
            eventually(() -> assertThat(consumer.endOffsets(List.of(partition)))
                    .containsEntry(partition, offsetAfter.applyAsLong(values.length)));
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            List<ConsumerRecord> read = new ArrayList<>();
            eventually(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(read::add);
                assertThat(read).hasSameSizeAs(values);
            });
            assertThat(read).map(LinkSite::text).containsExactly(values);
        }
    }

    static void awaitPolled(Consumer consumer, String value) {
        List<String> read = new ArrayList<>();
        eventually(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(text(record)));
            assertThat(read).isNotEmpty();
        });
        assertThat(read).containsExactly(value);
    }

    void assertRefusesWrites(String topic) {
        assertThatThrownBy(() -> write(topic, "refused"))
                .cause()
                .isInstanceOfSatisfying(TidemarkException.class, failure -> assertThat(failure.code())
                        .isEqualTo(ERROR_CODE_TOPIC_NOT_WRITABLE));
    }

    TopicDescription topic(String name) {
        return admin.describeTopics(List.of(name)).get(0);
    }

    List<String> topics(String part) {
        return admin.listTopics().stream()
                .map(TopicListing::getName)
                .filter(name -> name.contains(part))
                .toList();
    }

    /** The offset that follows this many others outside the topic's gaps. */
    long offsetOf(String topic, long count) {
        return OffsetGaps.shift(topic(topic).getStatus().getGapsList(), 0, 0, count);
    }

    /** Here and below, an offset does not count the topic's gaps. */
    void commit(String group, String topic, long offset) {
        groups.alterGroupOffsets(
                group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offsetOf(topic, offset))));
    }

    /** A group of a writable topic must have passed the gap that follows its last record. */
    long committed(String group, String topic) {
        for (var each : groups.describeGroup(group).getOffsetsList()) {
            if (each.getTopic().equals(topic)) {
                TopicStatus status = topic(topic).getStatus();
                long offset = each.getOffset();
                if (status.getState() == TopicState.TOPIC_STATE_UNSPECIFIED
                        || status.getState() == TopicState.TOPIC_STATE_WRITABLE) {
                    assertThat(offset).isEqualTo(OffsetGaps.after(status.getGapsList(), each.getPartition(), offset));
                }
                return offset - OffsetGaps.count(status, each.getPartition(), 0, offset);
            }
        }
        return -1;
    }

    void awaitCommitted(String group, String topic, long offset) {
        eventually(() -> assertThat(committed(group, topic)).isEqualTo(offset));
    }

    void awaitProblem(String link, MirrorProblemKind kind) {
        eventually(() -> assertThat(mirrors.describe(link).getReport().getProblemsList())
                .extracting(MirrorProblem::getKind)
                .contains(kind));
    }

    void pause(String link) {
        mirrors.pause(link);
        eventually(() -> assertThat(mirrors.describe(link).getPartitionsList())
                .allMatch(partition -> partition.getState() == MIRROR_PARTITION_STATE_PAUSED));
    }

    void start(String link, MirrorSwitch kind) {
        mirrors.submit(SwitchMirrorRequest.newBuilder()
                .setName(link)
                .setKind(kind)
                .setExecute(true)
                .build());
    }

    static SwitchMirrorRequest.Builder incrementalFailback(String link) {
        return SwitchMirrorRequest.newBuilder()
                .setName(link)
                .setKind(MirrorSwitch.MIRROR_SWITCH_FAILBACK)
                .setOptions(MirrorSwitchOptions.newBuilder().setIncremental(true));
    }

    MirrorLink failBackIncrementally(String link) {
        eventually(
                () -> mirrors.submit(incrementalFailback(link).setExecute(true).build()));
        return mirrors.awaitSwitch(link, MirrorSwitch.MIRROR_SWITCH_FAILBACK, LIMIT.multipliedBy(3))
                .getLink();
    }

    void deleteLinks() {
        mirrors.list()
                .forEach(mirror -> mirrors.delete(mirror.getLink().getSpec().getName()));
    }

    void startStoppedNodes() {
        cluster.nodeIds().stream()
                .filter(id -> !cluster.runningNodeIds().contains(id))
                .forEach(cluster::start);
        cluster.awaitReady();
    }

    @Override
    public void close() {
        admin.close();
        groups.close();
        List<String> faults = cluster.faults();
        cluster.close();
        assertThat(faults).isEmpty();
    }
}
