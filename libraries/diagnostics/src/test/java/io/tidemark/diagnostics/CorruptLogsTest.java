// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.CorruptReplica;
import io.tidemark.v1.DescribeReplicasResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class CorruptLogsTest {
    private static final DescribeReplicasResponse REPORT = DescribeReplicasResponse.newBuilder()
            .setBrokerId(2)
            .addCorruptReplicas(CorruptReplica.newBuilder()
                    .setTopic("orders")
                    .setPartition(3)
                    .setProblem("offsets [50, 60) are unreadable"))
            .build();

    @Test
    void aReplicaThatCannotBeRepairedIsAnErrorOfItsPartition() {
        assertThat(DiskCheckup.corruptLogs(REPORT, List.of())).singleElement().satisfies(finding -> {
            assertThat(finding.code()).isEqualTo(FindingCode.PARTITION_CORRUPT);
            assertThat(finding.resource()).isEqualTo(Resource.partition("orders", 3));
            assertThat(finding.toString()).contains("broker 2", "[50, 60)");
        });
    }

    @Test
    void aCheckOfOtherTopicsLeavesItOut() {
        assertThat(DiskCheckup.corruptLogs(REPORT, List.of("payments"))).isEmpty();
    }
}
