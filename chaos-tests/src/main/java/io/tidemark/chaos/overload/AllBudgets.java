// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.grpc.ManagedChannel;
import io.tidemark.chaos.process.NodePages;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DeleteGroupRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FindCoordinatorRequest;
import io.tidemark.v1.GroupServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Fills the budgets of a node, each while the earlier ones stay full, until each has refused with its reason. In that
 * state a transaction has to commit and a group to be deleted. Afterwards the memory has to return.
 */
final class AllBudgets implements AutoCloseable {
    static final Load LOAD = new Load("all-budgets", 1, AllBudgets::apply);

    private static final long TICK_MS = 20;

    private final Target target;
    private final ProcessCluster cluster;
    private final BudgetPressures.Topics topics;
    private final StockClients operator;
    private final ManagedChannel channel;
    private final StockClients greedy;
    private final BudgetPressures pressures;
    private final List<Pressure> applied = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> ticks;

    private AllBudgets(Target target) {
        this.target = target;
        cluster = target.cluster();
        String name = target.topic();
        topics = new BudgetPressures.Topics(name + "-written", name, name + "-idle", name + "-producers");
        operator = new StockClients(target);
        channel = operator.connect();
        greedy = new StockClients(target);
        pressures = new BudgetPressures(greedy, topics);
        ticks = thread.scheduleWithFixedDelay(() -> applied.forEach(Pressure::tick), 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private static void apply(Target target) {
        try (AllBudgets load = new AllBudgets(target)) {
            load.prepare();
            load.overload();
            load.recover();
        }
    }

    private void prepare() {
        create(topics.written(), 1, "flushed");
        create(topics.stored(), 1, "replicated");
        create(topics.idle(), BudgetPressures.PARTITIONS, "replicated");
        create(topics.producers(), BudgetPressures.PARTITIONS, "replicated");
        target.fill(1, 40, 100_000, "none");
        await(
                "the offsets topic exists",
                operator.callUntil(
                        GroupServiceGrpc.newStub(channel)::findCoordinator,
                        FindCoordinatorRequest.newBuilder().setGroupId("any").build(),
                        response -> response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED));
    }

    private void create(String topic, int partitions, String durability) {
        CreateTopicRequest.Builder request = CreateTopicRequest.newBuilder().setName(topic);
        request.putConfigs("min.insync.replicas", "1").putConfigs("durability", durability);
        for (int partition = 0; partition < partitions; partition++) {
            request.addAssignmentBuilder().addReplicas(1);
        }
        await(
                topic + " exists",
                operator.callUntil(
                        AdminServiceGrpc.newStub(channel)::createTopic,
                        request.build(),
                        response -> StockClients.succeeded(response.getError())));
    }

    private void overload() {
        try (TransactionalProducer transaction = TransactionalProducer.create(
                target.config().with("transactional.id", "bystander").with("transaction.timeout.ms", "600000"))) {
            transaction.begin();
            await("a transaction is open", transaction.send(target.record(0, 40, 100)));
            fill(pressures.onState());
            List<Pressure> reads = pressures.onReads();
            applied.add(pressures.onFetches());
            fill(reads);
            fill(List.of(pressures.onWrites()));
            fill(pressures.onAdmission());
            await("the common pool is full", () -> pool("used", "common") > 0.9 * pool("capacity", "common"));

            transaction.commit();
            await("a group is deleted", delete(pressures.groups().removeFirst()));
        }
    }

    private void fill(List<Pressure> more) {
        applied.addAll(more);
        more.forEach(pressure -> await(pressure.budget() + " refuses", pressure::isRefused));
    }

    private void recover() {
        stopPressing();
        Stream.of("produce", "fetch", "open", "receive", "paused", "responses")
                .forEach(name -> await("the pool " + name + " drains", () -> pool("used", name) < 64 << 10));
        pressures.groups().forEach(group -> await("the groups are deleted", delete(group)));
        try (Admin admin = Admin.create(target.config())) {
            // A topic that is only deleted keeps its producers.
            admin.listTopics().stream()
                    .filter(topic -> topic.getName().equals(topics.producers()))
                    .forEach(admin::purgeTopic);
        }
        // Transactional ids stay until they expire, and members until their sessions do.
        await("the common pool drains", () -> pool("used", "common") < pool("capacity", "common") / 2);
        await(
                "a deleted group commits again",
                operator.callUntil(
                        GroupServiceGrpc.newStub(channel)::commitOffsets,
                        pressures.commit(pressures.groups().getFirst()),
                        response -> response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED));
        target.readAll(41);
        new Target(cluster, topics.idle(), target.scale()).fill(1, 10, 100_000, "none");
    }

    private CompletableFuture<?> delete(String group) {
        return operator.callUntil(
                GroupServiceGrpc.newStub(channel)::deleteGroup,
                DeleteGroupRequest.newBuilder().setGroupId(group).build(),
                response -> response.getError() != ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE
                        && StockClients.succeeded(response.getError()));
    }

    /** Not a number if the node does not respond. */
    private double pool(String value, String name) {
        return NodePages.metric(cluster.plan(1), "tidemark_memory_pool_" + value + "_bytes{pool=\"" + name + "\"}")
                .orElse(Double.NaN);
    }

    private void await(String what, CompletableFuture<?> call) {
        call.orTimeout(Target.LIMIT.toSeconds(), TimeUnit.SECONDS)
                .exceptionally(failure -> {
                    throw new IllegalStateException("failed to establish that " + what + ": " + failure, failure);
                })
                .join();
    }

    private void await(String what, BooleanSupplier condition) {
        ProcessCluster.await(what, Target.LIMIT, () -> {
            target.requireAlive();
            applied.forEach(Pressure::isRefused);
            return condition.getAsBoolean();
        });
    }

    private void stopPressing() {
        ticks.cancel(false);
        applied.clear();
        CompletableFuture.runAsync(greedy::close, thread).join();
    }

    @Override
    public void close() {
        stopPressing();
        thread.shutdownNow();
        operator.close();
    }
}
