// SPDX-License-Identifier: Apache-2.0
import java.io.File;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Copies "in" to "out" at least once. The task fails the first time that it sees the second argument as a value. */
public class Copy {
    public static void main(String[] arguments) throws Exception {
        String bootstrap = arguments[0];
        String poison = arguments[1];
        Configuration loopback = new Configuration();
        loopback.setString("rest.bind-address", "127.0.0.1");
        loopback.setString("jobmanager.bind-host", "127.0.0.1");
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(2, loopback);
        flink.enableCheckpointing(1_000);

        KafkaSource<String> source = KafkaSource.<String>builder()
                .setBootstrapServers(bootstrap)
                .setTopics("in")
                .setGroupId("copy")
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        KafkaSink<String> sink = KafkaSink.<String>builder()
                .setBootstrapServers(bootstrap)
                .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
                .setRecordSerializer(KafkaRecordSerializationSchema.builder()
                        .setTopic("out")
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .build();
        flink.fromSource(source, WatermarkStrategy.noWatermarks(), "in")
                .map(value -> {
                    if (value.equals(poison) && new File("failed").createNewFile()) {
                        throw new IllegalStateException("failing once at " + value);
                    }
                    return value;
                })
                .sinkTo(sink);
        flink.execute("copy");
    }
}
