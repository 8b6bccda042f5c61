// SPDX-License-Identifier: Apache-2.0
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/** Counts words until its input closes. Arguments: bootstrap servers, state directory. */
public final class WordCount {
    public static void main(String[] args) throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("words")
                .flatMapValues(line -> List.of(line.split(" ")))
                .groupBy((key, word) -> word)
                // A versioned store sets min.compaction.lag.ms on its changelog.
                .count(Materialized.as(Stores.persistentVersionedKeyValueStore("counts", Duration.ofHours(1))))
                .toStream()
                .mapValues(count -> count.toString())
                .to("counts");
        StreamsConfig config = new StreamsConfig(Map.of(
                "bootstrap.servers", args[0],
                "state.dir", args[1],
                "application.id", "word-count",
                "commit.interval.ms", 100,
                "consumer.session.timeout.ms", 10_000,
                "default.key.serde", Serdes.StringSerde.class,
                "default.value.serde", Serdes.StringSerde.class));
        try (KafkaStreams streams = new KafkaStreams(builder.build(), config)) {
            streams.start();
            System.in.read();
        }
    }
}
