// SPDX-License-Identifier: Apache-2.0
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;

/**
 * Counts the records of "in" by key. Record n has the key n modulo 3, so the counts yield the numbers again only if the state
 * has seen each record once.
 */
public class Recount {
    public static void main(String[] arguments) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .peek((key, value) -> LockSupport.parkNanos(2_000_000))
                .groupByKey()
                .count()
                .toStream()
                .mapValues((key, count) -> String.valueOf((count - 1) * 3 + Integer.parseInt(key)))
                .to("out");
        StreamsConfig config = new StreamsConfig(Map.of(
                "bootstrap.servers", arguments[0],
                "application.id", "copy",
                "processing.guarantee", "exactly_once_v2",
                "state.dir", "state",
                "statestore.cache.max.bytes", 0,
                "consumer.session.timeout.ms", 10_000,
                "default.key.serde", Serdes.StringSerde.class,
                "default.value.serde", Serdes.StringSerde.class));
        new KafkaStreams(builder.build(), config).start();
    }
}
