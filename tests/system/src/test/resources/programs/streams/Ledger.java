// SPDX-License-Identifier: Apache-2.0
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueStore;

/**
 * Repartitions "payments" ("ID ACCOUNT AMOUNT") by account, and sums them in a RocksDB store. Each payment yields one record
 * in "ledger", with the account as its key and "ID TOTAL" as its value. Arguments: bootstrap servers, state directory.
 */
public class Ledger {
    public static void main(String[] arguments) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("payments")
                .groupBy((id, payment) -> payment.split(" ")[1])
                .aggregate(
                        () -> "none 0",
                        (account, payment, last) -> book(payment.split(" "), last.split(" ")),
                        // The cache would merge the updates of an account within a transaction.
                        Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("totals")
                                .withCachingDisabled())
                .toStream()
                .to("ledger");
        StreamsConfig config = new StreamsConfig(Map.of(
                "bootstrap.servers", arguments[0],
                "application.id", "bank",
                "processing.guarantee", "exactly_once_v2",
                "state.dir", arguments[1],
                "repartition.purge.interval.ms", 500,
                "consumer.session.timeout.ms", 10_000,
                "default.key.serde", Serdes.StringSerde.class,
                "default.value.serde", Serdes.StringSerde.class));
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        streams.setStateListener((state, previous) -> {
            System.out.println("Streams is " + state);
            if (state == KafkaStreams.State.ERROR) {
                Runtime.getRuntime().halt(1);
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }

    private static String book(String[] payment, String[] last) {
        return payment[0] + " " + (Long.parseLong(last[1]) + Long.parseLong(payment[2]));
    }
}
