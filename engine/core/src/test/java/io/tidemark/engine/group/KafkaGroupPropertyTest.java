// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.engine.memory.Account;
import io.tidemark.metadata.image.PartitionKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of both Kafka protocols under lost responses, restarts, pauses and coordinator failovers. */
@Tag("scaled")
class KafkaGroupPropertyTest {
    private static final int SEEDS = Boolean.getBoolean("tidemark.full") ? 1_000 : 25;

    @Test
    void aClassicGenerationHasOneAssignmentAndTheGroupSettles() {
        for (int seed = 0; seed < SEEDS; seed++) {
            CoordinatorRig rig = new CoordinatorRig(
                    new GroupBudget(1 << 24, 1, (held, used, capacity) -> true, Account.ALONE), seed % 2 * 300);
            Map<Integer, String> assigners = new HashMap<>();
            List<ClassicClient> clients = IntStream.range(0, 4)
                    .mapToObj(i -> new ClassicClient(rig, i, assigners))
                    .toList();
            run(seed, rig, clients, () -> {});
            assertThat(clients).as("seed %d", seed).allMatch(client -> client.isSynced);
        }
    }

    @Test
    void consumersNeverShareAPartitionAndTheGroupSettles() {
        for (int seed = 0; seed < SEEDS; seed++) {
            CoordinatorRig rig = new CoordinatorRig();
            List<ConsumerClient> clients =
                    IntStream.range(0, 4).mapToObj(ConsumerClient::new).toList();
            Supplier<List<PartitionKey>> owned = () -> clients.stream()
                    .filter(client -> rig.group().members().containsKey(client.memberId))
                    .flatMap(client -> client.owned.stream())
                    .toList();
            run(seed, rig, clients, () -> assertThat(owned.get()).doesNotHaveDuplicates());
            assertThat(owned.get()).as("seed %d", seed).hasSize(6);
        }
    }

    @Test
    void consumersThatRestartWithTheOtherProtocolNeverShareAPartition() {
        for (int seed = 0; seed < SEEDS * 4; seed++) {
            CoordinatorRig rig = new CoordinatorRig();
            boolean isCooperative = seed % 4 != 0;
            List<ChangingClient> clients = IntStream.range(0, 4)
                    .mapToObj(i -> new ChangingClient(rig, i, isCooperative))
                    .toList();
            Supplier<List<PartitionKey>> owned = () -> clients.stream()
                    .flatMap(client -> client.reading().stream())
                    .toList();
            run(seed, rig, clients, () -> assertThat(owned.get()).doesNotHaveDuplicates());
            assertThat(owned.get()).as("seed %d", seed).hasSize(6);
        }
    }

    private static void run(int seed, CoordinatorRig rig, List<? extends Client> clients, Runnable invariant) {
        try {
            Random random = new Random(seed);
            for (int step = 0; step < 300; step++) {
                disturb(random, rig, clients.get(random.nextInt(clients.size())));
                invariant.run();
            }
            for (int round = 0; round < 60; round++) {
                clients.forEach(client -> client.step(rig));
                rig.pass(400);
                rig.commitAll();
                invariant.run();
            }
            assertThat(rig.group().phase()).isEqualTo(Group.Phase.STABLE);
            assertThat(rig.group().memberCount()).isEqualTo(clients.size());
            rig.assertBudgetMatchesLog();
            rig.resign();
            assertThat(rig.budget.offsetBytes() + rig.budget.memberBytes()).isZero();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError("seed " + seed, failure);
        }
    }

    private static void disturb(Random random, CoordinatorRig rig, Client client) {
        int dice = random.nextInt(100);
        if (dice < 55) {
            client.step(rig);
        } else if (dice < 82) {
            rig.commitOne();
        } else if (dice < 86) {
            client.disconnect();
        } else if (dice < 89) {
            client.disconnect();
            GroupRequest leave = client.restart(random.nextBoolean());
            if (random.nextBoolean()) {
                var unused = rig.submit(leave);
            }
        } else if (dice < 91) {
            rig.failOver(random.nextBoolean());
        } else {
            rig.pass(random.nextInt(1_500));
        }
    }

    /** Has one request in flight at a time. */
    private abstract static class Client {
        private @Nullable CompletableFuture<GroupReply> pending;

        void step(CoordinatorRig rig) {
            if (pending != null) {
                if (!pending.isDone()) {
                    return;
                }
                onReply(pending.join());
            }
            pending = rig.submit(next());
        }

        void disconnect() {
            pending = null;
            onReply(Membership.failed(GroupError.NOT_COORDINATOR));
        }

        abstract GroupRequest next();

        abstract void onReply(GroupReply reply);

        /** Drops the assignment and returns the request with which it would leave. */
        abstract GroupRequest restart(boolean keepsId);
    }

    private static final class ClassicClient extends Client {
        private final CoordinatorRig rig;
        private final int number;
        private final Map<Integer, String> assigners;
        private String memberId = "";
        private GroupReply.@Nullable Joined joined;
        private int generation;
        private boolean isSynced;

        ClassicClient(CoordinatorRig rig, int number, Map<Integer, String> assigners) {
            this.rig = rig;
            this.number = number;
            this.assigners = assigners;
        }

        @Override
        GroupRequest next() {
            if (joined == null) {
                return rig.join(memberId, number < 2 ? "pod" + number : "", number % 2 == 0, "range");
            }
            return isSynced
                    ? new KafkaGroupRequest.ClassicHeartbeat("g", CoordinatorRig.identity(joined))
                    : CoordinatorRig.sync(joined);
        }

        @Override
        void onReply(GroupReply reply) {
            if (reply instanceof GroupReply.MemberIdRequired offer) {
                memberId = offer.memberId();
            } else if (reply instanceof GroupReply.Joined it) {
                assertThat(it.generation()).isBetween(generation, rig.group().groupEpoch());
                joined = it;
                generation = it.generation();
                memberId = it.memberId();
            } else if (reply instanceof GroupReply.Synced it) {
                String[] parts = it.assignment().toStringUtf8().split("/", -1);
                assertThat(parts[0]).isEqualTo(String.valueOf(generation));
                assertThat(assigners.computeIfAbsent(generation, absent -> parts[1]))
                        .isEqualTo(parts[1]);
                assertThat(number < 2 || parts[2].equals(memberId)).isTrue();
                isSynced = true;
            } else if (reply instanceof GroupReply.Failed it
                    && !(isSynced && it.error() == GroupError.NOT_COORDINATOR)) {
                restart(it.error() != GroupError.UNKNOWN_MEMBER && it.error() != GroupError.FENCED_INSTANCE);
            }
        }

        @Override
        GroupRequest restart(boolean keepsId) {
            GroupRequest leave = new KafkaGroupRequest.RemoveMembers("g", List.of(new Identity(memberId, "", -1)));
            memberId = keepsId ? memberId : "";
            joined = null;
            isSynced = false;
            return leave;
        }
    }

    /** Starts with the classic protocol, and changes it whenever it restarts as a new member. */
    private static final class ChangingClient extends Client {
        private final CoordinatorRig rig;
        private final ClassicConsumer classic;
        private final ConsumerClient modern;
        private boolean isClassic = true;

        ChangingClient(CoordinatorRig rig, int number, boolean isCooperative) {
            this.rig = rig;
            classic = new ClassicConsumer(rig, number < 2 ? "pod" + number : "", isCooperative);
            modern = new ConsumerClient(number);
        }

        /** Nothing once the group has removed it. */
        Set<PartitionKey> reading() {
            if (isClassic) {
                return classic.reading();
            }
            return rig.group().members().containsKey(modern.memberId) ? modern.owned : Set.of();
        }

        @Override
        GroupRequest next() {
            return isClassic ? classic.next() : modern.next();
        }

        @Override
        void onReply(GroupReply reply) {
            if (isClassic) {
                classic.onReply(reply);
            } else {
                modern.onReply(reply);
            }
        }

        @Override
        GroupRequest restart(boolean keepsId) {
            GroupRequest leave = isClassic ? classic.restart(keepsId) : modern.restart(keepsId);
            isClassic = isClassic == keepsId;
            return leave;
        }
    }

    private static final class ConsumerClient extends Client {
        private final String instanceId;
        private String memberId;
        private int epoch;
        private SortedSet<PartitionKey> owned = new TreeSet<>();
        private SortedSet<PartitionKey> assigned = owned;
        private boolean sendsAll = true;
        private int heartbeats;

        ConsumerClient(int number) {
            instanceId = number < 2 ? "pod" + number : "";
            memberId = "c" + number;
        }

        /** Applies an assignment only before every other heartbeat. */
        @Override
        GroupRequest next() {
            boolean applies = heartbeats++ % 2 == 0 && !owned.equals(assigned);
            owned = applies ? assigned : owned;
            boolean reports = sendsAll || applies || heartbeats % 4 == 0;
            return CoordinatorRig.heartbeat(
                    new Identity(memberId, instanceId, epoch), sendsAll ? "a" : null, reports ? owned : null);
        }

        @Override
        void onReply(GroupReply reply) {
            sendsAll = reply instanceof GroupReply.Failed;
            if (reply instanceof GroupReply.Reconciled it) {
                assertThat(it.memberEpoch()).isPositive().isGreaterThanOrEqualTo(epoch);
                epoch = it.memberEpoch();
                assigned = Objects.requireNonNullElse(it.assignment(), assigned);
            } else if (((GroupReply.Failed) reply).error() != GroupError.NOT_COORDINATOR) {
                restart(true);
            } else {
                assigned = owned;
            }
        }

        @Override
        GroupRequest restart(boolean keepsId) {
            GroupRequest leave = CoordinatorRig.heartbeat(
                    new Identity(memberId, instanceId, instanceId.isEmpty() ? -1 : -2), null, null);
            memberId += keepsId ? "" : "+";
            epoch = 0;
            owned = new TreeSet<>();
            assigned = owned;
            return leave;
        }
    }
}
