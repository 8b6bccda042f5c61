// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupBudgetTest {
    private final GroupBudget budget = new GroupBudget(200_000, 2);
    private final CoordinatorRig rig = new CoordinatorRig(budget, 0);

    @Test
    void aFullBrokerRefusesNewOffsetsButServesExistingGroups() {
        fillWithOffsets();
        assertThat(new CoordinatorRig(budget, 0).error(commit("other", 0, 50)))
                .isEqualTo(GroupError.STATE_LIMIT_REACHED);
        rig.failOver(false);
        assertThat(rig.error(commit("g", 0, 50))).isEqualTo(GroupError.NONE);
        assertThat(rig.error(join("m", "a", 0))).isEqualTo(GroupError.NONE);
        rig.assertBudgetMatchesLog();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGroupLargerThanABatchCanBeDeletedAndCanExpire(boolean isDeleted) {
        fillWithOffsets();
        if (isDeleted) {
            assertThat(rig.error(new GroupRequest.Delete("g"))).isEqualTo(GroupError.NONE);
        } else {
            rig.pass(2_000_000);
        }
        rig.assertBudgetMatchesLog();
        assertThat(budget.offsetBytes()).isZero();
    }

    @Test
    void protocolBytesCountUntilTheirMembersExpire() {
        assertThat(IntStream.range(0, 12).mapToObj(i -> rig.error(join("m" + i, "none", 10_000))))
                .startsWith(GroupError.NONE)
                .endsWith(GroupError.STATE_LIMIT_REACHED);
        assertThat(budget.memberBytes()).isLessThanOrEqualTo(budget.memberLimitBytes());
        CoordinatorRig other = new CoordinatorRig(budget, 0);
        GroupRequest classic = other.join("", "", false, "x".repeat(4_000));
        assertThat(other.error(classic)).isEqualTo(GroupError.STATE_LIMIT_REACHED);
        rig.pass(CoordinatorRig.SESSION_MS);
        assertThat(other.error(classic)).isEqualTo(GroupError.NONE);
    }

    @Test
    void aMemberCanLeaveWhileTheAssignmentExceedsTheBudget() {
        rig.call(join("stays", "later", 0));
        rig.call(join("leaves", "later", 0));
        rig.topics(new TestTopics().with("later", 2_000));
        assertThat(rig.error(new GroupRequest.Leave("g", "leaves", false))).isEqualTo(GroupError.NONE);
        assertThat(rig.group().members()).containsOnlyKeys("stays");
        assertThat(budget.memberBytes()).isLessThanOrEqualTo(budget.memberLimitBytes());
        rig.assertBudgetMatchesLog();
    }

    @Test
    void aStalledLogRefusesWritesUntilItCatchesUp() {
        var replies = IntStream.range(0, 30)
                .mapToObj(i -> rig.submit(commit("g", 0, 50)))
                .toList();
        assertThat(replies.get(29)).isCompletedWithValue(Membership.failed(GroupError.COORDINATOR_NOT_AVAILABLE));
        rig.commitAll();
        assertThat(rig.error(commit("g", 0, 50))).isEqualTo(GroupError.NONE);
    }

    private void fillWithOffsets() {
        assertThat(IntStream.range(0, 40).mapToObj(i -> rig.error(commit("g", 50 * i, 50))))
                .startsWith(GroupError.NONE)
                .endsWith(GroupError.STATE_LIMIT_REACHED);
        assertThat(budget.offsetBytes()).isLessThanOrEqualTo(budget.offsetLimitBytes());
    }

    private static GroupRequest commit(String groupId, int first, int count) {
        SortedMap<PartitionKey, CommittedOffset> offsets = new TreeMap<>();
        IntStream.range(first, first + count)
                .forEach(
                        partition -> offsets.put(TestTopics.key("wide", partition), new CommittedOffset(1, -1, "", 0)));
        return new GroupRequest.Commit(groupId, "", "", 0, 0, OptionalInt.empty(), offsets);
    }

    private static GroupRequest join(String memberId, String topic, int protocolBytes) {
        Member member = new Member(
                "", "", "", new TreeSet<>(List.of(topic)), 5_000, "", "", ByteString.copyFrom(new byte[protocolBytes]));
        return new GroupRequest.Heartbeat("g", memberId, 0, member, 0, 0, 0);
    }
}
