// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.Account;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupBudgetTest {
    private final GroupBudget budget = new GroupBudget(200_000, 2, (held, used, capacity) -> true, Account.ALONE);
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

    @Test
    void oneUsersUnreplicatedCommitsLeaveRoomForAnothers() {
        CoordinatorRig shared = new CoordinatorRig(new GroupBudget(200_000, 2, FairShare::allows, Account.ALONE), 0);
        List<CompletableFuture<GroupReply>> replies = new ArrayList<>();
        shared.budget.onBehalfOf(
                "greedy", () -> IntStream.range(0, 30).forEach(i -> replies.add(shared.submit(commit("g", 0, 50)))));
        assertThat(replies.get(29)).isCompletedWithValue(Membership.failed(GroupError.COORDINATOR_NOT_AVAILABLE));
        assertThat(shared.budget.isBacklogged("greedy")).isTrue();

        shared.budget.onBehalfOf(
                "tenant", () -> assertThat(shared.error(commit("t", 0, 50))).isEqualTo(GroupError.NONE));
        assertThat(shared.budget.isBacklogged("greedy")).isFalse();
    }

    /** The number of groups of 10 offsets that the user can create. */
    private static long createGroups(CoordinatorRig coordinator, String user, String prefix) {
        List<GroupError> errors = new ArrayList<>();
        coordinator.budget.onBehalfOf(user, () -> IntStream.range(0, 120)
                .forEach(i -> errors.add(coordinator.error(commit(prefix + i, 0, 10)))));
        assertThat(errors).endsWith(GroupError.STATE_LIMIT_REACHED);
        return errors.stream().filter(GroupError.NONE::equals).count();
    }

    @Test
    void oneUserLeavesRoomForOthersAlsoAfterAFailover() {
        CoordinatorRig shared = new CoordinatorRig(new GroupBudget(200_000, 2, FairShare::allows, Account.ALONE), 0);
        long greedy = createGroups(shared, "greedy", "a");
        assertThat(shared.budget.offsetBytes()).isBetween(165_000L, 175_000L);

        shared.failOver(false);
        assertThat(createGroups(shared, "greedy", "b")).isLessThanOrEqualTo(1);
        assertThat(createGroups(shared, "tenant", "c")).isPositive().isLessThan(greedy);
        assertThat(createGroups(shared, "", "d")).isPositive();
    }

    @Test
    void storedUsersKeepTheirOwnSharesAfterAFailoverAndLeaveWithTheirGroups() {
        CoordinatorRig shared = new CoordinatorRig(new GroupBudget(200_000, 2, FairShare::allows, Account.ALONE), 0);
        createGroups(shared, "greedy", "a");

        shared.failOver(false);
        assertThat(createGroups(shared, "greedy", "b")).isZero();
        // Without the stored users, the first user's groups would count for this one too, and allow it a single group.
        assertThat(createGroups(shared, "tenant", "c")).isGreaterThan(5);

        shared.failOver(false);
        IntStream.range(0, 120).forEach(i -> shared.call(new GroupRequest.Delete("a" + i)));
        Groups left = shared.log();
        assertThat(left.users()).containsOnlyKeys(left.byId().keySet()).doesNotContainValue("greedy");
        assertThat(left.users().entrySet()).isNotEmpty().allSatisfy(user -> {
            GroupRecord record = new GroupRecord.User(user.getKey(), user.getValue());
            assertThat(GroupRecordCodec.decode(GroupRecordCodec.key(record), GroupRecordCodec.value(record)))
                    .isEqualTo(record);
        });
        shared.assertBudgetMatchesLog();
    }

    @Test
    void deletingItsGroupsReturnsAUsersShare() {
        CoordinatorRig shared = new CoordinatorRig(new GroupBudget(200_000, 2, FairShare::allows, Account.ALONE), 0);
        long first = createGroups(shared, "greedy", "a");
        IntStream.range(0, 120).forEach(i -> shared.call(new GroupRequest.Delete("a" + i)));

        assertThat(createGroups(shared, "greedy", "b")).isEqualTo(first);
    }

    @Test
    void oneUsersMembersLeaveRoomForAnothers() {
        CoordinatorRig shared = new CoordinatorRig(new GroupBudget(200_000, 2, FairShare::allows, Account.ALONE), 0);
        CoordinatorRig other = new CoordinatorRig(shared.budget, 0);
        shared.budget.onBehalfOf("greedy", () -> assertThat(IntStream.range(0, 45)
                        .mapToObj(i -> shared.error(join("m" + i, "none", 1_000)))
                        .toList())
                .endsWith(GroupError.STATE_LIMIT_REACHED));

        shared.budget.onBehalfOf(
                "tenant", () -> assertThat(other.error(join("m", "a", 1_000))).isEqualTo(GroupError.NONE));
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
        return new GroupRequest.Commit(
                groupId,
                "",
                "",
                0,
                0,
                OptionalInt.empty(),
                offsets,
                Collections.emptySortedMap(),
                Collections.emptySortedMap());
    }

    private static GroupRequest join(String memberId, String topic, int protocolBytes) {
        Member member = new Member(
                "", "", "", new TreeSet<>(List.of(topic)), 5_000, "", "", ByteString.copyFrom(new byte[protocolBytes]));
        return new GroupRequest.Heartbeat("g", memberId, 0, member, 0, 0, 0);
    }
}
