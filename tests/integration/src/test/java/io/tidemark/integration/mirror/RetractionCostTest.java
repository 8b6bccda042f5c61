// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.integration.Polling;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Prints how soon a retraction takes effect, and what it costs the readers of another topic. It asserts the records, but no time. */
@Tag("full")
@Timeout(600)
class RetractionCostTest {
    private static final String NAME = "cost";
    private static final int ROUNDS = 10;
    private static final int BULK_RECORDS = 500_000;

    @Test
    void aRetractionReachesTheConsumersOfBothSites() {
        try (LinkSite east = new LinkSite(3);
                LinkSite west = new LinkSite(3);
                RetractionClient client = new RetractionClient(east.cluster.clientConfig());
                Consumer near = Consumer.create(east.cluster.clientConfig());
                Consumer far = Consumer.create(west.cluster.clientConfig())) {
            String[] values =
                    IntStream.rangeClosed(0, ROUNDS).mapToObj(String::valueOf).toArray(String[]::new);
            east.create(NAME, values);
            west.mirrors.create(east.spec(NAME).build());
            west.awaitRecords(NAME, values);
            List<Long> nearMs = new ArrayList<>();
            List<Long> farMs = new ArrayList<>();
            for (int offset = 0; offset < ROUNDS; offset++) {
                long next = offset + 1L;
                long startNs = System.nanoTime();
                client.change(RetractionChange.RETRACTION_CHANGE_RETRACT, List.of(row(east, offset, 1)));
                nearMs.add(millisSince(startNs));
                assertThat(firstOffset(near)).isEqualTo(next);
                Polling.await()
                        .pollInSameThread()
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> firstOffset(far) == next);
                farMs.add(millisSince(startNs));
            }
            System.out.printf(
                    Locale.ROOT, "retraction in effect after %s ms; on the standby after %s ms%n", nearMs, farMs);
        }
    }

    @Test
    void anotherTopicIsReadWholeBesideTenThousandSpans() {
        try (LinkSite site = new LinkSite(1);
                RetractionClient client = new RetractionClient(site.cluster.clientConfig())) {
            site.create(NAME, "0");
            site.admin.createTopic("bulk", 1, 1, Map.of());
            try (Producer producer = Producer.create(site.cluster.clientConfig())) {
                for (int i = 0; i < BULK_RECORDS; i++) {
                    var unused = producer.send(ProducerRecord.of("bulk", null, new byte[200]));
                }
            }
            List<Retraction> rows = List.of(row(site, 0, 10_000));
            List<Long> withMs = new ArrayList<>();
            List<Long> withoutMs = new ArrayList<>();
            readBulk(site);
            for (int round = 0; round < ROUNDS; round++) {
                client.change(RetractionChange.RETRACTION_CHANGE_RETRACT, rows);
                withMs.add(readBulk(site));
                client.change(RetractionChange.RETRACTION_CHANGE_FORGET, rows);
                withoutMs.add(readBulk(site));
            }
            System.out.printf(
                    Locale.ROOT,
                    "retraction elsewhere: a read takes %s ms with it, %s ms without%n",
                    withMs,
                    withoutMs);
        }
    }

    private static Retraction row(LinkSite site, int firstOffset, int spans) {
        Retraction.Builder row = Retraction.newBuilder()
                .setId("r" + firstOffset)
                .setTopicId(site.topic(NAME).getTopicId());
        for (int offset = firstOffset; offset < firstOffset + spans; offset++) {
            row.addSpans(RetractedSpan.newBuilder()
                    .setStartOffset(offset)
                    .setEndOffset(offset + 1L)
                    .setArrivedUntilMs(System.currentTimeMillis()));
        }
        return row.build();
    }

    private static long firstOffset(Consumer consumer) {
        TopicPartition partition = new TopicPartition(NAME, 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        List<ConsumerRecord> records;
        do {
            records = consumer.poll(Duration.ofSeconds(1));
        } while (records.isEmpty());
        consumer.assign(List.of());
        return records.get(0).offset();
    }

    private static long readBulk(LinkSite site) {
        TopicPartition partition = new TopicPartition("bulk", 0);
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long startNs = System.nanoTime();
            int count = 0;
            while (consumer.position(partition) < BULK_RECORDS) {
                count += consumer.poll(Duration.ofSeconds(1)).size();
            }
            assertThat(count).isEqualTo(BULK_RECORDS);
            return millisSince(startNs);
        }
    }

    private static long millisSince(long startNs) {
        return Duration.ofNanos(System.nanoTime() - startNs).toMillis();
    }
}
