// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupPendingValue;
import io.tidemark.v1.GroupProducerKey;
import io.tidemark.v1.GroupRecordKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A source whose transactions write to two topics, and the ways in which tests restore it. */
abstract class TransactionalSource {
    final SourceModel source = new SourceModel(1);
    final SourceModel.Topic debits = source.create("debits", 1);
    final SourceModel.Topic credits = source.create("credits", 1);

    /** When each key took effect. */
    final Map<String, Long> effectiveMs = new TreeMap<>();

    record Open(int number, List<ByteBuffer> batches) {}

    List<Integer> formatVersions(String prefix) {
        return Stored.keys(source.store, prefix).stream()
                .sorted()
                .map(key -> ByteBuffer.wrap(source.store.get(key)).getInt(Integer.BYTES))
                .toList();
    }

    List<String> omissions(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options)
                .plan()
                .omissions();
    }

    long writePlain(int number) {
        effectiveMs.put(
                "plain" + number, debits.put(0, ("plain" + number).getBytes(StandardCharsets.UTF_8), new byte[1]));
        return Objects.requireNonNull(effectiveMs.get("plain" + number));
    }

    Open begin(int number) {
        List<ByteBuffer> batches = new ArrayList<>();
        for (SourceModel.Topic topic : List.of(debits, credits)) {
            topic.put(0, (topic.name + number).getBytes(StandardCharsets.UTF_8), new byte[1]);
            List<ArrivedBatch> log = topic.logs.get(0).batches;
            batches.add(log.get(log.size() - 1).batch());
        }
        return new Open(number, batches);
    }

    void commit(Open transaction, long commitMs) {
        for (ByteBuffer batch : transaction.batches) {
            RecordBatch.setProducer(batch, transaction.number, (short) 0, 0);
            CommitTimes.stamp(batch, commitMs);
        }
        effectiveMs.put("debits" + transaction.number, commitMs);
        effectiveMs.put("credits" + transaction.number, commitMs);
    }

    void commitOffset(long offset, long commitMs) {
        commitOffset(GroupOffsetValue.newBuilder().setOffset(offset).setTransactionCommitMs(commitMs));
    }

    void commitOffset(GroupOffsetValue.Builder value) {
        GroupOffsetKey.Builder key =
                GroupOffsetKey.newBuilder().setGroupId("ledger").setTopicId(TopicIds.bytes(debits.id));
        source.groupLog()
                .put(
                        0,
                        GroupRecordKey.newBuilder().setOffset(key).build().toByteArray(),
                        value.build().toByteArray());
    }

    long setPending(boolean isPending) {
        GroupProducerKey.Builder key =
                GroupProducerKey.newBuilder().setGroupId("ledger").setProducerId(7);
        return source.groupLog()
                .put(
                        0,
                        GroupRecordKey.newBuilder().setPending(key).build().toByteArray(),
                        isPending
                                ? GroupPendingValue.newBuilder()
                                        .setSinceMs(source.nowMs())
                                        .build()
                                        .toByteArray()
                                : null);
    }

    List<String> warnings(RestoreOptions options) {
        return PlanNotes.warnings(
                Restore.prepare(source.repository(), new TargetModel(), options).plan());
    }

    /** Runs a backup that stores what it can and then times out. */
    void backUpUntilStuck() {
        assertThatThrownBy(() -> source.backUp(BackupOptions.defaults().withTimeout(Duration.ofMillis(50))))
                .hasMessageContaining("made no progress");
    }

    TargetModel restore(RestoreOptions options) {
        TargetModel target = new TargetModel();
        Restore.prepare(source.repository(), target, options).run();
        return target;
    }

    static List<String> keys(TargetModel target) {
        List<String> keys = new ArrayList<>();
        for (TargetModel.Topic topic : target.topics) {
            for (ArrivedBatch arrived : topic.logs().get(0).batches) {
                assertThat(CommitTimes.of(arrived.batch())).isEqualTo(CommitTimes.NONE);
                BatchRecords.of(arrived.batch())
                        .forEach(record ->
                                keys.add(new String(Objects.requireNonNull(record.keyCopy()), StandardCharsets.UTF_8)));
            }
        }
        return keys;
    }

    static List<Long> offsets(TargetModel target) {
        return target.topics.stream()
                .flatMap(topic -> topic.view().offsets().values().stream())
                .toList();
    }
}
