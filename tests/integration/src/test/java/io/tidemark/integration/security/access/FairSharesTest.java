// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static io.tidemark.integration.security.access.AccessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.ClusterSecurity;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A greedy tenant on a running node. The limits follow from the heap, so this writes about a sixteenth of it. */
@Tag("full")
@Timeout(240)
class FairSharesTest {
    @Test
    void aTenantThatFillsTheMemoryForGroupsIsNamedAndLeavesRoom(@TempDir Path directory) throws Exception {
        try (AccessCluster cluster = new AccessCluster(directory)) {
            cluster.setAcls("greedy", List.of("TOPIC:READ", "GROUP:READ"));
            cluster.setAcls("second", List.of("TOPIC:READ", "GROUP:READ"));
            GrpcCaller admin = cluster.grpc(ClusterSecurity.ADMIN);
            assertThat(admin.call("AdminService/CreatePartitions", "topic: 'orders' partition_count: 50"))
                    .doesNotContain("error");
            String offsets = IntStream.range(0, 50)
                    .mapToObj(i ->
                            "offsets { topic: 'orders' partition: " + i + " metadata: '" + "m".repeat(4_000) + "' }")
                    .collect(Collectors.joining(" "));

            String response = "";
            for (int group = 0; group < 5_000 && !response.contains("GROUP_MAX_SIZE_REACHED"); group++) {
                response = cluster.grpc("greedy")
                        .call("GroupService/CommitOffsets", "group_id: 'billing-" + group + "' " + offsets);
            }

            assertThat(response).contains("User:greedy has used up its fair share");
            assertThat(cluster.grpc("second").call("GroupService/CommitOffsets", "group_id: 'billing-new' " + offsets))
                    .doesNotContain("error");
            assertThat(admin.call("NodeService/DescribeNodeSecurity", ""))
                    .contains("greedy")
                    .doesNotContain("second");
            await(() -> cluster.http(ClusterSecurity.ADMIN, "/metrics")
                    .contains("tidemark_share_refusals_total{limit=\"memory for groups\",user=\"greedy\"}"));
        }
    }
}
