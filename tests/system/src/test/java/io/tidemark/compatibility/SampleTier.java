// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import java.util.List;
import java.util.stream.Stream;

/** Writes a tiered topic whose committed and aborted transactions are only in the store, and lists what a node serves of it. */
final class SampleTier {
    static final String TOPIC = "tiered";

    private SampleTier() {}

    static void create(SingleNode node) {
        node.run("topic create " + TOPIC + " --partitions 1 --replication-factor 1 --config retention.ms=-1"
                + " --config remote.storage.enable=true --config local.retention.ms=100");
        try (var producer = TransactionalProducer.create(node.config().with("transactional.id", "tiering"))) {
            for (int round = 0; round < 4; round++) {
                producer.begin();
                for (int i = 0; i < 3; i++) {
                    producer.send(ProducerRecord.of(TOPIC, null, (round + "." + i).getBytes(UTF_8)))
                            .join();
                }
                if (round == 2) {
                    producer.abort();
                } else {
                    producer.commit();
                }
                awaitOnlyInStore(node);
            }
        }
    }

    static void awaitOnlyInStore(SingleNode node) {
        try (Admin admin = Admin.create(node.config())) {
            ProcessCluster.await(
                    "only the store has the records",
                    SingleNode.LIMIT,
                    () ->
                            admin
                                    .describeReplicas(admin.describeCluster().getBrokers(0), List.of(TOPIC))
                                    .getReplicasList()
                                    .stream()
                                    .anyMatch(replica ->
                                            replica.getTier().getLocalStartOffset() == replica.getHighWatermark()));
        }
    }

    /** The records at both isolation levels. */
    static List<String> records(SingleNode node) {
        return Stream.of("read_committed", "read_uncommitted")
                .flatMap(isolation -> records(node, TOPIC, isolation).stream())
                .toList();
    }

    static List<String> committed(SingleNode node, String topic) {
        return records(node, topic, "read_committed");
    }

    private static List<String> records(SingleNode node, String topic, String isolation) {
        return SampleData.records(node.config().with("isolation.level", isolation), new TopicPartition(topic, 0))
                .stream()
                .map(record -> isolation + " " + record.offset() + " " + new String(record.value(), UTF_8))
                .toList();
    }
}
