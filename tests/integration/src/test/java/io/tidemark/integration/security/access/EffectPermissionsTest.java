// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static io.tidemark.integration.security.access.AccessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.tidemark.testkit.ClusterSecurity;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An indirect way to delete, expose or redirect records needs the permission of the direct one. */
@Timeout(90)
@Tag("ci")
class EffectPermissionsTest {
    private static final List<String> ALL_BUT_DELETE = List.of("TOPIC:ALL", "!TOPIC:DELETE");

    private static AccessCluster cluster;

    @BeforeAll
    @Timeout(180)
    static void start(@TempDir Path directory) throws Exception {
        cluster = new AccessCluster(directory);
        cluster.setAcls("tenant", ALL_BUT_DELETE);
        cluster.setAcls("owner", List.of("TOPIC:ALL"));
        cluster.setAcls("reader", List.of("TOPIC:READ"));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static String alter(String user, String change) throws Exception {
        return cluster.grpc(user).call("TopicStateService/AlterTopics", "topics { topic_id: \"$ID\" " + change + " }");
    }

    /** Repeats the call until the partition has followed the last change of its state. */
    private static String settled(String user, String method, String request) throws Exception {
        String[] response = {""};
        await(() -> {
            response[0] = cluster.grpc(user).call(method, request);
            return !response[0].matches("(?s).*(IMPORT_FENCED|NOT_LEADER|READ_ONLY|LEADER_EPOCH).*");
        });
        return response[0];
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "owner: 'mirror:dr' origins { topic: 'payroll' }",
                "state: TOPIC_STATE_RESTORING owner: 'mirror:dr'",
                "origins { topic: 'payroll' }"
            })
    void aTenantCannotAttachATopicToALink(String status) throws Exception {
        assertThat(cluster.grpc("owner")
                        .call(
                                "TopicStateService/CreateTopicInState",
                                "topic { name: 'orders.x' } status { " + status + " }"))
                .contains("CLUSTER_ALTER");
        assertThat(alter("owner", status)).contains("CLUSTER_ALTER");
    }

    @Test
    void aTenantCannotDetachATopicFromALink() throws Exception {
        assertThat(alter(ClusterSecurity.ADMIN, "owner: 'mirror:dr'")).doesNotContain("error");
        assertThat(alter("owner", "owner: ''")).contains("CLUSTER_ALTER");
        assertThat(alter(ClusterSecurity.ADMIN, "owner: ''")).doesNotContain("error");
    }

    @Test
    void aTenantCannotImportIntoAMirrorTopic() throws Exception {
        var mirror = cluster.admin.createTopic(
                CreateTopicRequest.newBuilder().setName("orders.mirror").build(),
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_MIRROR)
                        .setOwner("mirror:dr")
                        .build());
        String request = "topic_id: \"" + TextFormat.escapeBytes(mirror.getTopicId())
                + "\" owner: 'mirror:dr' expected_end_offset: 0 end_offset: 5";

        assertThat(settled("owner", "TransferService/Import", request)).contains("CLUSTER_ALTER");
        assertThat(settled(ClusterSecurity.ADMIN, "TransferService/Import", request))
                .doesNotContain("error");
    }

    @Test
    void aRestoreRecordsItsOriginAndTheAuditLogItsStatus() throws Exception {
        assertThat(
                        cluster.grpc("tenant")
                                .call(
                                        "TopicStateService/CreateTopicInState",
                                        "topic { name: 'orders.new' } status { state: TOPIC_STATE_RESTORING owner: 'restore:1' origins { topic: 'old' } }"))
                .doesNotContain("error");

        cluster.awaitAudit("changes", "CreateTopicInState", "orders.new", "TOPIC_STATE_RESTORING", "restore:1");
    }

    @Test
    void releasingAHoldNeedsDelete() throws Exception {
        assertThat(alter("tenant", "cleanup_held: true")).doesNotContain("error");
        assertThat(alter("tenant", "cleanup_held: false")).contains("TOPIC_DELETE");
        assertThat(alter("owner", "cleanup_held: false")).doesNotContain("error");

        cluster.awaitAudit("changes", "AlterTopics", "\"topics\":[\"orders\"]", "\"cleanup_held\":true");
    }

    @Test
    void anImportDeletesAndReadsOnlyWithThosePermissions() throws Exception {
        assertThat(alter("tenant", "state: TOPIC_STATE_RESTORING owner: 'me'")).doesNotContain("error");
        try {
            String partition = "topic_id: \"$ID\" owner: 'me' ";
            assertThat(settled(
                            "tenant",
                            "TransferService/Import",
                            partition + "expected_end_offset: 0 log_start_offset: 10 end_offset: 100"))
                    .contains("log_start_offset: 10");

            String trim = partition + "expected_end_offset: 100 log_start_offset: 100";
            assertThat(settled("tenant", "TransferService/Import", trim)).contains("NOT_AUTHORIZED", "TOPIC_DELETE");
            String read = "partitions { " + partition + "fetch_offset: 10 }";
            assertThat(settled("reader", "FetchService/Fetch", read)).contains("TOPIC_RESTORING");
            assertThat(settled("tenant", "FetchService/Fetch", read)).contains("log_start_offset: 10\n");

            assertThat(settled("owner", "TransferService/Import", trim)).contains("log_start_offset: 100");
            cluster.awaitAudit("changes", "User:owner", "DeleteRecords", "\"orders\"", "\"before_offset\":100");
        } finally {
            alter(ClusterSecurity.ADMIN, "state: TOPIC_STATE_WRITABLE owner: ''");
        }
    }
}
