// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static io.tidemark.engine.group.CoordinatorRig.commit;
import static io.tidemark.engine.group.CoordinatorRig.identity;
import static io.tidemark.engine.group.CoordinatorRig.sync;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.GroupReply.Joined;
import io.tidemark.engine.group.KafkaGroupRequest.ClassicHeartbeat;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClassicProtocolTest {
    private CoordinatorRig rig = new CoordinatorRig();

    @Test
    void aMemberCountsOnlyAfterItConfirmsItsId() {
        var offer = (GroupReply.MemberIdRequired) rig.call(rig.join("", "", true, "range"));
        assertThat(rig.group().memberCount()).isZero();
        assertThat(rig.error(rig.join("invented", "", true, "range"))).isEqualTo(GroupError.UNKNOWN_MEMBER);
        assertThat(((Joined) rig.call(rig.join(offer.memberId(), "", true, "range"))).leaderId())
                .isEqualTo(offer.memberId());
    }

    @Test
    void theFirstRebalanceWaitsForMoreMembersAndSelectsTheMostPreferredProtocol() {
        rig = new CoordinatorRig(rig.budget, 1_000);
        var first = rig.submit(rig.join("", "", false, "own", "range", "sticky"));
        rig.pass(900);
        var second = rig.submit(rig.join("", "", false, "sticky", "range"));
        rig.pass(900);
        var third = rig.submit(rig.join("", "", false, "sticky", "range"));
        assertThat(rig.error(rig.join("", "", false, "own"))).isEqualTo(GroupError.INCONSISTENT_PROTOCOL);
        rig.pass(200);
        rig.pass(1_000);
        assertThat(((Joined) rig.await(first)).members()).hasSize(3);
        assertThat(((Joined) rig.await(second)).members()).isEmpty();
        assertThat(((Joined) rig.await(third)).protocolName()).isEqualTo("sticky");
    }

    @Test
    void anAssignmentIsReturnedOnceCommittedAndSurvivesFailover() {
        Joined member = (Joined) rig.call(rig.join("", "", false, "range"));
        var pending = rig.submit(sync(member));
        assertThat(pending).isNotDone();
        GroupReply assignment = rig.await(pending);
        rig.failOver(false);
        assertThat(rig.error(new ClassicHeartbeat("g", identity(member)))).isEqualTo(GroupError.NONE);
        assertThat(rig.call(sync(member))).isEqualTo(assignment);
    }

    @Test
    void aWaitingJoinOutlivesItsSessionAndAMemberThatNeverRejoinsIsRemoved() {
        Joined slow = stable("");
        var waiting = rig.submit(rig.join("", "", false, "range"));
        for (int i = 0; i < 5; i++) {
            assertThat(rig.error(new ClassicHeartbeat("g", identity(slow))))
                    .isEqualTo(GroupError.REBALANCE_IN_PROGRESS);
            rig.pass(1_000);
        }
        assertThat(((Joined) rig.await(waiting)).members()).hasSize(1).doesNotContainKey(slow.memberId());
    }

    @Test
    void aLeaderThatNeverSyncsIsRemoved() {
        Joined leader = (Joined) rig.call(rig.join("", "", false, "range"));
        for (int i = 0; i < 5; i++) {
            assertThat(rig.error(new ClassicHeartbeat("g", identity(leader)))).isEqualTo(GroupError.NONE);
            rig.pass(1_000);
        }
        assertThat(rig.error(sync(leader))).isEqualTo(GroupError.UNKNOWN_MEMBER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStaticMemberTakesOverWithoutARebalanceAndFencesItsPredecessor(boolean canSkipAssignment) {
        Joined old = stable("pod");
        GroupReply assignment = rig.call(sync(old));
        Joined next = (Joined) rig.call(rig.join("", "pod", canSkipAssignment, "range"));
        assertThat(next.generation()).isEqualTo(old.generation());
        assertThat(next.skipAssignment()).isEqualTo(canSkipAssignment);
        assertThat(next.leaderId()).isEqualTo(canSkipAssignment ? next.memberId() : old.memberId());
        assertThat(rig.call(sync(next))).isEqualTo(assignment);
        assertThat(rig.error(commit(new Identity(old.memberId(), "pod", old.generation()), 1)))
                .isEqualTo(GroupError.FENCED_INSTANCE);
    }

    @ParameterizedTest
    @CsvSource({"a b, b a, false", "a, a b, true", "a b, a, true", "a, b, true"})
    void aStaticConsumerThatRestartsWithOtherTopicsStartsARebalance(String before, String after, boolean rebalances) {
        Joined old = (Joined) rig.call(staticConsumer("old", before));
        rig.call(sync(old));
        Joined next = (Joined) rig.call(staticConsumer("new", after));
        assertThat(next.generation()).isEqualTo(old.generation() + (rebalances ? 1 : 0));
        assertThat(next.skipAssignment()).isEqualTo(!rebalances);
    }

    /** The member id also serves as the subscription's user data, which must not count as a change. */
    private static KafkaGroupRequest.Join staticConsumer(String memberId, String topics) {
        String[] names = topics.split(" ", -1);
        ByteBuffer subscription = ByteBuffer.allocate(64).putShort((short) 0).putInt(names.length);
        for (String name : names) {
            subscription.putShort((short) name.length()).put(name.getBytes(UTF_8));
        }
        subscription.putInt(memberId.length()).put(memberId.getBytes(UTF_8));
        var protocol = new ClassicMember.Protocol("range", ByteString.copyFrom(subscription.flip()));
        var member = new ClassicMember("pod", "client", "/host", 3_000, 5_000, List.of(protocol));
        return new KafkaGroupRequest.Join("g", "", memberId, ConsumerProtocol.TYPE, member, true, true);
    }

    @Test
    void commitsNeedTheCurrentGenerationAndItsAssignment() {
        Joined first = stable("");
        assertThat(rig.error(commit(new Identity("", "", -1), 1))).isEqualTo(GroupError.UNKNOWN_MEMBER);
        var second = rig.submit(rig.join("", "", false, "range"));
        assertThat(rig.error(commit(identity(first), 2))).isEqualTo(GroupError.NONE);
        rig.call(rig.join(first.memberId(), "", false, "range"));
        assertThat(rig.error(commit(identity(first), 3))).isEqualTo(GroupError.ILLEGAL_GENERATION);
        assertThat(rig.error(commit(identity((Joined) rig.await(second)), 4)))
                .isEqualTo(GroupError.REBALANCE_IN_PROGRESS);
        assertThat(rig.group().offsets().values())
                .extracting(CommittedOffset::offset)
                .containsExactly(2L);
    }

    @Test
    void theProtocolsOfAnUnknownMemberAreCheckedOnlyIfTheGroupExists() {
        assertThat(rig.error(rig.join("stranger", "", false))).isEqualTo(GroupError.UNKNOWN_MEMBER);
        stable("pod");
        assertThat(rig.error(rig.join("stranger", "", false))).isEqualTo(GroupError.INCONSISTENT_PROTOCOL);
    }

    @Test
    void onlyAnEmptyGroupChangesProtocolAndItKeepsItsOffsets() {
        rig.call(commit(identity(stable("pod")), 7));
        var consumer = CoordinatorRig.heartbeat(new Identity("c", "", 0), "a", new TreeSet<>());
        assertThat(rig.error(consumer)).isEqualTo(GroupError.INCONSISTENT_PROTOCOL);
        assertThat(rig.error(new GroupRequest.Delete("g"))).isEqualTo(GroupError.GROUP_NOT_EMPTY);
        rig.call(new KafkaGroupRequest.RemoveMembers("g", List.of(new Identity("", "pod", -1))));
        assertThat(rig.error(consumer)).isEqualTo(GroupError.NONE);
        assertThat(rig.error(rig.join("", "", false, "range"))).isEqualTo(GroupError.INCONSISTENT_PROTOCOL);
        assertThat(rig.group().usesConsumerProtocol()).isTrue();
        assertThat(rig.group().offsets()).hasSize(1);
    }

    private Joined stable(String instanceId) {
        Joined joined = (Joined) rig.call(rig.join("", instanceId, false, "range"));
        assertThat(rig.call(sync(joined))).isInstanceOf(GroupReply.Synced.class);
        return joined;
    }
}
