// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.RunningApplication.PARTITIONS;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** A {@link RunningApplication} with Kafka's Java client or Tidemark's, at their default settings. */
final class JavaApplications {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private JavaApplications() {}

    static void runKafka(RunningApplication application, Map<String, Object> settings) {
        application.run(() -> {
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                produce(application, producer::flush, number -> {
                    var unused = producer.send(
                            new org.apache.kafka.clients.producer.ProducerRecord<>(
                                    application.topic, number % PARTITIONS, null, "" + number),
                            (written, failure) -> onOutcome(application, number, failure));
                });
            }
        });
        application.readers.forEach(
                reader -> application.run(() -> readKafka(application, reader, new HashMap<>(settings))));
    }

    private static void readKafka(RunningApplication application, String reader, Map<String, Object> settings) {
        settings.put("auto.offset.reset", "earliest");
        settings.put("group.id", application.topic + "-" + reader);
        settings.put("group.protocol", reader.equals("consumer") ? reader : "classic");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            if (reader.equals("assigned")) {
                consumer.assign(IntStream.range(0, PARTITIONS)
                        .mapToObj(number -> new org.apache.kafka.common.TopicPartition(application.topic, number))
                        .toList());
            } else {
                consumer.subscribe(List.of(application.topic));
            }
            while (application.isOpen()) {
                consumer.poll(POLL).forEach(record -> application.report("read " + reader + " " + record.value()));
            }
        }
    }

    static void runTidemark(RunningApplication application, ClientConfig config) {
        application.run(() -> {
            try (Producer producer = Producer.create(config)) {
                produce(application, producer::flush, number -> {
                    byte[] value = String.valueOf(number).getBytes(StandardCharsets.UTF_8);
                    var unused = producer.send(new ProducerRecord(
                                    application.topic,
                                    OptionalInt.of(number % PARTITIONS),
                                    OptionalLong.empty(),
                                    null,
                                    value,
                                    List.of()))
                            .whenComplete((written, failure) -> onOutcome(application, number, failure));
                });
            }
        });
        ClientConfig reading = config.with("auto.offset.reset", "earliest");
        application.readers.forEach(reader -> application.run(() -> {
            try (Consumer consumer = open(application.topic, reader, reading)) {
                while (application.isOpen()) {
                    consumer.poll(POLL)
                            .forEach(record -> application.report("read " + reader + " " + LinkSite.text(record)));
                }
            }
        }));
    }

    private static Consumer open(String topic, String reader, ClientConfig config) {
        if (reader.equals("assigned")) {
            Consumer consumer = Consumer.create(config);
            consumer.assign(partitions(topic));
            return consumer;
        }
        GroupConsumer member = GroupConsumer.create(config.with("group.id", topic + "-" + reader));
        member.subscribe(List.of(topic));
        return member;
    }

    static List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    private static void produce(RunningApplication application, Runnable flush, IntConsumer send) {
        int number = 0;
        while (application.isProducing()) {
            send.accept(number++);
            LockSupport.parkNanos(PACE_NANOS);
        }
        flush.run();
        application.report("sent " + number);
    }

    private static void onOutcome(RunningApplication application, int number, @Nullable Throwable failure) {
        application.report(failure == null ? "acked " + number : "failed " + number + " " + failure);
    }
}
