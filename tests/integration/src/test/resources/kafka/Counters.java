// SPDX-License-Identifier: Apache-2.0
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.StandbyUpdateListener;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.RocksDBConfigSetter;
import org.rocksdb.Options;

/**
 * Runs Streams instances that count the keys 0 to 29 of "events" in RocksDB, until standard input ends. Arguments: the bootstrap
 * servers, then each instance as APPLICATION/NUMBER. The words "transactional" and "standby" in an application's name enable those
 * features. A line of input restarts the instance that it names, without its state. StreamsHost reads the output.
 */
public class Counters {
    public static void main(String[] arguments) throws Exception {
        Map<String, KafkaStreams> instances = new ConcurrentSkipListMap<>();
        for (int i = 1; i < arguments.length; i++) {
            instances.put(arguments[i], start(arguments[0], arguments[i]));
        }
        Thread reporter = new Thread(() -> report(instances));
        reporter.start();
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(name -> {
            instances.get(name).close();
            instances.get(name).cleanUp();
            instances.put(name, start(arguments[0], name));
        });
        reporter.interrupt();
        reporter.join();
        instances.values().forEach(KafkaStreams::close);
    }

    private static KafkaStreams start(String bootstrap, String name) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("events")
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(String::valueOf)
                .to("totals");
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", bootstrap);
        config.put("application.id", name.split("/")[0]);
        config.put("client.id", name.replace('/', '_'));
        config.put("state.dir", "state/" + name);
        config.put("processing.guarantee", "exactly_once_v2");
        config.put("enable.transactional.statestores", name.contains("transactional"));
        config.put("num.standby.replicas", name.contains("standby") ? 1 : 0);
        config.put("rocksdb.config.setter", EagerFlush.class);
        config.put("statestore.cache.max.bytes", 0);
        config.put("poll.ms", 250);
        config.put("consumer.session.timeout.ms", 15_000);
        config.put("producer.transaction.timeout.ms", 60_000);
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        KafkaStreams streams = new KafkaStreams(builder.build(), new StreamsConfig(config));
        streams.setGlobalStateRestoreListener(new Starts(name));
        streams.setStandbyUpdateListener(new Starts(name));
        streams.start();
        return streams;
    }

    private static void report(Map<String, KafkaStreams> instances) {
        Map<String, String> printed = new HashMap<>();
        try {
            while (true) {
                instances.forEach((name, streams) -> {
                    String counts = counts(streams);
                    if (!counts.equals(printed.put(name, counts))) {
                        System.out.println("store " + name + " " + counts);
                    }
                });
                Thread.sleep(250);
            }
        } catch (InterruptedException stopping) {
            // The stores close next.
        }
    }

    /** Of active and standby tasks. High keys are read first: they are written last, so the others are then final. */
    private static String counts(KafkaStreams streams) {
        try {
            var store = streams.store(
                    StoreQueryParameters.fromNameAndType("counts", QueryableStoreTypes.<String, Long>keyValueStore())
                            .enableStaleStores());
            Map<Integer, Long> counts = new TreeMap<>();
            for (int key = 29; key >= 0; key--) {
                Long count = store.get(String.valueOf(key));
                if (count != null) {
                    counts.put(key, count);
                }
            }
            return counts.toString();
        } catch (InvalidStateStoreException | IllegalStateException unavailable) {
            return streams.state().toString();
        }
    }

    /** Flushes at every write, so that a killed instance leaves recent state on disk, as a busy one would. */
    public static class EagerFlush implements RocksDBConfigSetter {
        @Override
        public void setConfig(String store, Options options, Map<String, Object> configs) {
            options.setDbWriteBufferSize(1);
        }

        @Override
        public void close(String store, Options options) {}
    }

    /** Prints where a store begins to read its changelog. */
    private record Starts(String name) implements StateRestoreListener, StandbyUpdateListener {
        @Override
        public void onUpdateStart(TopicPartition changelog, String store, long offset) {
            System.out.println("start " + name + " " + changelog.partition() + " " + offset);
        }

        @Override
        public void onRestoreStart(TopicPartition changelog, String store, long offset, long end) {
            onUpdateStart(changelog, store, offset);
        }

        @Override
        public void onBatchRestored(TopicPartition changelog, String store, long offset, long count) {}

        @Override
        public void onRestoreEnd(TopicPartition changelog, String store, long count) {}

        @Override
        public void onBatchLoaded(TopicPartition changelog, String store, TaskId task, long offset, long count, long end) {}

        @Override
        public void onUpdateSuspended(TopicPartition changelog, String store, long offset, long end, SuspendReason reason) {}
    }
}
