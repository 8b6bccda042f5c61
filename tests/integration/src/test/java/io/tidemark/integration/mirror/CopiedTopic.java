// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A one-partition mirror topic with a link of the same name. */
record CopiedTopic(EmbeddedCluster target, Admin admin, String name) implements AutoCloseable {
    static CopiedTopic link(EmbeddedCluster target, String source, String name) {
        Admin admin = Admin.create(target.clientConfig());
        admin.mirrors()
                .create(MirrorSpec.newBuilder()
                        .setName(name)
                        .addTopics(name)
                        .setSource(source)
                        .setSyncIntervalMs(200)
                        .build());
        return new CopiedTopic(target, admin, name);
    }

    static <T> T await(Supplier<T> value, Predicate<T> condition) {
        return Polling.await()
                .pollInterval(Duration.ofMillis(25))
                .ignoreExceptionsInstanceOf(Exception.class)
                .until(value::get, condition);
    }

    MirrorPartitionStatus await(Predicate<MirrorPartitionStatus> condition) {
        return await(
                        () -> admin.mirrors().describe(name),
                        mirror -> mirror.getPartitionsCount() > 0 && condition.test(mirror.getPartitions(0)))
                .getPartitions(0);
    }

    MirrorPartitionStatus awaitEnd(long offset) {
        return await(status -> status.getEndOffset() == offset);
    }

    MirrorPartitionStatus awaitStopped() {
        return await(status -> status.getState() == MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED);
    }

    void pause() {
        admin.mirrors().pause(name);
        await(status -> status.getState() == MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED);
    }

    void resume() {
        admin.mirrors().resume(name);
    }

    TopicPartition partition() {
        return new TopicPartition(name, 0);
    }

    void awaitStart(long offset) {
        try (Consumer consumer = Consumer.create(target.clientConfig())) {
            await(() -> consumer.beginningOffsets(List.of(partition())), starts -> starts.containsValue(offset));
        }
    }

    /** All records as {@code offset=key}. */
    List<String> records() {
        List<String> records = new ArrayList<>();
        try (Consumer consumer = Consumer.create(target.clientConfig())) {
            consumer.assign(List.of(partition()));
            consumer.seekToBeginning(List.of(partition()));
            long end = consumer.endOffsets(List.of(partition())).getOrDefault(partition(), 0L);
            while (consumer.position(partition()) < end) {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(record ->
                                records.add(record.offset() + "=" + new String(record.key(), StandardCharsets.UTF_8)));
            }
        }
        return records;
    }

    @Override
    public void close() {
        try (admin) {
            admin.mirrors().delete(name);
        }
    }
}
