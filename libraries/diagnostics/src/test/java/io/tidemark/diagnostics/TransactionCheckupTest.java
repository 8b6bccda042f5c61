// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static io.tidemark.wire.ReservedNames.TRANSACTION_TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TransactionInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionCheckupTest {
    @Test
    void oldTransactionsAreOneFindingThatNamesTheOldest() {
        List<TransactionInfo> old = List.of(started("recent", 1_200_000), started("oldest\n", 0));

        assertThat(TransactionCheckup.oldTransactions(old, 1_800_000)
                        .orElseThrow()
                        .message())
                .contains("has 2 old", "that of oldest", "for 30 minutes")
                .doesNotContain("\n");
        assertThat(TransactionCheckup.oldTransactions(List.of(), 0)).isEmpty();
    }

    @Test
    void theStateTopicMustBeAsDurableAsEveryUserTopic() {
        Finding finding = durability(
                        topic(TRANSACTION_TOPIC, 3, 2, "replicated"),
                        topic("equal", 3, 2, "replicated"),
                        topic("flushed", 1, 1, "flushed"),
                        topic("wide", 5, 3, "replicated"))
                .orElseThrow();

        assertThat(finding.message()).startsWith("is less durable than flushed, wide:");
        assertThat(finding.remedy()).endsWith("5 replica(s), min.insync.replicas=3 and durability=flushed");
    }

    @Test
    void internalTopicsAndClustersWithoutTransactionsAreNotCompared() {
        assertThat(durability(
                        topic(TRANSACTION_TOPIC, 3, 2, "replicated"), topic("__consumer_offsets", 3, 2, "flushed")))
                .isEmpty();
        assertThat(durability(topic("orders", 3, 2, "flushed"))).isEmpty();
    }

    private static Optional<Finding> durability(TopicDescription... topics) {
        return TransactionCheckup.durability(List.of(topics), TopicDescription::getConfigsMap);
    }

    private static TopicDescription topic(String name, int replicas, int minIsr, String durability) {
        return TopicDescription.newBuilder()
                .setName(name)
                .putConfigs("durability", durability)
                .addPartitions(PartitionRecord.newBuilder()
                        .addAllReplicas(IntStream.range(0, replicas).boxed().toList())
                        .setMinIsr(minIsr))
                .build();
    }

    private static TransactionInfo started(String id, long startMs) {
        return TransactionInfo.newBuilder()
                .setTransactionalId(id)
                .setStartTimeMs(startMs)
                .build();
    }
}
