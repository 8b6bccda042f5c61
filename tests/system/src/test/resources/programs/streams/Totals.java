// SPDX-License-Identifier: Apache-2.0
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;

/** Adds up the values of "in" by key. The second argument is the application's id. */
public class Totals {
    public static void main(String[] arguments) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupByKey()
                .reduce((total, value) -> String.valueOf(Long.parseLong(total) + Long.parseLong(value)))
                .toStream()
                .to("out");
        StreamsConfig config = new StreamsConfig(Map.of(
                "bootstrap.servers", arguments[0],
                "application.id", arguments[1],
                "processing.guarantee", "exactly_once_v2",
                "state.dir", "state",
                "default.key.serde", Serdes.StringSerde.class,
                "default.value.serde", Serdes.StringSerde.class));
        new KafkaStreams(builder.build(), config).start();
    }
}
