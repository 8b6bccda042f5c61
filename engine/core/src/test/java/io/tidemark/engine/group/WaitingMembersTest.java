// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static io.tidemark.engine.group.CoordinatorRig.REBALANCE_MS;
import static io.tidemark.engine.group.CoordinatorRig.SESSION_MS;
import static io.tidemark.engine.group.CoordinatorRig.commit;
import static io.tidemark.engine.group.CoordinatorRig.heartbeat;
import static io.tidemark.engine.group.CoordinatorRig.identity;
import static io.tidemark.engine.group.CoordinatorRig.sync;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.GroupReply.Joined;
import io.tidemark.engine.group.GroupReply.Reconciled;
import io.tidemark.engine.group.KafkaGroupRequest.ClassicHeartbeat;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom a rebalance waits for, and for how long. */
class WaitingMembersTest {
    private static final ByteString SUBSCRIPTION = ByteString.fromHex("0000" + "00000001" + "000161" + "ffffffff");

    private CoordinatorRig rig = new CoordinatorRig();

    @AfterEach
    void accountsForItsMemory() {
        rig.assertBudgetMatchesLog();
    }

    @Test
    void aRebalanceWaitsForAMemberThatHasOnlyBeenGivenItsId() {
        Joined leader = stable("");
        String pending = offer();
        var rejoined = rig.submit(rig.join(leader.memberId(), "", true, "range"));
        rig.commitAll();
        assertThat(rejoined).isNotDone();
        rig.call(rig.join(pending, "", true, "range"));
        assertThat(((Joined) rig.await(rejoined)).members()).hasSize(2);
    }

    @Test
    void aPendingMemberIsAwaitedOnlyUntilItsSessionEndsOrItLeaves() {
        Joined leader = stable("");
        offer();
        var second = rig.submit(rig.join(leader.memberId(), "", true, "range"));
        rig.pass(SESSION_MS);
        rig.call(sync((Joined) rig.await(second)));

        String pending = offer();
        var third = rig.submit(rig.join(leader.memberId(), "", true, "range"));
        assertThat(leave(pending)).isEqualTo(new GroupReply.PerMember(List.of(GroupError.NONE)));
        assertThat(((Joined) rig.await(third)).generation()).isEqualTo(3);
        assertThat(rig.error(rig.join(pending, "", true, "range"))).isEqualTo(GroupError.UNKNOWN_MEMBER);
    }

    @Test
    void aPendingMemberThatAFullGroupRefusesIsNotAwaited() {
        Joined leader = stable("");
        String pending = offer();
        var rejoined = rig.submit(rig.join(leader.memberId(), "", true, "range"));
        for (int i = 1; i < rig.settings.maxMembers(); i++) {
            var unused = rig.submit(rig.join("", "", false, "range"));
        }
        rig.commitAll();
        assertThat(rejoined).isNotDone();

        assertThat(rig.error(rig.join(pending, "", true, "range"))).isEqualTo(GroupError.GROUP_MAX_SIZE_REACHED);

        rig.commitAll();
        assertThat(rejoined).isDone();
    }

    @Test
    void aGroupExistsFromItsFirstIdAndTheIdEndsWithIt() {
        String pending = offer();
        assertThat(rig.error(new GroupRequest.Delete("g"))).isEqualTo(GroupError.NONE);
        stable("pod");
        assertThat(rig.error(rig.join(pending, "", true, "range"))).isEqualTo(GroupError.UNKNOWN_MEMBER);
    }

    @Test
    void theInitialDelayIsExtendedByWholePeriodsUpToTheRebalanceTimeout() {
        rig = new CoordinatorRig(rig.budget, 2_000);
        var first = rig.submit(rig.join("", "", false, "range"));
        for (int elapsedMs = 0; elapsedMs < REBALANCE_MS; elapsedMs += 100) {
            if (elapsedMs == 100 || elapsedMs == 3_900 || elapsedMs == 4_900) {
                var unused = rig.submit(rig.join("", "", false, "range"));
            }
            rig.commitAll();
            assertThat(first).isNotDone();
            rig.pass(100);
        }
        assertThat(((Joined) rig.await(first)).members()).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theInitialDelayEndsWhenTheLastPendingMemberExpiresButNotWhenItJoins(boolean joins) {
        rig = new CoordinatorRig(rig.budget, 2 * SESSION_MS);
        String pending = offer();
        var first = rig.submit(rig.join("", "", false, "range"));
        if (joins) {
            var unused = rig.submit(rig.join(pending, "", true, "range"));
        }
        rig.pass(SESSION_MS - 1);
        rig.commitAll();
        assertThat(first).isNotDone();
        rig.pass(1);
        rig.commitAll();
        assertThat(first.isDone()).isEqualTo(!joins);
    }

    @Test
    void aRebalanceThatOutlastsItsMembersIsCompletedByTheNextCoordinator() {
        rig = new CoordinatorRig(rig.budget, 2_000);
        KafkaGroupRequest.Join join = rig.join("", "", false, "range");
        var unused = rig.submit(join);
        leave(join.newMemberId());
        assertThat(rig.error(new GroupRequest.Delete("g"))).isEqualTo(GroupError.GROUP_NOT_EMPTY);
        rig.failOver(true);
        rig.pass(1);
        rig.commitAll();
        assertThat(rig.group().phase()).isEqualTo(Group.Phase.EMPTY);
        assertThat(rig.group().groupEpoch()).isEqualTo(1);
    }

    @Test
    void staticMembersThatAllMissedTheDeadlineGetAnotherOneTogether() {
        Joined one = stable("one");
        var waiting = rig.submit(rig.join("", "two", true, "range"));
        one = (Joined) rig.call(rig.join(one.memberId(), "one", true, "range"));
        Joined two = (Joined) rig.await(waiting);
        KafkaGroupRequest.Join visitor = rig.join("", "", false, "range");
        var unused = rig.submit(visitor);
        leave(visitor.newMemberId());
        keepAlive(REBALANCE_MS + 1_000, one, two);

        var first = rig.submit(rig.join(one.memberId(), "one", true, "range"));
        rig.commitAll();
        assertThat(first).isNotDone();
        rig.call(rig.join(two.memberId(), "two", true, "range"));
        assertThat(((Joined) rig.await(first)).generation()).isEqualTo(one.generation() + 1);
    }

    @Test
    void aGenerationRenewsTheSessionOfAStaticMemberThatMissedIt() {
        Joined absent = stable("pod");
        var waiting = rig.submit(rig.join("", "", false, "range"));
        keepAlive(REBALANCE_MS, absent);
        assertThat(((Joined) rig.await(waiting)).members()).hasSize(2);
        rig.pass(SESSION_MS - 1);
        rig.commitAll();
        assertThat(rig.group().memberCount()).isEqualTo(2);
    }

    @Test
    void aStaticMemberThatIsReplacedWhileItWaitsForItsAssignmentIsFenced() {
        Joined leader = stable("");
        var joining = rig.submit(rig.join("", "pod", true, "range"));
        rig.call(rig.join(leader.memberId(), "", true, "range"));
        var syncing = rig.submit(sync((Joined) rig.await(joining)));
        var unused = rig.submit(rig.join("", "pod", true, "range"));
        assertThat(rig.await(syncing)).isEqualTo(Membership.failed(GroupError.FENCED_INSTANCE));
    }

    @Test
    void aNewMemberWaitsFiveMinutesAtMost() {
        Joined slow = (Joined) rig.call(consumer("slow", SUBSCRIPTION, 3_600_000));
        var waiting = rig.submit(consumer("new", SUBSCRIPTION, 3_600_000));
        keepAlive(300_000, slow);
        assertThat(rig.await(waiting)).isEqualTo(Membership.failed(GroupError.UNKNOWN_MEMBER));
    }

    @Test
    void aClassicMemberOfAConsumerGroupThatNeverSyncsIsRemoved() {
        rig.call(heartbeat(new Identity("c", "", 0), "none", new TreeSet<>()));
        Joined classic = (Joined) rig.call(consumer("old", SUBSCRIPTION, REBALANCE_MS));
        for (int elapsedMs = 0; elapsedMs < REBALANCE_MS; elapsedMs += 1_000) {
            rig.call(heartbeat(new Identity("c", "", 0), "none", new TreeSet<>()));
            keepAlive(1_000, classic);
        }
        assertThat(rig.group().members()).containsOnlyKeys("c");
    }

    @Test
    void aRefusedSyncDoesNotRenewTheSessionInAConsumerGroup() {
        rig.call(heartbeat(new Identity("c", "", 0), "none", new TreeSet<>()));
        Joined classic = (Joined) rig.call(consumer("old", SUBSCRIPTION, REBALANCE_MS));
        rig.pass(SESSION_MS - 1);
        rig.call(heartbeat(new Identity("c", "", 0), "none", new TreeSet<>()));
        rig.call(heartbeat(new Identity("d", "", 0), "none", new TreeSet<>()));
        assertThat(rig.error(sync(classic))).isEqualTo(GroupError.REBALANCE_IN_PROGRESS);
        rig.pass(2);
        rig.commitAll();
        assertThat(rig.group().members()).containsOnlyKeys("c", "d");
    }

    @Test
    void theOffsetsOfAConsumerWithAnUnreadableSubscriptionCannotBeDeleted() {
        Joined member = (Joined) rig.call(consumer("odd", ByteString.EMPTY, REBALANCE_MS));
        rig.call(sync(member));
        PartitionKey key = TestTopics.key("a", 0);
        assertThat(((GroupReply.PerPartition) rig.call(new GroupRequest.DeleteOffsets("g", List.of(key)))).errors())
                .isEqualTo(Map.of(key, GroupError.GROUP_NOT_EMPTY));
    }

    @Test
    void anEarlierEpochMayCommitExactlyThePartitionsThatWereOwnedEverSince() {
        Reconciled member = (Reconciled) rig.call(heartbeat(new Identity("c", "", 0), "none", new TreeSet<>()));
        int before = member.memberEpoch();
        member = (Reconciled) rig.call(heartbeat(new Identity("c", "", before), "a", null));
        int since = member.memberEpoch();
        assertThat(rig.error(commit(new Identity("c", "", before), 1))).isEqualTo(GroupError.STALE_MEMBER_EPOCH);
        for (String other : List.of("d", "e")) {
            rig.call(heartbeat(new Identity(other, "", 0), "none", new TreeSet<>()));
            member = (Reconciled) rig.call(heartbeat(new Identity("c", "", member.memberEpoch()), null, null));
        }
        assertThat(member.memberEpoch()).isEqualTo(since + 2);
        assertThat(rig.error(commit(new Identity("c", "", since), 2))).isEqualTo(GroupError.NONE);
    }

    private static KafkaGroupRequest.Join consumer(String id, ByteString subscription, int rebalanceMs) {
        var member = new ClassicMember(
                "",
                "client",
                "/host",
                SESSION_MS,
                rebalanceMs,
                List.of(new ClassicMember.Protocol("range", subscription)));
        return new KafkaGroupRequest.Join("g", "", id, ConsumerProtocol.TYPE, member, false, false);
    }

    private void keepAlive(int durationMs, Joined... members) {
        for (int elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 1_000) {
            for (Joined member : members) {
                rig.call(new ClassicHeartbeat("g", identity(member)));
            }
            rig.pass(1_000);
            rig.commitAll();
        }
    }

    private String offer() {
        return ((GroupReply.MemberIdRequired) rig.call(rig.join("", "", true, "range"))).memberId();
    }

    private GroupReply leave(String memberId) {
        return rig.call(new KafkaGroupRequest.RemoveMembers("g", List.of(new Identity(memberId, "", -1))));
    }

    private Joined stable(String instanceId) {
        Joined joined = (Joined) rig.call(rig.join("", instanceId, false, "range"));
        rig.call(sync(joined));
        return joined;
    }
}
