// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.console.source.Topology;
import io.tidemark.console.view.Blockers.Standing;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.GroupMember;
import io.tidemark.v1.GroupState;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.v1.TransactionInfo;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockersTest {
    private static final long NOW_MS = 1_000_000;
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final TopicPartitions ORDERS =
            TopicPartitions.newBuilder().setTopic("orders").addPartitions(0).build();
    private static final TransactionInfo PAYMENTS = TransactionInfo.newBuilder()
            .setTransactionalId("payments")
            .addPartitions(ORDERS)
            .addGroups("billing")
            .build();

    private final DescribeGroupResponse.Builder group =
            DescribeGroupResponse.newBuilder().setState(GroupState.GROUP_STATE_STABLE);
    private final GroupMember.Builder member =
            group.addMembersBuilder().setMemberId("m1").addAssignment(ORDERS);
    private final TopicDescription.Builder topic = TopicDescription.newBuilder().setName("orders");

    BlockersTest() {
        topic.addPartitionsBuilder().setLeader(1).addReplicas(1).addIsr(1).setMinIsr(1);
    }

    @Test
    void aGroupThatCommitsIsNotBlockedByItsLag() {
        assertThat(find(at(5, 7, 7, 0))).isEmpty();
        assertThat(find(at(7, 7, 7, Blockers.IDLE_MS))).isEmpty();
    }

    @Test
    void aTransactionIsNamedIfItCanBeAndDoesNotHoldAGroupThatHasReadPastIt() {
        assertThat(find(at(7, 7, 58, 0), PAYMENTS)).containsExactly("TRANSACTION payments 51");
        assertThat(find(at(7, 7, 58, 0))).containsExactly("TRANSACTION  51");
        assertThat(find(new Standing(PARTITION, null, new OffsetRange(0, 0), 3L, null, 0, null), PAYMENTS))
                .containsExactly("TRANSACTION payments 3");
        assertThat(find(at(20, 7, 58, 0), PAYMENTS)).isEmpty();

        group.setHasPendingOffsets(true);
        assertThat(find(at(7, 7, 7, 0), PAYMENTS)).containsExactly("PENDING_OFFSETS payments 0");
    }

    @Test
    void transactionsOfOnePartitionShareItsHeldOffsets() {
        TransactionInfo refunds =
                PAYMENTS.toBuilder().setTransactionalId("refunds").build();
        TransactionInfo elsewhere = refunds.toBuilder()
                .setPartitions(0, ORDERS.toBuilder().setTopic("other"))
                .build();

        assertThat(find(at(7, 7, 58, 0), PAYMENTS, refunds))
                .containsExactly("TRANSACTION payments 51 shared", "TRANSACTION refunds 51 shared");
        assertThat(find(at(7, 7, 58, 0), PAYMENTS, elsewhere)).containsExactly("TRANSACTION payments 51");
    }

    @Test
    void aMemberIsNotBlamedForTheRecordsThatATransactionHoldsBack() {
        long ageMs = 5 * Blockers.IDLE_MS;
        TransactionInfo old =
                PAYMENTS.toBuilder().setStartTimeMs(NOW_MS - ageMs).build();
        TransactionInfo young = PAYMENTS.toBuilder().setStartTimeMs(NOW_MS).build();

        assertThat(find(at(7, 7, 58, ageMs), young)).containsExactly("TRANSACTION payments 51");
        assertThat(find(at(6, 7, 58, ageMs, 0), old)).as("behind a marker").containsExactly("TRANSACTION payments 51");
        assertThat(find(at(6, 7, 58, ageMs, 0))).containsExactly("TRANSACTION  51");
        assertThat(find(at(6, 7, 58, ageMs), old)).as("behind a record").containsExactly("NO_COMMITS m1 52");
        assertThat(find(at(20, 7, 58, ageMs), old)).containsExactly("NO_COMMITS m1 38");
    }

    @Test
    void aTransactionWithoutANameDoesNotExcuseAMemberThatIsFarBehindIt() {
        assertThat(find(at(5, 90_000, 90_003, Blockers.IDLE_MS))).containsExactly("NO_COMMITS m1 89998");
    }

    @Test
    void manyYoungTransactionsHideNeitherTheOldestNorAnotherCause() {
        TransactionInfo[] open = new TransactionInfo[30];
        Arrays.setAll(open, i -> PAYMENTS.toBuilder()
                .setTransactionalId("t" + i)
                .setStartTimeMs(NOW_MS - 100 + i)
                .build());

        member.setMemberEpoch(-2);

        assertThat(find(at(5, 50, 80, 5 * Blockers.IDLE_MS), open))
                .startsWith("TRANSACTION t0 30 shared")
                .endsWith("AWAY m1 0");
    }

    @Test
    void theMemberThatHoldsAPartitionIsNamed() {
        assertThat(find(at(5, 7, 7, Blockers.IDLE_MS))).containsExactly("NO_COMMITS m1 2");

        member.setInstanceId("pod-0").setMemberEpoch(-2);
        assertThat(find(at(5, 7, 7, Blockers.IDLE_MS))).containsExactly("AWAY pod-0 0");

        group.setState(GroupState.GROUP_STATE_RECONCILING);
        member.setMemberEpoch(3);
        assertThat(find(at(5, 7, 7, 0))).containsExactly("REBALANCING  0");
        member.addRevoking(ORDERS);
        assertThat(find(at(5, 7, 7, 0))).containsExactly("REVOKING pod-0 0");
    }

    @Test
    void aMemberThatHasNeverCommittedIsNamedOnceRecordsHaveWaitedForIt() {
        OffsetRange log = new OffsetRange(2, 7);

        assertThat(find(new Standing(PARTITION, null, log, 7L, 5L, 5, Blockers.IDLE_MS)))
                .containsExactly("NO_FIRST_COMMIT m1 5");
        assertThat(find(new Standing(PARTITION, null, log, 7L, 5L, 5, null))).containsExactly("NO_FIRST_COMMIT m1 5");
        assertThat(find(new Standing(PARTITION, null, log, 7L, 5L, 5, 1L))).isEmpty();
        assertThat(find(new Standing(PARTITION, null, log, 7L, 0L, 0, null))).isEmpty();
        assertThat(find(new Standing(PARTITION, null, new OffsetRange(2, 2), 7L, 5L, 0, Blockers.IDLE_MS), PAYMENTS))
                .containsExactly("TRANSACTION payments 5");
    }

    @Test
    void unreadRecordsWithoutAReaderAreReported() {
        member.setAssignment(0, ORDERS.toBuilder().setTopic("other"));
        assertThat(find(at(5, 7, 7, 0))).containsExactly("UNASSIGNED  2");

        group.clearMembers();
        assertThat(find(at(5, 7, 7, 0))).containsExactly("NO_MEMBERS  2");
    }

    @Test
    void theLogItselfCanBeTheCause() {
        assertThat(find(at(9, 7, 7, 0))).containsExactly("BEYOND_END  0");
        assertThat(find(at(0, 7, 7, 0))).containsExactly("DELETED  2");

        topic.getPartitionsBuilder(0).addReplicas(2).setMinIsr(2);
        assertThat(find(at(7, 7, 7, 0))).containsExactly("UNDER_MIN_ISR  0");
        topic.getPartitionsBuilder(0).setLeader(-1);
        assertThat(find(new Standing(PARTITION, null, null, null, null, 0, null)))
                .containsExactly("OFFLINE  0");
    }

    @Test
    void everyCauseHasPlainTextInWhichNamesStayText() {
        for (Blockers.Cause cause : Blockers.Cause.values()) {
            GroupBlocker text = GroupBlocker.of(new Blockers.Blocker(
                    cause,
                    "$1<age>",
                    "",
                    List.of(new Blockers.Place("orders", 57, 3L)),
                    2,
                    1,
                    false,
                    61_000L,
                    90_000L,
                    BlockerWording.of(cause, true, false)));

            assertThat(text.message() + text.remedy()).doesNotContain("{");
            if (cause == Blockers.Cause.NO_COMMITS) {
                assertThat(text.message())
                        .isEqualTo("Member $1<age> has not committed for 61 s in orders-57 at 3 and 1 more.");
            }
        }
    }

    /** In a log that starts at offset 2. */
    private static Standing at(long committed, long stable, long highWatermark, long ageMs) {
        return at(committed, stable, highWatermark, ageMs, Math.max(0, stable - committed));
    }

    private static Standing at(long committed, long stable, long highWatermark, long ageMs, long readable) {
        CommittedOffset commit = CommittedOffset.newBuilder()
                .setOffset(committed)
                .setCommitTimestampMs(NOW_MS - ageMs)
                .build();
        return new Standing(
                PARTITION,
                commit,
                new OffsetRange(2, stable),
                highWatermark,
                Math.max(0, highWatermark - committed),
                readable,
                ageMs);
    }

    private List<String> find(Standing standing, TransactionInfo... open) {
        Topology topology = Topology.of(DescribeClusterResponse.getDefaultInstance(), List.of(topic.build()));
        return new Blockers(group.build(), topology, NOW_MS)
                .find("billing", List.of(standing), List.of(open)).stream()
                        .map(blocker -> blocker.cause() + " " + blocker.name() + " " + blocker.offsets()
                                + (blocker.shared() ? " shared" : ""))
                        .toList();
    }
}
