// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierDeletionFailure;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class TierCheckupTest {
    private final TierCheckup checkup = new TierCheckup();

    private void report(int brokerId, boolean leads, long overdueMs, String error) {
        TierStatus status = TierStatus.newBuilder()
                .setRow(TierRecord.newBuilder()
                        .setContent(TierContent.newBuilder().setSizeBytes(5_000_000_000L)))
                .setBacklogBytes(1_000_000)
                .setOverdueMs(overdueMs)
                .setError(error)
                .build();
        checkup.add(DescribeReplicasResponse.newBuilder()
                .setBrokerId(brokerId)
                .addReplicas(ReplicaDescription.newBuilder().setTopic("plain").setLeads(leads))
                .addReplicas(ReplicaDescription.newBuilder()
                        .setTopic("orders")
                        .setLeads(leads)
                        .setSizeBytes(2_000_000)
                        .setTier(status))
                .build());
    }

    @Test
    void sizesCountOneReplicaAndAShortDelayIsNoProblem() {
        report(1, true, 299_000, "");
        report(2, false, 0, "");

        assertThat(checkup.findings(List.of()))
                .singleElement()
                .extracting(Finding::summary)
                .asString()
                .contains("topic orders", "2.0 MB local, 5.0 GB remote and 1.0 MB not uploaded", "no backup");
        assertThat(checkup.findings(List.of("plain"))).isEmpty();
    }

    @Test
    void failedDeletionsAreWarningsEvenWithoutAReplica() {
        TierDeletionFailure.Builder failure = TierDeletionFailure.newBuilder()
                .setTopicId(ByteString.copyFrom(new byte[16]))
                .setPartitionCount(2)
                .setReason("access denied");
        checkup.add(DescribeReplicasResponse.newBuilder()
                .setBrokerId(1)
                .addTierDeletionFailures(failure.build())
                .addTierDeletionFailures(failure.setTopic("orders"))
                .build());

        assertThat(checkup.findings(List.of()))
                .allMatch(finding -> finding.severity() == Severity.WARNING)
                .extracting(Finding::message)
                .satisfiesExactly(
                        purged -> assertThat(purged).contains("the deleted topic 00000000-", "access denied"),
                        trimmed -> assertThat(trimmed).contains("2 partition(s) of topic orders"));
        assertThat(checkup.findings(List.of("orders"))).hasSize(1);
    }

    @Test
    void recordsThatDependOnTheStoreAreNamedByPartition() {
        ReplicaDescription.Builder replica =
                ReplicaDescription.newBuilder().setTopic("orders").setLeads(true);
        checkup.add(DescribeReplicasResponse.newBuilder()
                .addReplicas(
                        replica.setPartition(1).setTier(TierStatus.newBuilder().setHeldRecords("20 to 59")))
                .addReplicas(
                        replica.setPartition(2).setTier(TierStatus.newBuilder().setStillNeeded("0 to 47")))
                .build());

        assertThat(checkup.findings(List.of()))
                .filteredOn(finding -> finding.severity() == Severity.WARNING)
                .extracting(Finding::message)
                .satisfiesExactly(
                        held -> assertThat(held).contains("partition 1", "20 to 59"),
                        needed -> assertThat(needed).contains("partition 2", "0 to 47"));
    }

    @Test
    void aFollowerWithTheWrongStoreAndAnOverdueUploadAreWarnings() {
        report(1, true, 301_000, "");
        report(2, false, 0, "it is not this cluster's store");

        assertThat(checkup.findings(List.of("orders")))
                .filteredOn(finding -> finding.severity() == Severity.WARNING)
                .extracting(Finding::message)
                .satisfiesExactly(
                        overdue -> assertThat(overdue).contains("5 minutes overdue"),
                        failing -> assertThat(failing).contains("[2]", "not this cluster's store"));
    }
}
