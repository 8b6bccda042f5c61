// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.integration.mirror.KafkaBroker;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors an Apache Kafka broker that accepts only Kerberos. */
@Tag("full")
@Timeout(300)
class KerberosSourceTest {
    private static final String SERVICE = "kafka/localhost@" + Kdc.REALM;
    private static final String MIRROR = "mirror@" + Kdc.REALM;
    private static final int TICKET_SECONDS = 10;

    @Test
    void aLinkOutlivesItsTicketItsKeyAndAnOutageOfTheKdc(@TempDir Path directory) throws Exception {
        Path sources = Files.createDirectory(directory.resolve("sources"));
        try (Kdc kdc = new Kdc(directory)) {
            kdc.add(SERVICE, "");
            kdc.add(MIRROR, "-maxlife " + TICKET_SECONDS + "s");
            kdc.login(MIRROR);
            try (KafkaBroker kafka = new KafkaBroker(directory, "SASL_PLAINTEXT", brokerSettings(kdc));
                    EmbeddedCluster target =
                            EmbeddedCluster.of(1, Map.of("mirror.credentials.dir", sources.toString()));
                    Admin admin = Admin.create(target.clientConfig());
                    Consumer consumer = Consumer.create(target.clientConfig());
                    var producer =
                            new KafkaProducer<>(client(kdc, kafka), new StringSerializer(), new StringSerializer())) {
                try (AdminClient source = AdminClient.create(client(kdc, kafka))) {
                    source.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                            .all()
                            .get();
                }
                producer.send(new ProducerRecord<>("orders", "first")).get();
                MirrorSpec link = MirrorSpec.newBuilder()
                        .setName("old")
                        .setSource("kafka://" + kafka.address())
                        .build();
                writeCredentials(sources, kafka, kdc.jaas(MIRROR).replace("principal=\"mirror", "principal=\"nobody"));
                assertThatThrownBy(() -> admin.mirrors().create(link))
                        .hasMessageContaining("cannot get a Kerberos ticket for nobody@HOME.TEST");

                writeCredentials(sources, kafka, kdc.jaas(MIRROR));
                admin.mirrors().create(link);
                await(() -> admin.listTopics().stream()
                        .anyMatch(topic -> topic.getName().equals("orders")));
                consumer.assign(List.of(new TopicPartition("orders", 0)));
                consumer.seek(new TopicPartition("orders", 0), 0);
                assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);

                kdc.stop();
                Instant expired = Instant.now().plusSeconds(TICKET_SECONDS);
                kdc.rotate(MIRROR, kdc.keytab(MIRROR));
                kafka.stop();
                await(() -> Instant.now().isAfter(expired));
                kdc.start();
                kafka.restart();
                producer.send(new ProducerRecord<>("orders", "second")).get();
                assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);
            }
        }
    }

    private static void writeCredentials(Path sources, KafkaBroker kafka, String jaas) throws Exception {
        Files.write(
                sources.resolve("kafka.properties"),
                List.of(
                        "bootstrap.servers=" + kafka.address(),
                        "security.protocol=SASL_PLAINTEXT",
                        "sasl.mechanism=GSSAPI",
                        "sasl.kerberos.service.name=kafka",
                        "sasl.kerberos.ticket.renew.jitter=0.05",
                        "sasl.jaas.config=" + jaas));
    }

    private static List<String> brokerSettings(Kdc kdc) {
        return List.of(
                "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=SASL_PLAINTEXT",
                "sasl.kerberos.service.name=kafka",
                "listener.name.sasl_plaintext.gssapi.sasl.jaas.config=" + kdc.jaas(SERVICE));
    }

    private static Map<String, Object> client(Kdc kdc, KafkaBroker kafka) {
        return Map.of(
                "bootstrap.servers",
                kafka.address(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.jaas.config",
                kdc.jaas(SERVICE));
    }
}
