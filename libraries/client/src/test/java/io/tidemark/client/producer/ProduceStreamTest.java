// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.client.fake.FakeLog;
import io.tidemark.client.fake.ProduceFault;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProduceStreamTest {
    private static final int PARTITIONS = 20;
    private static final int ROUNDS = 4;

    private final FakeCluster cluster = new FakeCluster(1);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    /** Each flush makes one batch of every partition ready at once. */
    private void writeInRounds(int valueBytes) {
        cluster.createTopic("orders", PARTITIONS);
        try (Producer producer = Producer.create(cluster.config()
                .with("linger.ms", "20000")
                .with("batch.size", "1000000")
                .with("retry.backoff.ms", "5"))) {
            for (int round = 0; round < ROUNDS; round++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    byte[] value = value(partition, round, valueBytes).getBytes(StandardCharsets.UTF_8);
                    var unused = producer.send(new ProducerRecord(
                            "orders", OptionalInt.of(partition), OptionalLong.empty(), null, value, List.of()));
                }
                producer.flush();
            }
        }
        IntStream.range(0, PARTITIONS).forEach(partition -> assertThat(
                        cluster.withLog(new TopicPartition("orders", partition), FakeLog::values))
                .isEqualTo(IntStream.range(0, ROUNDS)
                        .mapToObj(round -> value(partition, round, valueBytes))
                        .toList()));
    }

    private static String value(int partition, int round, int bytes) {
        return partition + "-" + round + " ".repeat(bytes);
    }

    @Test
    void batchesThatAreReadyTogetherShareMessagesUpToTheBrokersLimit() {
        writeInRounds(10);

        assertThat(cluster.mostWritesInAMessage()).isEqualTo(8);
    }

    @Test
    void aSharedMessageHasAtMostOneMebibyte() {
        writeInRounds(300_000);

        assertThat(cluster.mostWritesInAMessage()).isBetween(2, 3);
    }

    @Test
    void anOldBrokerGetsOneBatchInEachMessage() {
        cluster.actAsOldRelease();

        writeInRounds(10);

        assertThat(cluster.produceRequests()).isEqualTo(PARTITIONS * ROUNDS);
    }

    @ParameterizedTest
    @EnumSource(names = {"APPEND_AND_BREAK", "BREAK", "OVERLOADED", "ANSWER_LATE", "APPEND_AND_TIME_OUT"})
    void aFaultInTheMiddleOfAMessageNeitherLosesNorRepeatsABatch(ProduceFault fault) {
        cluster.onProduce((partition, n) -> partition.partition() % 7 == 3 && n == 2 ? fault : ProduceFault.NONE);

        writeInRounds(10);

        assertThat(cluster.mostWritesInAMessage()).isGreaterThan(1);
    }
}
