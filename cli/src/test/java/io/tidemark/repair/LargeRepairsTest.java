// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.wire.RetractedOffsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class LargeRepairsTest {
    private static final int BAD_RECORDS = 600_000;

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String run(String line) {
        CommandRun run = CommandRun.of(
                new NetworkClients(), (line + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
        assertThat(run.exitCode()).as("%s%n%s%s", line, run.out(), run.err()).isZero();
        return run.out();
    }

    private static JsonObject json(String line) {
        return JsonParser.parseString(run(line + " -o json")).getAsJsonObject();
    }

    private static void send(Producer producer, String topic, int partition, String key, byte[] value) {
        var unused = producer.send(new ProducerRecord(
                topic, OptionalInt.of(partition), OptionalLong.empty(), FakeLog.bytes(key), value, List.of()));
    }

    @Test
    void anInterruptedRetractionListsWhatItHidesAndARepetitionCompletesIt() {
        run("topic create large --partitions 1");
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            for (int i = 0; i < 2 * BAD_RECORDS; i++) {
                send(producer, "large", 0, i % 2 == 0 ? "bad" : "good", new byte[0]);
            }
        }
        String retract = "topic retract large --key bad --reason x --yes";
        String id = json(retract).get("id").getAsString();
        try (RetractionClient client = new RetractionClient(cluster.clientConfig())) {
            List<Retraction> rows = client.list(List.of());
            assertThat(rows).hasSizeGreaterThan(1);
            // This is what a command leaves if it is killed before its last change.
            client.change(RetractionChange.RETRACTION_CHANGE_FORGET, Changes.keys(rows.subList(1, rows.size())));
            long hidden = new RetractedOffsets.Index(rows.subList(0, 1))
                    .of(rows.get(0).getTopicId(), 0)
                    .count(0, Long.MAX_VALUE);
            assertThat(listedRecords()).isEqualTo(hidden).isLessThan(BAD_RECORDS);

            assertThat(json(retract).get("id").getAsString()).isEqualTo(id);

            assertThat(listedRecords()).isEqualTo(BAD_RECORDS);
            assertThat(client.list(List.of()).stream().map(Retraction::getSpansList))
                    .isEqualTo(rows.stream().map(Retraction::getSpansList).toList());
        }
    }

    private static long listedRecords() {
        JsonArray listed = json("topic retractions large").getAsJsonArray("retractions");
        assertThat(listed).hasSize(1);
        return listed.get(0).getAsJsonObject().get("records").getAsLong();
    }
}
