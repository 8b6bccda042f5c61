// SPDX-License-Identifier: Apache-2.0
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Prints each value of the topics "with-gap" and "without-gap" after "read ", from its last checkpoint. */
public class Resume {
    public static void main(String[] arguments) throws Exception {
        Path checkpoints = Files.createDirectories(Path.of("checkpoints").toAbsolutePath());
        Configuration settings = new Configuration();
        settings.setString("rest.bind-address", "127.0.0.1");
        settings.setString("jobmanager.bind-host", "127.0.0.1");
        settings.setString("execution.checkpointing.dir", checkpoints.toUri().toString());
        settings.setString("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
        try (Stream<Path> files = Files.walk(checkpoints)) {
            files.filter(file -> file.endsWith("_metadata"))
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .ifPresent(last -> settings.setString("execution.state-recovery.path", last.toUri().toString()));
        }
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(1, settings);
        flink.enableCheckpointing(1_000);

        KafkaSource<String> source = KafkaSource.<String>builder()
                .setBootstrapServers(arguments[0])
                .setTopics("with-gap", "without-gap")
                .setGroupId("resume")
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        flink.fromSource(source, WatermarkStrategy.noWatermarks(), "in")
                .map(value -> "read " + value)
                .print();
        flink.execute("resume");
    }
}
