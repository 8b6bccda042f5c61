// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import com.google.gson.JsonParser;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Writes the state of feature level 12: a primary site, retractions, an offset gap and a backup of them. */
final class SampleRetractions {
    static final String RETRACTED = "orders";
    static final String RESTORED = "store-changelog";
    static final String BACKUP = "backup run --take-over --repo DIR/repository";

    private static final List<String> TOPICS = List.of(RETRACTED, RESTORED);

    private SampleRetractions() {}

    static void create(StretchedCluster cluster) {
        cluster.run("config set primary.rack=east");
        TOPICS.forEach(topic -> cluster.run("topic create " + topic + " --partitions 1 --config retention.ms=-1"));
        TOPICS.forEach(topic -> append(cluster.config(), topic, "first"));
        cluster.run("group reset billing --topic " + RETRACTED + " --to 7 --yes");
        cluster.run(BACKUP);
        append(cluster.config(), RESTORED, "dropped");
        cluster.run("backup restore --repo DIR/repository --replace --yes --topic " + RESTORED);
        TOPICS.forEach(topic -> append(cluster.config(), topic, "second"));
        String retract = "topic retract " + RETRACTED + " --partition 0 --reason wrong --yes --offsets ";
        cluster.run(retract + "2-4");
        // Enough entries for a snapshot, so that it has one retraction and the log after it has the other.
        for (int i = 1; i <= 100; i++) {
            cluster.run("quota set --user alice --produce " + i + "MB/s");
        }
        cluster.run(retract + "9-12");
        cluster.run(BACKUP);
    }

    /** Appends ten records, and returns the offset of the last. */
    static long append(ClientConfig config, String topic, String label) {
        try (Producer producer = Producer.create(config)) {
            long last = -1;
            for (int i = 0; i < 10; i++) {
                byte[] value = (label + i).getBytes(StandardCharsets.UTF_8);
                last = producer.send(ProducerRecord.of(topic, null, value))
                        .join()
                        .offset();
            }
            return last;
        }
    }

    /** The records that a consumer gets. */
    static List<String> visible(ClientConfig config) {
        return TOPICS.stream()
                .flatMap(topic -> SampleData.records(config, new TopicPartition(topic, 0)).stream()
                        .map(record -> topic + " " + record.offset() + " " + record.timestampMs() + " "
                                + new String(record.value(), StandardCharsets.UTF_8)))
                .toList();
    }

    /** The retractions, the voters' directories, the racks, the primary site and the group's offset. */
    static List<String> metadata(UnaryOperator<String> run) {
        return Stream.of(
                        values(run, "topic retractions", ".*"),
                        values(run, "quorum describe", ".*voters.*(?i:id) = .*"),
                        values(run, "broker list", ".*\\.rack = .*"),
                        values(run, "topic describe " + RETRACTED, ".*\\.replicas\\[.*"),
                        values(run, "group describe billing", ".*(?i:committed).*"),
                        run.apply("config describe")
                                .lines()
                                .filter(line -> line.startsWith("primary.rack"))
                                .map(line -> "primary.rack " + line.split(" +", -1)[1]))
                .flatMap(lines -> lines)
                .toList();
    }

    private static Stream<String> values(UnaryOperator<String> run, String command, String pattern) {
        return Outputs.values(JsonParser.parseString(run.apply(command + " -o json")))
                .filter(value -> value.matches(pattern))
                .map(value -> command + " " + value);
    }
}
