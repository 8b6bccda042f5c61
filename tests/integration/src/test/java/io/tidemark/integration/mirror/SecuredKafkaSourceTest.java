// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.Validity;
import io.tidemark.security.Acls;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Mirrors an Apache Kafka broker with SASL over TLS and its standard authorizer. */
@Tag("full")
@Timeout(300)
class SecuredKafkaSourceTest {
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=one user_admin=one user_mirror=two;";

    @Test
    void recordsAndAclsAreCopied(@TempDir Path directory) throws Exception {
        CertificateAuthority ca = CertificateAuthority.create("kafka", Validity.days(Validity.DEFAULT_CA_DAYS));
        ca.writeCertificate(directory.resolve("ca.pem"));
        ca.issueServer(List.of("127.0.0.1"), Validity.days(Validity.DEFAULT_DAYS))
                .write(directory.resolve("server.pem"));
        Path sources = Files.createDirectory(directory.resolve("sources"));
        try (KafkaBroker kafka = new KafkaBroker(directory, "SASL_SSL", brokerSettings(directory));
                EmbeddedCluster target = EmbeddedCluster.of(1, Map.of("mirror.credentials.dir", sources.toString()));
                Admin admin = Admin.create(target.clientConfig());
                Consumer consumer = Consumer.create(target.clientConfig())) {
            fill(kafka, directory);
            Files.write(
                    sources.resolve("kafka.properties"),
                    List.of(
                            "bootstrap.servers=" + kafka.address(),
                            "ssl.ca.location=../ca.pem",
                            "sasl.mechanism=PLAIN",
                            "sasl.username=mirror",
                            "sasl.password=two"));

            admin.mirrors()
                    .create(MirrorSpec.newBuilder()
                            .setName("old")
                            .setSource("kafka://" + kafka.address())
                            .setSyncAcls(true)
                            .build());
            admin.mirrors().switchover("old");

            consumer.assign(List.of(new TopicPartition("orders", 0)));
            consumer.seek(new TopicPartition("orders", 0), 0);
            assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(1);
            assertThat(admin.security().describeAcls())
                    .map(Acls::describe)
                    .hasSize(2)
                    .contains("ALLOW User:mirror READ on TOPIC LITERAL \"orders\" from *");
        }
    }

    private static List<String> brokerSettings(Path directory) {
        return List.of(
                "listener.security.protocol.map=SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=SASL_SSL",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.sasl_ssl.plain.sasl.jaas.config=" + LOGIN,
                "ssl.keystore.type=PEM",
                "ssl.keystore.location=" + directory.resolve("server.pem"),
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + directory.resolve("ca.pem"),
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:admin;User:ANONYMOUS");
    }

    private static void fill(KafkaBroker kafka, Path directory) throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                kafka.address(),
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                directory.resolve("ca.pem").toString());
        try (AdminClient admin = AdminClient.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            admin.createAcls(List.of(
                            grant(AclOperation.READ, ResourceType.TOPIC, "*"),
                            grant(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "*"),
                            grant(AclOperation.DESCRIBE, ResourceType.CLUSTER, Acls.CLUSTER_NAME)))
                    .all()
                    .get();
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("orders", "first")).get();
        }
    }

    private static AclBinding grant(AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:mirror", "*", operation, AclPermissionType.ALLOW));
    }
}
