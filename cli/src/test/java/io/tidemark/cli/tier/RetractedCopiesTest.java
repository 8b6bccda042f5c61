// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_FORGET;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_REINSTATE;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_RETRACT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.client.transfer.BatchReader;
import io.tidemark.client.transfer.ReadLimits;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierFormat;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TierRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
@Timeout(180)
class RetractedCopiesTest {
    private final Path store;
    private final String repo;
    private final Site east;
    private final Site west;

    RetractedCopiesTest(@TempDir Path directory) {
        store = directory.resolve("store");
        repo = " --repo " + directory.resolve("backup");
        east = new Site(store);
        west = new Site(store);
    }

    @AfterEach
    void stop() {
        west.close();
        east.close();
    }

    @Test
    void aRestoreHidesWhatItsOriginalHidesAndSoDoesARestoreOfThat() {
        east.run(0, "topic create orders --partitions 1");
        east.write("orders", "good", 1);
        try (TransactionalProducer producer =
                TransactionalProducer.create(east.cluster.clientConfig().with("transactional.id", "bad"))) {
            producer.begin();
            producer.send(Site.record("orders", 0, "bad")).join();
            producer.commit();
        }
        Site.eventually(() -> assertThat(east.read("orders")).hasSize(2));
        east.write("orders", "kept", 1);
        long insideMs = System.currentTimeMillis();
        Site.eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(insideMs));
        east.write("orders", "late", 2);
        long boundMs = System.currentTimeMillis();
        Retraction ofTransaction = retract("transaction", span(0, 6, boundMs).setProducerId(producerAt(1)));
        retract("late", span(4, 5, boundMs));
        retract("before-its-arrival", span(3, 4, boundMs - 600_000));
        east.run(0, "backup run" + repo);

        assertThat(west.run(0, "backup restore --yes --to-time " + Instant.ofEpochMilli(insideMs) + repo))
                .contains("Retraction transaction", "Retraction before-its-arrival")
                .doesNotContain("Retraction late");
        west.write("orders", "new", 1);
        assertThat(keys(west, "orders")).containsExactly("good0", "kept0", "new0");
        west.run(0, "backup run" + repo + "-west");
        west.run(0, "backup restore --yes --rename orders=again" + repo + "-west");
        assertThat(keys(west, "again")).containsExactly("good0", "kept0", "new0");

        change(RETRACTION_CHANGE_REINSTATE, ofTransaction);
        east.run(0, "backup restore --yes --replace" + repo);
        assertThat(keys(east, "orders")).containsExactly("good0", "bad", "kept0", "late1");
    }

    @Test
    void aMountAndATakeoverHideWhatTheirSourceHides() throws IOException {
        east.run(0, "topic create orders --partitions 1" + Site.TIERED);
        east.write("orders", "a", 40);
        east.run(0, "topic alter orders --set segment.ms=100");
        east.awaitRemote("orders", 0, 20);
        Path head = Objects.requireNonNull(east.objects(store, "orders").get(0).getParent())
                .resolve("head");
        Site.eventually(() -> assertThat(read(head).getContent().getEndOffset()).isEqualTo(40));
        east.run(0, "backup run" + repo);
        west.run(0, "tier mount orders --as early");

        Retraction undone = retract("undone", span(0, 10, System.currentTimeMillis()));
        Site.eventually(() -> assertThat(west.read("early")).hasSize(30));
        assertThat(Files.readAllBytes(head)[3]).as("format version").isEqualTo((byte) 2);
        change(RETRACTION_CHANGE_REINSTATE, undone);
        Site.eventually(() -> assertThat(west.read("early")).hasSize(40));
        assertThat(Files.readAllBytes(head)[3]).as("format version").isEqualTo((byte) 1);

        Retraction lost = retract("lost", span(5, 10, System.currentTimeMillis()));
        Site.eventually(() -> assertThat(read(head).getRetractionsCount()).isEqualTo(2));
        change(RETRACTION_CHANGE_FORGET, lost);
        retract("last", span(38, 40, System.currentTimeMillis()));
        Site.eventually(() -> assertThat(read(head).getRetractionsCount()).isEqualTo(3));
        east.cluster.stop(1);

        west.run(0, "tier mount orders --as late");
        assertThat(west.read("late")).hasSize(33);
        assertThat(west.run(0, "backup restore --yes --from-tier --old-cluster-stopped" + repo))
                .contains("taken over from the tier", "Retraction lost");
        assertThat(west.read("orders")).isEqualTo(west.read("late"));
    }

    private static RetractedSpan.Builder span(long startOffset, long endOffset, long boundMs) {
        return RetractedSpan.newBuilder()
                .setStartOffset(startOffset)
                .setEndOffset(endOffset)
                .setArrivedUntilMs(boundMs);
    }

    private Retraction retract(String id, RetractedSpan.Builder span) {
        Retraction row = Retraction.newBuilder()
                .setId(id)
                .setTopicId(topicId())
                .addSpans(span)
                .build();
        change(RETRACTION_CHANGE_RETRACT, row);
        return row;
    }

    private void change(RetractionChange change, Retraction row) {
        try (RetractionClient client = new RetractionClient(east.cluster.clientConfig())) {
            client.change(change, List.of(row));
        }
    }

    private ByteString topicId() {
        try (Admin admin = Admin.create(east.cluster.clientConfig())) {
            return admin.describeTopics(List.of("orders")).get(0).getTopicId();
        }
    }

    private long producerAt(long offset) {
        try (TransferClient transfer = TransferClient.create(east.cluster.clientConfig())) {
            BatchReader reader = transfer.reader(new ReadLimits(1, 1 << 20, 1 << 20));
            reader.seek(new ReadPosition(new TransferPartition("orders", topicId(), 0, ""), offset));
            while (true) {
                for (ReadResult result : reader.poll(Duration.ofSeconds(1))) {
                    if (!result.batches().isEmpty()) {
                        return RecordBatch.producerId(result.batches().split().get(0));
                    }
                }
            }
        }
    }

    private static List<String> keys(Site site, String topic) {
        return site.read(topic).stream().map(line -> line.split(" ", -1)[1]).toList();
    }

    private static TierRoot read(Path file) throws IOException, TierException {
        return TierFormat.root(file.toString(), Files.readAllBytes(file));
    }
}
