// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Polling;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A share group that sets nothing neither skips nor drops a job, and its dead letters reveal none. */
@Tag("ci")
@Timeout(60)
class DefaultQueueTest {
    private static final int DELIVERIES = 5;

    @TempDir
    static Path directory = Path.of("");

    private static SecuredSite site;

    @BeforeAll
    static void start() throws IOException {
        site = new SecuredSite(directory, 1);
    }

    @AfterAll
    static void stop() {
        site.close();
    }

    @Test
    void aNewGroupGetsTheWaitingJobsAndNoAbortedOne() {
        site.admin("topic create waiting");
        try (TransactionalProducer producer =
                TransactionalProducer.create(site.cluster.clientConfig().with("transactional.id", "t"))) {
            producer.begin();
            producer.send(ProducerRecord.of("waiting", null, "aborted".getBytes(UTF_8)))
                    .join();
            producer.abort();
        }
        site.admin("produce waiting -f DIR/lines");

        assertThat(site.admin("consume waiting --share new --max 2")).isEqualTo("a\nb\n");
    }

    @Test
    void anExhaustedJobIsKeptForTheReadersOfItsTopic() throws IOException {
        site.admin("topic create jobs");
        Files.writeString(
                directory.resolve("job"),
                "{\"key\":\"k\",\"value\":\"resize\",\"headers\":[{\"key\":\"trace\",\"value\":\"t1\"}]}\n");
        site.admin("produce jobs --input json -f DIR/job");
        site.addUser("reader", "--operation read --topic *");
        site.addUser("stranger", "--operation all --topic *", "--deny --operation all --topic jobs");
        site.run("stranger", 1, "topic create jobs.share-dlq");

        answer("jobs", Acknowledgement.RELEASE, DELIVERIES);

        site.await("consume jobs.share-dlq", "resize\n"::equals);
        assertThat(site.run("reader", 0, "consume jobs.share-dlq -o json"))
                .contains("\"k\"", "resize", "trace", "__dlq.errors.offset");
        assertThat(site.run("stranger", 1, "consume jobs.share-dlq")).doesNotContain("resize");
    }

    @Test
    void aJobWaitsUntilItsLetterCanBeWrittenEvenWithoutAWorker() {
        site.admin("topic create held");
        site.admin("topic create held.share-dlq --config cleanup.policy=compact");
        write("held", "job");

        answer("held", Acknowledgement.REJECT, 1);

        Polling.await().untilAsserted(() -> assertThat(site.admin("group describe held"))
                .contains("held.share-dlq\" is compacted"));
        site.cluster.stop(1);
        site.cluster.start(1);
        site.await("topic alter held.share-dlq --set cleanup.policy=delete", text -> !text.isEmpty());
        site.await("consume held.share-dlq", "job\n"::equals);
    }

    @Test
    void aJobOfTheLargestSizeThatItsTopicTakesIsKeptWithItsValue() {
        String job = "x".repeat(1_048_450);
        site.admin("topic create large");
        try (Producer producer = Producer.create(site.cluster.clientConfig().with("max.request.size", "2000000"))) {
            producer.send(ProducerRecord.of("large", null, job.getBytes(UTF_8))).join();
        }

        answer("large", Acknowledgement.REJECT, 1);

        site.await("consume large.share-dlq", text -> text.length() == job.length() + 1);
    }

    @Test
    void aJobThatIsTooLargeForItsLetterWaits() {
        site.admin("topic create wide");
        site.admin("topic create wide.share-dlq --config max.message.bytes=1024");
        write("wide", "x".repeat(2_000));

        answer("wide", Acknowledgement.REJECT, 1);

        Polling.await().untilAsserted(() -> assertThat(site.admin("group describe wide"))
                .contains("refuses the letter of offset 0"));
    }

    @Test
    void anEmptyTopicNameDropsTheJobAsKafkaDoes() {
        site.admin("topic create lossy");
        site.admin("group alter lossy --set errors.deadletterqueue.topic.name=");
        write("lossy", "job");

        answer("lossy", Acknowledgement.RELEASE, DELIVERIES);

        assertThat(site.admin("group describe lossy")).containsPattern("lossy-0 +1 +1 +0");
        assertThat(site.admin("topic list")).doesNotContain("lossy.share-dlq");
    }

    @Test
    void aBackupRestoresTheLettersAndTheGroupContinuesToWriteThem() {
        site.admin("topic create saved");
        write("saved", "first");
        answer("saved", Acknowledgement.REJECT, 1);
        site.await("consume saved.share-dlq", "first\n"::equals);
        site.await("group describe saved", text -> text.matches("(?s).*saved-0 +1 +1 +0.*"));
        site.admin("backup run --repo DIR/repo --topic saved.*");
        site.admin("topic delete saved");
        site.admin("topic delete saved.share-dlq");

        site.admin("backup restore --yes --repo DIR/repo");
        write("saved", "second");
        answer("saved", Acknowledgement.REJECT, 1);

        site.await("consume saved.share-dlq", "first\nsecond\n"::equals);
    }

    private static void write(String topic, String value) {
        try (Producer producer = Producer.create(site.cluster.clientConfig())) {
            producer.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8))).join();
        }
    }

    /** Acknowledges so many deliveries, in the group of the topic's name. */
    private static void answer(String topic, Acknowledgement answer, int deliveries) {
        try (ShareConsumer worker =
                ShareConsumer.create(site.cluster.clientConfig().with("group.id", topic))) {
            worker.subscribe(List.of(topic));
            for (int answered = 0; answered < deliveries; worker.commitSync()) {
                for (ShareRecord job : worker.poll(Duration.ofMillis(200))) {
                    worker.acknowledge(job, answer);
                    answered++;
                }
            }
        }
    }
}
