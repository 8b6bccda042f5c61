// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Outcome;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SerializationTest {
    @Test
    void builtInEncodingsMatchKafka() throws IOException {
        assertSameEncoding(Serde.STRING, Serdes.String().serializer()::serialize, "Zürich 東京");
        assertSameEncoding(Serde.INTEGER, Serdes.Integer().serializer()::serialize, -2);
        assertSameEncoding(Serde.LONG, Serdes.Long().serializer()::serialize, Long.MIN_VALUE + 1);
        assertSameEncoding(Serde.DOUBLE, Serdes.Double().serializer()::serialize, Math.PI);
        assertSameEncoding(Serde.BYTES, Serdes.ByteArray().serializer()::serialize, new byte[0]);
    }

    private static <T> void assertSameEncoding(Serde<T> serde, Serializer<T> kafka, T value) throws IOException {
        byte[] expected = kafka.serialize("t", value);
        assertThat(serde.serialize("t", value)).isEqualTo(expected);
        assertThat(serde.deserialize("t", expected)).isEqualTo(value);
    }

    @Test
    void malformedBytesAreRejected() {
        assertThatThrownBy(() -> Serde.INTEGER.deserialize("t", new byte[8]))
                .hasMessage("expected 4 bytes but found 8");
        assertThatThrownBy(() -> Serde.STRING.deserialize("t", new byte[] {-1})).isInstanceOf(IOException.class);
    }

    @Test
    void aMalformedRecordIsReportedAndNoOtherIsSkipped() {
        try (FakeCluster cluster = new FakeCluster(1);
                Producer producer = Producer.create(cluster.config());
                Consumer consumer = Consumer.create(cluster.config().with("auto.offset.reset", "earliest"))) {
            cluster.createTopic("a", 1);
            cluster.createTopic("b", 1);
            var writer = new TypedProducer<>(producer, Serde.STRING, Serde.LONG);
            for (String topic : List.of("a", "b")) {
                writer.send(topic, null, 1L).join();
                producer.send(ProducerRecord.of(topic, null, new byte[3])).join();
                writer.send(topic, "deleted", null).join();
            }
            consumer.assign(List.of(new TopicPartition("a", 0), new TopicPartition("b", 0)));
            var reader = new TypedConsumer<>(consumer, Serde.STRING, Serde.LONG);

            List<String> seen = new ArrayList<>();
            while (seen.size() < 6) {
                try {
                    reader.poll(Duration.ofSeconds(1))
                            .forEach(record ->
                                    seen.add(record.raw().topic() + " " + record.key() + "=" + record.value()));
                } catch (DeserializationException e) {
                    assertThat(e).hasMessageContaining("value at offset 1 of " + e.partition());
                    assertThat(consumer.position(e.partition())).isEqualTo(1);
                    seen.add(e.record().topic() + " malformed");
                    consumer.seek(e.partition(), 2);
                }
            }

            assertThat(seen)
                    .containsSubsequence("a null=1", "a malformed", "a deleted=null")
                    .containsSubsequence("b null=1", "b malformed", "b deleted=null");
        }
    }

    @Test
    void aFailingSerializerWritesNothing() {
        try (FakeCluster cluster = new FakeCluster(1);
                Producer producer = Producer.create(cluster.config())) {
            IOException cause = new IOException("no schema");
            var writer = new TypedProducer<String, String>(producer, Serde.STRING, (topic, value) -> {
                throw cause;
            });

            assertThatThrownBy(writer.send("a", "k", "v")::join)
                    .cause()
                    .hasCause(cause)
                    .hasFieldOrPropertyWithValue("outcome", Outcome.NOT_WRITTEN);
            assertThat(cluster.produceRequests()).isZero();
        }
    }
}
