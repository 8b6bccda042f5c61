// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.text.HostPort;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka's admin client manages ACLs, passwords and quotas on a secured cluster. */
@Tag("ci")
class KafkaSecurityAdminTest {
    private static final String RATE = "producer_byte_rate";
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.secure(1);
    private static final Admin ADMIN = Admin.create(CLUSTER.security().kafkaSettings("admin"));

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void createsFiltersAndDeletesAcls() throws Exception {
        AclBinding literal = acl("orders", PatternType.LITERAL, "User:alice");
        AclBinding prefixed = acl("ord", PatternType.PREFIXED, "User:alice");
        AclBinding other = acl("payments", PatternType.LITERAL, "User:bob");
        AclBinding invalid = acl("orders", PatternType.LITERAL, "alice");
        fails(ADMIN.createAcls(List.of(literal, invalid, prefixed, other)).all(), Errors.INVALID_REQUEST);
        assertThat(ADMIN.describeAcls(AclBindingFilter.ANY).values().get())
                .containsExactlyInAnyOrder(literal, prefixed, other);
        assertThat(ADMIN.describeAcls(literal.toFilter()).values().get()).containsExactly(literal);

        assertThat(ADMIN.deleteAcls(List.of(matching(ResourceType.DELEGATION_TOKEN)))
                        .all()
                        .get())
                .isEmpty();
        assertThat(ADMIN.deleteAcls(List.of(matching(ResourceType.TOPIC))).all().get())
                .containsExactlyInAnyOrder(literal, prefixed);
        assertThat(ADMIN.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(other);

        // Kafka's admin client hides the difference between a null and an empty message; other clients pass it on.
        try (KafkaSocket socket = adminSocket()) {
            var request = new DeleteAclsRequestData()
                    .setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(other.toFilter())));
            var deleted = socket.call(1, request, new DeleteAclsResponseData())
                    .filterResults()
                    .get(0);
            assertThat(deleted.errorMessage()).isNull();
            assertThat(deleted.matchingAcls()).singleElement().satisfies(acl -> assertThat(acl.errorMessage())
                    .isNull());
        }
    }

    @Test
    void acceptsASaltedPasswordOfAnyLengthButZero() throws Exception {
        assertThat(setSaltedPassword("frank", new byte[0])).isEqualTo(Errors.UNACCEPTABLE_CREDENTIAL);
        assertThat(setSaltedPassword("frank", new byte[18])).isEqualTo(Errors.NONE);

        ADMIN.alterUserScramCredentials(List.of(new UserScramCredentialDeletion("frank", ScramMechanism.SCRAM_SHA_512)))
                .all()
                .get();
    }

    @Test
    void setsAPasswordThatLogsInAndRemovesIt() throws Exception {
        var carol = password("carol", 4_096);
        fails(ADMIN.alterUserScramCredentials(List.of(carol, carol)).all(), Errors.DUPLICATE_RESOURCE);
        var deletion = new UserScramCredentialDeletion("carol", ScramMechanism.SCRAM_SHA_512);
        fails(ADMIN.alterUserScramCredentials(List.of(deletion, carol)).all(), Errors.RESOURCE_NOT_FOUND);
        fails(
                ADMIN.alterUserScramCredentials(List.of(carol, password("weak", 1)))
                        .all(),
                Errors.UNACCEPTABLE_CREDENTIAL);
        var users = ADMIN.describeUserScramCredentials();
        assertThat(users.users().get()).containsExactly("carol");
        assertThat(users.description("carol").get().credentialInfos()).containsExactly(carol.credentialInfo());
        try (var client =
                io.tidemark.client.admin.Admin.create(CLUSTER.security().passwordConfig("carol", "sésame"))) {
            assertThat(client.security().whoAmI().getPrincipal()).isEqualTo("User:carol");
        }

        ADMIN.alterUserScramCredentials(List.of(deletion)).all().get();
        fails(ADMIN.describeUserScramCredentials(List.of("carol")).description("carol"), Errors.RESOURCE_NOT_FOUND);
    }

    @Test
    void setsFiltersAndRemovesUserQuotas() throws Exception {
        ADMIN.alterClientQuotas(quota(user("dave"), RATE, 1e6)).all().get();
        ADMIN.alterClientQuotas(quota(user(null), "consumer_byte_rate", 2e6))
                .all()
                .get();
        ADMIN.alterClientQuotas(quota(user("erin"), RATE, 1e6), new AlterClientQuotasOptions().validateOnly(true))
                .all()
                .get();

        assertThat(quotas())
                .isEqualTo(Map.of(user("dave"), Map.of(RATE, 1e6), user(null), Map.of("consumer_byte_rate", 2e6)));
        assertThat(quotas(ClientQuotaFilterComponent.ofEntity("user", "dave"))).containsOnlyKeys(user("dave"));
        assertThat(quotas(ClientQuotaFilterComponent.ofDefaultEntity("user"))).containsOnlyKeys(user(null));
        assertThat(quotas(ClientQuotaFilterComponent.ofEntityType("client-id"))).isEmpty();

        ADMIN.alterClientQuotas(quota(user("dave"), RATE, null)).all().get();
        assertThat(quotas(ClientQuotaFilterComponent.ofEntityType("user"))).containsOnlyKeys(user(null));
    }

    @Test
    void setsFiltersAndRemovesQuotasWithClientIds() throws Exception {
        var client = new ClientQuotaEntity(Map.of("client-id", "etl"));
        var pair = new ClientQuotaEntity(Map.of("user", "frank", "client-id", "etl"));
        var byId = ClientQuotaFilterComponent.ofEntity("client-id", "etl");
        ADMIN.alterClientQuotas(quota(client, RATE, 1e6)).all().get();
        ADMIN.alterClientQuotas(quota(pair, "request_percentage", 2.5)).all().get();

        assertThat(quotas(byId)).isEqualTo(Map.of(client, Map.of(RATE, 1e6), pair, Map.of("request_percentage", 2.5)));
        assertThat(quotas(byId, ClientQuotaFilterComponent.ofEntityType("user")))
                .containsOnlyKeys(pair);
        assertThat(ADMIN.describeClientQuotas(ClientQuotaFilter.containsOnly(List.of(byId)))
                        .entities()
                        .get())
                .containsOnlyKeys(client);

        ADMIN.alterClientQuotas(quota(client, RATE, null)).all().get();
        ADMIN.alterClientQuotas(quota(pair, "request_percentage", null)).all().get();
        assertThat(quotas(byId)).isEmpty();
    }

    @Test
    void refusesQuotasThatWouldNotBeEnforced() {
        for (double rate : new double[] {0, -1, 0.5, 1.5, Double.NaN, Double.POSITIVE_INFINITY}) {
            fails(ADMIN.alterClientQuotas(quota(user("x"), RATE, rate)).all(), Errors.INVALID_REQUEST);
        }
        for (var entity : List.of(user(""), new ClientQuotaEntity(Map.of("ip", "127.0.0.1")))) {
            fails(ADMIN.alterClientQuotas(quota(entity, RATE, 1e6)).all(), Errors.INVALID_REQUEST);
        }
        fails(
                ADMIN.alterClientQuotas(quota(user("x"), "controller_mutation_rate", 5.0))
                        .all(),
                Errors.INVALID_REQUEST);
    }

    @Test
    void deniesEveryCallToAUserWithoutRights() {
        try (Admin guest = Admin.create(CLUSTER.security().kafkaSettings("guest"))) {
            Stream.of(
                            guest.describeAcls(AclBindingFilter.ANY).values(),
                            guest.createAcls(List.of(acl("orders", PatternType.LITERAL, "User:guest")))
                                    .all(),
                            guest.deleteAcls(List.of(AclBindingFilter.ANY)).all(),
                            guest.describeUserScramCredentials().all(),
                            guest.alterUserScramCredentials(List.of(password("admin", 4_096)))
                                    .all(),
                            guest.describeClientQuotas(ClientQuotaFilter.all()).entities(),
                            guest.alterClientQuotas(quota(user("guest"), RATE, 1e9))
                                    .all())
                    .forEach(result -> fails(result, Errors.CLUSTER_AUTHORIZATION_FAILED));
        }
    }

    private static KafkaSocket adminSocket() throws IOException {
        HostPort address = HostPort.parse(CLUSTER.kafkaBootstrap());
        ClientTls tls = ClientTls.load(
                CLUSTER.security().caFile(),
                CLUSTER.security().userFile("admin"),
                null,
                new StorePasswords(null, null, null),
                null,
                true);
        return new KafkaSocket(tls.jdkContext().getSocketFactory().createSocket(address.host(), address.port()));
    }

    private static Errors setSaltedPassword(String user, byte[] salted) throws IOException {
        var credential = new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                .setName(user)
                .setMechanism(ScramMechanism.SCRAM_SHA_512.type())
                .setIterations(4_096)
                .setSalt(new byte[7])
                .setSaltedPassword(salted);
        var request = new AlterUserScramCredentialsRequestData().setUpsertions(List.of(credential));
        try (KafkaSocket socket = adminSocket()) {
            return Errors.forCode(socket.call(0, request, new AlterUserScramCredentialsResponseData())
                    .results()
                    .get(0)
                    .errorCode());
        }
    }

    private static AclBinding acl(String topic, PatternType pattern, String principal) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, pattern),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static AclBindingFilter matching(ResourceType type) {
        return new AclBindingFilter(
                new ResourcePatternFilter(type, "orders", PatternType.MATCH), AccessControlEntryFilter.ANY);
    }

    private static UserScramCredentialUpsertion password(String user, int iterations) {
        return new UserScramCredentialUpsertion(
                user, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, iterations), "sésame");
    }

    private static ClientQuotaEntity user(@Nullable String name) {
        return new ClientQuotaEntity(Collections.singletonMap("user", name));
    }

    private static List<ClientQuotaAlteration> quota(ClientQuotaEntity entity, String key, @Nullable Double rate) {
        return List.of(new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(key, rate))));
    }

    private static Map<ClientQuotaEntity, Map<String, Double>> quotas(ClientQuotaFilterComponent... filter)
            throws Exception {
        return ADMIN.describeClientQuotas(ClientQuotaFilter.contains(List.of(filter)))
                .entities()
                .get();
    }

    private static void fails(KafkaFuture<?> result, Errors error) {
        assertThatThrownBy(result::get)
                .hasCauseExactlyInstanceOf(error.exception().getClass());
    }
}
