// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.GroupRequest.CommitInTransaction;
import io.tidemark.engine.group.GroupRequest.EndTransaction;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.engine.memory.Account;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionalOffsetsTest {
    private static final PartitionKey KEY = TestTopics.key("a", 0);
    private static final Identity NOBODY = new Identity("", "", -1);
    private static final long COMMIT_TIME_MS = 1_234;

    private CoordinatorRig rig = new CoordinatorRig();

    @Test
    void offsetsTakeEffectWithTheCommitMarkerAndBearItsTime() {
        assertThat(rig.error(send(1, 1, 10))).isEqualTo(GroupError.NONE);
        assertThat(rig.group().offsets()).isEmpty();
        assertThat(rig.group().isPending(KEY)).isTrue();
        rig.assertBudgetMatchesLog();
        rig.failOver(false);
        rig.call(end(1, 1, true));
        assertThat(rig.group().offsets().get(KEY)).isEqualTo(new CommittedOffset(10, 3, "m", COMMIT_TIME_MS));
        assertThat(rig.group().isPending(KEY)).isFalse();
        rig.assertBudgetMatchesLog();
    }

    @Test
    void anAbortMarkerFreesTheGroupOfADeadProducer() {
        rig.call(CoordinatorRig.commit(NOBODY, 5));
        rig.call(send(1, 1, 10));
        rig.call(end(1, 1, false));
        assertThat(committed()).isEqualTo(5);
        assertThat(rig.group().isPending(KEY)).isFalse();
    }

    @Test
    void offsetsThatArriveAfterTheirMarkerAreRefusedAlsoByTheNextCoordinator() {
        rig.call(end(1, 1, false));
        assertThat(rig.error(send(1, 1, 10))).isEqualTo(GroupError.TRANSACTION_ENDED);
        rig.failOver(false);
        assertThat(rig.error(send(1, 1, 10))).isEqualTo(GroupError.TRANSACTION_ENDED);
        assertThat(rig.log().byId()).isEmpty();
        assertThat(rig.error(send(1, 2, 10))).isEqualTo(GroupError.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDelayedMarkerDoesNotEndTheNextTransaction(boolean isCommit) {
        rig.call(end(1, 1, isCommit));
        rig.call(send(1, 2, 10));
        assertThat(rig.error(end(1, 1, isCommit))).isEqualTo(GroupError.NONE);
        assertThat(rig.group().offsets()).isEmpty();
        assertThat(rig.group().isPending(KEY)).isTrue();
    }

    @Test
    void aRepeatedMarkerIsAcknowledgedOnlyOnceTheOriginalIsCommitted() {
        rig.call(send(1, 1, 10));
        var unused = rig.submit(end(1, 1, true));
        CompletableFuture<GroupReply> repeated = rig.submit(end(1, 1, true));
        assertThat(repeated).isNotDone();
        assertThat(rig.await(repeated)).isEqualTo(new GroupReply.Done());
    }

    @Test
    void eachGroupOfAPartitionTakesItsOwnMarker() {
        rig.call(send(1, 1, 10));
        rig.call(new EndTransaction("other", 1, 1, true, COMMIT_TIME_MS));
        rig.call(end(1, 1, true));
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void aLaterTransactionNeverCommitsTheOffsetsOfALostOne() {
        rig.call(send(1, 1, 10));
        rig.call(end(1, 2, true));
        assertThat(rig.log().byId()).isEmpty();
        rig.call(send(1, 3, 10));
        rig.call(send(NOBODY, 1, 4, offsets("wide", 1, 20)));
        rig.call(end(1, 4, true));
        assertThat(rig.group().offsets()).containsOnlyKeys(TestTopics.key("wide", 0));
    }

    @Test
    void aLaterPlainCommitWins() {
        rig.call(send(1, 1, 10));
        rig.call(CoordinatorRig.commit(NOBODY, 20));
        rig.failOver(false);
        rig.call(end(1, 1, true));
        assertThat(committed()).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void ofTwoCommittedTransactionsTheLaterRequestWins(int endsFirst) {
        rig.call(send(1, 1, 10));
        rig.call(send(2, 1, 20));
        rig.call(end(endsFirst, 1, true));
        assertThat(rig.group().isPending(KEY)).isTrue();
        rig.call(end(3 - endsFirst, 1, true));
        assertThat(committed()).isEqualTo(20);
    }

    @Test
    void aGroupKeepsItsOffsetsAndItsEpochWhileOffsetsArePending() {
        rig.call(CoordinatorRig.heartbeat(new Identity("c", "", 0), "a", new TreeSet<>()));
        rig.call(CoordinatorRig.heartbeat(new Identity("c", "", -1), null, null));
        rig.call(send(1, 1, 10));
        rig.pass(2_000_000);
        rig.commitAll();
        assertThat(rig.group().epoch()).isNotNull();
        rig.call(CoordinatorRig.commit(NOBODY, 5));
        rig.pass(2_000_000);
        rig.call(end(1, 1, false));
        assertThat(committed()).isEqualTo(5);
    }

    @Test
    void deletingOffsetsOrTheGroupDeletesPendingOffsets() {
        rig.call(send(1, 1, 10));
        rig.call(new GroupRequest.DeleteOffsets("g", List.of(KEY)));
        assertThat(rig.log().byId()).isEmpty();
        rig.call(send(1, 1, 10));
        assertThat(rig.error(new GroupRequest.Delete("g"))).isEqualTo(GroupError.NONE);
        rig.call(end(1, 1, true));
        assertThat(rig.log().byId()).isEmpty();
        rig.assertBudgetMatchesLog();
    }

    @Test
    void aNamedClassicMemberMustBeCurrentButMayBeRebalancing() {
        assertThat(errorOf(new Identity("m", "", 1))).isEqualTo(GroupError.ILLEGAL_GENERATION);
        GroupReply.Joined joined = (GroupReply.Joined) rig.call(rig.join("", "i", false, "range"));
        int generation = joined.generation();
        assertThat(errorOf(CoordinatorRig.identity(joined))).isEqualTo(GroupError.NONE);
        assertThat(errorOf(NOBODY)).isEqualTo(GroupError.NONE);
        assertThat(errorOf(new Identity(joined.memberId(), "", generation - 1)))
                .isEqualTo(GroupError.ILLEGAL_GENERATION);
        assertThat(errorOf(new Identity("gone", "", generation))).isEqualTo(GroupError.UNKNOWN_MEMBER);
        assertThat(errorOf(new Identity("gone", "i", generation))).isEqualTo(GroupError.FENCED_INSTANCE);
    }

    @Test
    void aStaleMemberEpochIsAnIllegalGeneration() {
        int epoch = ((GroupReply.Reconciled)
                        rig.call(CoordinatorRig.heartbeat(new Identity("c", "", 0), "a", new TreeSet<>())))
                .memberEpoch();
        assertThat(errorOf(new Identity("c", "", epoch))).isEqualTo(GroupError.NONE);
        assertThat(errorOf(new Identity("c", "", epoch + 1))).isEqualTo(GroupError.ILLEGAL_GENERATION);
        assertThat(errorOf(new Identity("gone", "", epoch))).isEqualTo(GroupError.UNKNOWN_MEMBER);
    }

    @Test
    void aNativeMemberMustOwnEveryPartition() {
        Member member = new Member("", "", "", new TreeSet<>(List.of("a")), 1_000, "", "", ByteString.EMPTY);
        int epoch = ((GroupReply.Assigned) rig.call(new GroupRequest.Heartbeat("g", "n", 0, member, 0, 0, 0)))
                .memberEpoch();
        Identity caller = new Identity("n", "", epoch);
        SortedMap<PartitionKey, CommittedOffset> partlyForeign = offsets("a", 1, 10);
        partlyForeign.putAll(offsets("wide", 1, 10));
        assertThat(rig.error(send(caller, 1, 1, partlyForeign))).isEqualTo(GroupError.PARTITION_NOT_OWNED);
        assertThat(rig.group().pending()).isEmpty();
        assertThat(errorOf(caller)).isEqualTo(GroupError.NONE);
    }

    @Test
    void pendingOffsetsMustFitOneBatch() {
        assertThat(rig.error(send(NOBODY, 1, 1, offsets("wide", 2_000, 1)))).isEqualTo(GroupError.INVALID_REQUEST);
        assertThat(rig.log().byId()).isEmpty();
    }

    @Test
    void aRepeatedMarkerCompletesACommitThatSpansBatches() {
        rig.call(send(NOBODY, 1, 1, offsets("wide", 400, 1)));
        var unused = rig.submit(end(1, 1, true));
        rig.failOver(true);
        assertThat(rig.group().offsets()).hasSizeBetween(1, 399);
        assertThat(rig.group().isPending(TestTopics.key("wide", 399))).isTrue();
        rig.call(end(1, 1, true));
        assertThat(rig.group().offsets()).hasSize(400);
        assertThat(rig.group().pending()).isEmpty();
    }

    @Test
    void fullMemoryRefusesOffsetsButNoMarker() {
        rig = new CoordinatorRig(new GroupBudget(4_096, 1, (held, used, capacity) -> true, Account.ALONE), 0);
        rig.call(send(1, 1, 10));
        assertThat(rig.error(send(NOBODY, 2, 1, offsets("wide", 100, 1)))).isEqualTo(GroupError.STATE_LIMIT_REACHED);
        rig.budget.addUncommitted("", 1 << 20);
        List<CompletableFuture<GroupReply>> markers =
                List.of(rig.submit(end(2, 1, false)), rig.submit(end(3, 1, false)), rig.submit(end(1, 1, true)));
        markers.forEach(reply -> assertThat(rig.await(reply)).isEqualTo(new GroupReply.Done()));
        assertThat(committed()).isEqualTo(10);
    }

    @Test
    void fullMemoryStillLetsTransactionsUpdateExistingOffsets() {
        rig = new CoordinatorRig(new GroupBudget(4_096, 1, (held, used, capacity) -> true, Account.ALONE), 0);
        rig.call(send(1, 1, 10));
        rig.call(end(1, 1, true));
        rig.budget.add(new GroupUsage(8_192, 0, 0));

        assertThat(rig.error(send(NOBODY, 1, 2, offsets("b", 1, 1)))).isEqualTo(GroupError.STATE_LIMIT_REACHED);
        assertThat(rig.error(send(1, 2, 20))).isEqualTo(GroupError.NONE);
        assertThat(rig.error(send(2, 1, 30))).isEqualTo(GroupError.NONE);
        assertThat(rig.error(send(3, 1, 40))).isEqualTo(GroupError.COORDINATOR_NOT_AVAILABLE);
        rig.call(end(1, 2, true));
        assertThat(committed()).isEqualTo(20);
        assertThat(rig.error(send(3, 1, 40))).isEqualTo(GroupError.NONE);
    }

    @Test
    void lastMarkersAreLimitedInNumberAndAge() {
        rig = new CoordinatorRig(new GroupBudget(8 * 96 * 20, 1, (held, used, capacity) -> true, Account.ALONE), 0);
        for (int producerId = 0; producerId < 100; producerId++) {
            rig.call(new EndTransaction("g", producerId, 1, false, producerId));
        }
        assertThat(rig.log().lastMarkers()).hasSizeBetween(10, 20).containsKey(99L);
        rig.pass(TransactionalOffsets.MARKER_RETENTION_MS);
        rig.commitAll();
        assertThat(rig.log()).isEqualTo(Groups.NONE);
    }

    private long committed() {
        return Objects.requireNonNull(rig.group().offsets().get(KEY)).offset();
    }

    private GroupError errorOf(Identity caller) {
        return rig.error(send(caller, 1, 1, offsets("a", 1, 10)));
    }

    private static CommitInTransaction send(long producerId, long number, long offset) {
        return send(NOBODY, producerId, number, offsets("a", 1, offset));
    }

    private static CommitInTransaction send(
            Identity caller, long producerId, long number, SortedMap<PartitionKey, CommittedOffset> offsets) {
        return new CommitInTransaction(
                "g", caller, new PendingOffsets.Transaction("t", producerId, 0, number), offsets);
    }

    private static SortedMap<PartitionKey, CommittedOffset> offsets(String topic, int count, long offset) {
        SortedMap<PartitionKey, CommittedOffset> offsets = new TreeMap<>();
        for (int partition = 0; partition < count; partition++) {
            offsets.put(TestTopics.key(topic, partition), new CommittedOffset(offset, 3, "m", 1_000));
        }
        return offsets;
    }

    private static EndTransaction end(long producerId, long number, boolean isCommit) {
        return new EndTransaction("g", producerId, number, isCommit, COMMIT_TIME_MS);
    }
}
