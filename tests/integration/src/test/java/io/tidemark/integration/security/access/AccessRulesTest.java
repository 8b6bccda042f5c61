// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static io.tidemark.integration.security.access.AccessCluster.ANONYMOUS;
import static io.tidemark.integration.security.access.AccessCluster.NODE;
import static io.tidemark.testkit.ClusterSecurity.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.TransactionalProducer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls everything that a node serves as each kind of caller, and compares the results with {@code access-rules.txt}. */
@Timeout(120)
class AccessRulesTest {
    private static final String DISPOSABLE_TOPIC = "orders-old";

    private static AccessCluster cluster;

    private boolean disposableTopicCreated;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory, Map.of("transaction.state.log.num.partitions", "1"));
        TransactionalProducer.create(cluster.nodes.clientConfig().with("transactional.id", "payments"))
                .close();
        cluster.grpc(ADMIN)
                .call(
                        "AdminService/ChangeRetractions",
                        "change: RETRACTION_CHANGE_RETRACT retractions { id: 'bad-hour' topic_id: '$ID' spans { end_offset: 1 producer_id: 7 } }");
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    /** A listing that showed this topic would pass for one that shows "orders". */
    @AfterEach
    void deleteDisposableTopic() throws Exception {
        if (disposableTopicCreated) {
            assertThat(cluster.kafka(ADMIN).call("DeleteTopics", "name=" + DISPOSABLE_TOPIC + " timeout_ms=20000"))
                    .contains("error=NONE");
        }
    }

    static List<AccessRule> rules() throws IOException {
        return AccessRule.all();
    }

    @Test
    void everythingThatTheNodeServesHasARule() throws Exception {
        Set<String> served = new TreeSet<>();
        cluster.grpc(ADMIN).methods().forEach(method -> served.add("grpc " + method));
        cluster.kafka(ADMIN).apis().forEach(api -> served.add("kafka " + api));
        // The page for an unknown path lists the routes.
        Pattern.compile("/[\\w/.-]*")
                .matcher(cluster.http(ADMIN, "/unknown"))
                .results()
                .forEach(path -> served.add("http " + path.group()));

        assertThat(rules().stream()
                        .map(rule -> rule.protocol() + " " + rule.method())
                        .distinct())
                .as("access-rules.txt")
                .containsExactlyInAnyOrderElementsOf(served);
    }

    @ParameterizedTest
    @MethodSource("rules")
    void theListedAclsAreNecessaryAndSufficient(AccessRule rule) throws Exception {
        expect(rule, ANONYMOUS, rule.needs().equals("open"));
        String refusal = expect(rule, "nobody", rule.needs().equals("open"));
        if (rule.request().contains("orders")) {
            assertThat(cluster.call("nobody", rule, rule.request().replace("orders", "absent")))
                    .as("a topic that does not exist")
                    .isEqualTo(refusal.replace("orders", "absent"));
        }
        expect(rule, NODE, true);
        if (rule.acls().isEmpty()) {
            expect(rule, ADMIN, rule.needs().equals("open"));
            return;
        }
        cluster.setAcls("exact", rule.acls());
        expect(rule, "exact", true);
        for (int i = 0; i < rule.acls().size(); i++) {
            // Create and IdempotentWrite on the cluster would stand in for a topic's ACL.
            cluster.setAcls(
                    "all-but-" + i,
                    List.of(
                            "TOPIC:ALL",
                            "GROUP:ALL",
                            "TRANSACTIONAL_ID:ALL",
                            "CLUSTER:ALL",
                            "!CLUSTER:CREATE",
                            "!CLUSTER:IDEMPOTENT_WRITE",
                            "!" + rule.acls().get(i)));
            expect(rule, "all-but-" + i, false);
        }
    }

    private String expect(AccessRule rule, String user, boolean served) throws Exception {
        if (rule.request().contains(DISPOSABLE_TOPIC)) {
            ensureDisposableTopic();
        }
        String response = cluster.call(user, rule, rule.request());
        assertThat(response).doesNotContain("UNKNOWN_SERVER_ERROR").doesNotStartWith("UNAVAILABLE");
        assertThat(rule.isServed(response))
                .as("%s is served: %s", user, response)
                .isEqualTo(served);
        return response;
    }

    /** Deleting a missing topic would not reach the check for Delete: Describe is enough to learn that it is missing. */
    private void ensureDisposableTopic() throws Exception {
        disposableTopicCreated = true;
        String request = "name=" + DISPOSABLE_TOPIC
                + " num_partitions=1 replication_factor=1 configs=[] assignments=[] timeout_ms=20000";
        assertThat(cluster.kafka(ADMIN).call("CreateTopics", request))
                .containsAnyOf("error=NONE", "error=TOPIC_ALREADY_EXISTS");
    }

    @Test
    void aForbiddenDeletionOfAMissingTopicIsAudited() throws Exception {
        cluster.setAcls("viewer", List.of("TOPIC:DESCRIBE"));

        assertThat(cluster.kafka("viewer").call("DeleteTopics", "name=orders-missing"))
                .contains("UNKNOWN_TOPIC_OR_PARTITION");
        cluster.awaitAudit("denials", "User:viewer", "TOPIC_DELETE", "orders-missing");
    }

    @Test
    void aTransactionalCommitsGroupIsAuthorizedAndThenValidated() throws Exception {
        cluster.setAcls("exact", List.of("TRANSACTIONAL_ID:WRITE", "GROUP:READ"));
        String overlong = "x".repeat(2_000);

        assertThat(commitInTransaction("other" + overlong)).startsWith("PERMISSION_DENIED");
        assertThat(commitInTransaction("billing" + overlong)).startsWith("INVALID_ARGUMENT");
    }

    private static String commitInTransaction(String groupId) throws Exception {
        return cluster.grpc("exact")
                .call(
                        "TransactionService/CommitTransactionOffsets",
                        "transactional_id: 'payments' commit { group_id: '" + groupId + "' }");
    }

    @Test
    void revocationReachesAnOpenStreamAndAParkedFetch() throws Exception {
        String write = "topic: 'orders' records { value: 'confidential' }";
        cluster.setAcls("exact", List.of("TOPIC:WRITE", "TOPIC:READ"));
        GrpcCaller user = cluster.grpc("exact");
        try (GrpcCaller.Call stream = user.open("ProduceService/ProduceStream");
                GrpcCaller.Call fetch = user.open("FetchService/Fetch")) {
            assertThat(stream.send("sequence: 1 produce {" + write + "}").next())
                    .doesNotContain("error");
            fetch.send("max_wait_ms: 25000 partitions { topic: 'orders' fetch_offset: 1 }");
            // One thread starts a connection's calls in order, so the fetch has been authorized when this returns.
            assertThat(user.call("SecurityService/WhoAmI", "")).contains("User:exact");

            cluster.setAcls("exact", List.of("TOPIC:DESCRIBE"));
            assertThat(cluster.grpc(ADMIN).call("ProduceService/Produce", write))
                    .contains("base_offset: 1");

            assertThat(stream.send("sequence: 2 produce {" + write + "}").next())
                    .contains("NOT_AUTHORIZED");
            assertThat(fetch.next()).contains("NOT_AUTHORIZED").doesNotContain("confidential");
        }
        assertThat(cluster.kafka("exact").call("Fetch", "topic_id=$ID")).contains("TOPIC_AUTHORIZATION_FAILED");
        cluster.awaitAudit("changes", "User:admin", "DeleteAcls", "User:exact", "ACL_OPERATION_WRITE");
    }
}
