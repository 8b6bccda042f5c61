// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static io.tidemark.engine.group.CoordinatorRig.REBALANCE_MS;
import static io.tidemark.engine.group.CoordinatorRig.SESSION_MS;
import static io.tidemark.engine.group.CoordinatorRig.commit;
import static io.tidemark.engine.group.CoordinatorRig.identity;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.GroupReply.Joined;
import io.tidemark.engine.group.GroupReply.Reconciled;
import io.tidemark.engine.group.KafkaGroupRequest.ClassicHeartbeat;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.engine.memory.Account;
import io.tidemark.metadata.image.PartitionKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtocolMigrationTest {
    private static final GroupTopics TOPICS = new TestTopics().with("a", 6).build();
    private static final SortedSet<PartitionKey> ALL = Subscribed.partitions(TOPICS, "a");

    private CoordinatorRig rig = new CoordinatorRig();

    @AfterEach
    void accountsForItsMemory() {
        rig.assertBudgetMatchesLog();
    }

    @Test
    void aNewConsumerGetsPartitionsOnlyAfterTheClassicMemberHasRevokedThem() {
        Joined old = classicOwnerOfAll();
        Reconciled added = consumer(0);
        assertThat(added.assignment()).isEmpty();
        assertThat(added.memberEpoch()).isEqualTo(old.generation() + 1);
        rig.failOver(true);
        assertThat(rig.error(commit(identity(old), 5))).isEqualTo(GroupError.NONE);
        assertThat(rig.error(new ClassicHeartbeat("g", identity(old)))).isEqualTo(GroupError.REBALANCE_IN_PROGRESS);

        SortedSet<PartitionKey> kept = assignmentOf((Joined) rig.call(join("old", ALL)));
        assertThat(kept).hasSize(3);
        assertThat(consumer(added.memberEpoch()).assignment()).isNullOrEmpty();

        Joined rejoined = (Joined) rig.call(join("old", kept));
        assertThat(consumer(added.memberEpoch()).assignment()).hasSize(3).doesNotContainAnyElementsOf(kept);
        assertThat(rig.error(new ClassicHeartbeat("g", identity(rejoined)))).isEqualTo(GroupError.NONE);
        for (PartitionKey key : ALL) {
            var late = new KafkaGroupRequest.CommitOffsets(
                    "g", identity(old), new TreeMap<>(Map.of(key, new CommittedOffset(6, -1, "", 1_000))), true);
            assertThat(rig.error(late)).isEqualTo(kept.contains(key) ? GroupError.NONE : GroupError.ILLEGAL_GENERATION);
        }
    }

    @Test
    void theGroupReturnsToTheClassicProtocolWhenTheLastNewConsumerLeaves() {
        Joined old = classicOwnerOfAll();
        consumer(0);
        consumer(-1);
        assertThat(rig.group().usesConsumerProtocol()).isFalse();
        assertThat(rig.error(commit(identity(old), 5))).isEqualTo(GroupError.NONE);
        assertThat(rig.error(new ClassicHeartbeat("g", identity(old)))).isEqualTo(GroupError.REBALANCE_IN_PROGRESS);
        assertThat(((Joined) rig.call(join("old", ALL))).leaderId()).isEqualTo("old");
    }

    @Test
    void onlyARemovalExcusesAMemberThatOneBatchDropsAndAdmitsAgain() {
        Joined old = classicOwnerOfAll();
        consumer(0);

        inOneBatch(old, heartbeat(-1), heartbeat(0));
        assertThat(rig.takeReadmission("old")).isFalse();

        inOneBatch(
                old, new KafkaGroupRequest.RemoveMembers("g", List.of(new Identity("old", "", -1))), join("old", ALL));
        assertThat(rig.takeReadmission("old")).isTrue();
    }

    /** They wait for an offset commit that is in flight. */
    private void inOneBatch(Joined committer, GroupRequest first, GroupRequest second) {
        var unused = List.of(rig.submit(commit(identity(committer), 5)), rig.submit(first));
        assertThat(rig.await(rig.submit(second))).isNotInstanceOf(GroupReply.Failed.class);
        assertThat(rig.group().members()).containsKeys("old", "new");
    }

    @Test
    void aWaitingJoinGetsRebalanceInProgressWhenTheGroupChangesProtocol() {
        classicOwnerOfAll();
        CompletableFuture<GroupReply> waiting = rig.submit(firstJoin("second"));
        consumer(0);
        assertThat(rig.await(waiting)).isEqualTo(Membership.failed(GroupError.REBALANCE_IN_PROGRESS));
    }

    @Test
    void aStaticMemberThatRestartsDuringARebalanceKeepsItsPartitionsInTheConversion() {
        KafkaGroupRequest.Join first = staticJoin("old");
        Joined old = (Joined) rig.call(first);
        Joined second = secondMemberBeside(old, first.member());
        rig.call(new KafkaGroupRequest.Sync(
                "g",
                new Identity("old", "", second.generation()),
                null,
                null,
                Map.of("old", ConsumerProtocol.assignment(first.member(), ALL, TOPICS))));
        // The rebalance lasts, because the second member does not rejoin.
        CompletableFuture<GroupReply> third = rig.submit(firstJoin("third"));
        CompletableFuture<GroupReply> restarted = rig.submit(staticJoin("restarted"));

        assertThat(consumer(0).assignment()).isEmpty();
        assertThat(rig.group().current("restarted").assigned()).isEqualTo(ALL);
        assertThat(List.of(rig.await(third), rig.await(restarted)))
                .containsOnly(Membership.failed(GroupError.REBALANCE_IN_PROGRESS));
    }

    @Test
    void aPartitionThatACooperativeMemberIsRevokingStaysWithItInTheConversion() {
        classicOwnerOfAll();
        Joined old = (Joined) rig.call(join("old", ALL));
        Set<PartitionKey> kept = Set.of(ALL.first());
        rig.call(new KafkaGroupRequest.Sync(
                "g", identity(old), null, null, Map.of("old", ConsumerProtocol.assignment(member(ALL), kept, TOPICS))));

        Reconciled added = consumer(0);
        assertThat(added.assignment()).isEmpty();
        assertThat(rig.error(commit(identity(old), 5))).isEqualTo(GroupError.NONE);

        rig.call(join("old", kept));
        assertThat(consumer(added.memberEpoch()).assignment()).hasSize(3).doesNotContainAnyElementsOf(kept);
    }

    @Test
    void aClassicMemberThatNeverRejoinsIsRemoved() {
        Joined old = classicOwnerOfAll();
        int epoch = consumer(0).memberEpoch();
        for (int ms = 0; ms < REBALANCE_MS; ms += 1_000) {
            rig.call(new ClassicHeartbeat("g", identity(old)));
            epoch = consumer(epoch).memberEpoch();
            rig.pass(1_000);
        }
        assertThat(consumer(epoch).assignment()).isEqualTo(ALL);
    }

    @Test
    void sessionsThatExpireTogetherLeaveAnEmptyGroup() {
        classicOwnerOfAll();
        consumer(0);
        for (int i = 0; i < 2; i++) {
            rig.pass(SESSION_MS);
            rig.commitAll();
        }
        assertThat(rig.group().hasMembers()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void thePolicyDecidesWhetherAGroupWithMembersUpgrades(boolean allowsUpgrade, boolean allowsDowngrade) {
        usePolicy(allowsUpgrade, allowsDowngrade);
        classicOwnerOfAll();
        GroupReply reply = rig.call(heartbeat(0));
        assertThat(rig.group().usesConsumerProtocol()).isEqualTo(allowsUpgrade);
        if (!allowsUpgrade) {
            assertThat(((GroupReply.Failed) reply).toString()).contains("group.consumer.migration.policy");
            rig.call(new KafkaGroupRequest.RemoveMembers("g", List.of(new Identity("old", "", -1))));
            assertThat(consumer(0).assignment()).isEqualTo(ALL);
        }
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true"})
    void thePolicyDecidesWhetherAGroupWithMembersDowngrades(boolean allowsUpgrade, boolean allowsDowngrade) {
        usePolicy(allowsUpgrade, allowsDowngrade);
        consumer(0);
        rig.call(firstJoin("old"));
        consumer(-1);
        assertThat(rig.group().usesClassicProtocol()).isEqualTo(allowsDowngrade);
        if (!allowsDowngrade) {
            assertThat(assignmentOf((Joined) rig.call(join("old", Set.of())))).isEqualTo(ALL);
        }
    }

    @Test
    void withoutMigrationAClassicMemberJoinsOnlyOnceTheOthersHaveLeft() {
        usePolicy(false, false);
        consumer(0);
        assertThat(rig.error(firstJoin("old"))).isEqualTo(GroupError.INCONSISTENT_PROTOCOL);
        consumer(-1);
        assertThat(rig.error(firstJoin("old"))).isEqualTo(GroupError.NONE);
    }

    @Test
    void aRefusedUpgradeNamesTheMemberWithACustomAssignor() {
        Joined old = (Joined) rig.call(firstJoin("old"));
        ByteString withUserData = ByteString.fromHex("0001" + "00000000" + "00000001" + "ff");
        rig.call(new KafkaGroupRequest.Sync("g", identity(old), null, null, Map.of("old", withUserData)));
        assertThat(((GroupReply.Failed) rig.call(heartbeat(0))).toString())
                .contains("member old uses a custom assignor");
        assertThat(rig.group().usesClassicProtocol()).isTrue();
    }

    private void usePolicy(boolean allowsUpgrade, boolean allowsDowngrade) {
        rig = new CoordinatorRig(
                new GroupBudget(1 << 24, 1, (held, used, capacity) -> true, Account.ALONE),
                new ClassicSettings(1_000, 60_000, 0, allowsUpgrade, allowsDowngrade));
    }

    private Joined classicOwnerOfAll() {
        KafkaGroupRequest.Join join = firstJoin("old");
        Joined joined = (Joined) rig.call(join);
        rig.call(new KafkaGroupRequest.Sync(
                "g",
                identity(joined),
                null,
                null,
                Map.of("old", ConsumerProtocol.assignment(join.member(), ALL, TOPICS))));
        return joined;
    }

    private Joined secondMemberBeside(Joined leader, ClassicMember member) {
        CompletableFuture<GroupReply> second = rig.submit(firstJoin("second"));
        rig.call(new KafkaGroupRequest.Join("g", leader.memberId(), "unused", "consumer", member, false, false));
        return (Joined) rig.await(second);
    }

    private static KafkaGroupRequest.Join staticJoin(String id) {
        ClassicMember member = new ClassicMember(
                "instance",
                "client",
                "/host",
                SESSION_MS,
                REBALANCE_MS,
                member(Set.of()).protocols());
        return new KafkaGroupRequest.Join("g", "", id, "consumer", member, false, false);
    }

    private SortedSet<PartitionKey> assignmentOf(Joined joined) {
        return requireNonNull(ConsumerProtocol.plainAssignment(
                ((GroupReply.Synced) rig.call(CoordinatorRig.sync(joined))).assignment(), TOPICS));
    }

    private Reconciled consumer(int epoch) {
        return (Reconciled) rig.call(heartbeat(epoch));
    }

    private static GroupRequest heartbeat(int epoch) {
        return CoordinatorRig.heartbeat(new Identity("new", "", epoch), "a", new TreeSet<>());
    }

    private static KafkaGroupRequest.Join firstJoin(String id) {
        return new KafkaGroupRequest.Join("g", "", id, "consumer", member(Set.of()), false, false);
    }

    private static KafkaGroupRequest.Join join(String id, Set<PartitionKey> owned) {
        return new KafkaGroupRequest.Join("g", id, "unused", "consumer", member(owned), false, false);
    }

    /** Subscribes to the topic {@code a}, in version 1. */
    static ClassicMember member(Set<PartitionKey> owned) {
        ByteBuffer bytes = ByteBuffer.allocate(64).putShort((short) 1);
        bytes.putInt(1).putShort((short) 1).put((byte) 'a').putInt(-1);
        bytes.putInt(1).putShort((short) 1).put((byte) 'a').putInt(owned.size());
        owned.forEach(key -> bytes.putInt(key.partition()));
        return new ClassicMember(
                "",
                "client",
                "/host",
                SESSION_MS,
                REBALANCE_MS,
                List.of(new ClassicMember.Protocol("range", ByteString.copyFrom(bytes.flip()))));
    }
}
