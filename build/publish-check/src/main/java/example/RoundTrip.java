// SPDX-License-Identifier: Apache-2.0
package example;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;

/** Writes a record to an embedded node and reads it back. */
public final class RoundTrip {
    private RoundTrip() {}

    public static void main(String[] arguments) {
        byte[] value = {4, 7};
        try (var cluster = EmbeddedCluster.of(1);
                var admin = Admin.create(cluster.clientConfig());
                var producer = Producer.create(cluster.clientConfig());
                var consumer = Consumer.create(cluster.clientConfig())) {
            admin.createTopic("orders", 1, 1, Map.of());
            producer.send(ProducerRecord.of("orders", null, value)).join();
            var partitions = consumer.partitionsFor("orders");
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var records = consumer.poll(Duration.ofMinutes(1)).iterator();
            if (!records.hasNext() || !Arrays.equals(records.next().value(), value)) {
                throw new IllegalStateException("the consumer did not read the record that was written");
            }
        }
        System.out.println("A project outside the checkout has written and read a record");
    }
}
