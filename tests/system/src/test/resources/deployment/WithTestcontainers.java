// SPDX-License-Identifier: Apache-2.0
import io.tidemark.testcontainers.TidemarkContainer;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;

/** An application's test: writes through the mapped port, and reads from another container. */
class WithTestcontainers {
    public static void main(String[] arguments) throws Exception {
        try (var network = Network.newNetwork();
                var tidemark = new TidemarkContainer("localhost/tidemark").withSetting("num.partitions", "4");
                var reader = new GenericContainer<>("localhost/tidemark")) {
            tidemark.withNetwork(network).start();
            tidemark.getContainerInfo().getNetworkSettings().getPorts().getBindings().forEach((port, bindings) -> {
                if (bindings != null && bindings.length > 0) {
                    System.out.println("published on: " + bindings[0].getHostIp());
                }
            });

            Map<String, Object> config = Map.of("bootstrap.servers", tidemark.getBootstrapServers());
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("greetings", "hello")).get();
                System.out.println("partitions: " + producer.partitionsFor("greetings").size());
            }

            reader.withNetwork(network)
                    .withCommand("consume", "greetings", "--bootstrap-server", tidemark.getNetworkBootstrapServers())
                    .withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(Duration.ofMinutes(2)))
                    .start();
            System.out.println("another container read: " + reader.getLogs());
        }
    }
}
