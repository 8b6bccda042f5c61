// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.tier.TierSetup;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.Batches;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimStore;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.invariants.TierModel;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.TierIdentity;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Gives each incarnation of a run's brokers the run's object store, and checks the {@link TierModel}. */
final class SimTier {
    /** Blocks of a few batches and objects of a few blocks, with memory for a handful of them. */
    static final TierSetup.Sizes SIZES = new TierSetup.Sizes(24_000, 8_000, 400, 1_500);

    static final long DELETE_DELAY_MS = 3_000;
    static final long PACE_MS = 500;
    private static final long STEP_MICROS = 40_000;
    private static final long SUBMIT_MS = 2_000;

    final SimStore store;
    final TierModel model;
    private final Stage stage;
    private final Prng prng;
    private final long paceMs;
    private final long deleteDelayMs;
    private final Set<UUID> attached = new HashSet<>();
    private Predicate<SimBroker> hasStore = broker -> true;
    private boolean checks = true;

    SimTier(Stage stage) {
        this(stage, PACE_MS, DELETE_DELAY_MS);
    }

    SimTier(Stage stage, long paceMs, long deleteDelayMs) {
        this.deleteDelayMs = deleteDelayMs;
        this.paceMs = paceMs;
        this.stage = stage;
        this.prng = stage.world().prng().fork("tier");
        this.store = new SimStore(prng.fork("store"));
        this.model = new TierModel(stage, store);
        step();
    }

    /** Leaves other brokers without a store from their next start on. */
    void attachOnly(Predicate<SimBroker> condition) {
        hasStore = condition;
    }

    /** For a scenario that damages the store on purpose. */
    void stopChecking() {
        checks = false;
    }

    private void step() {
        stage.world().after(STEP_MICROS, null, World.TICK, () -> {
            if (Tiers.id(stage.quorum().image()).isEmpty()) {
                submit(new TierCommands.Identify(
                        TierIdentity.newBuilder().setTierId("simulated").build()));
            }
            for (Machine machine : stage.machines()) {
                SimBroker broker = machine.broker();
                if (broker != null
                        && !Tiers.id(broker.image()).isEmpty()
                        && hasStore.test(broker)
                        && attached.add(broker.incarnationId())) {
                    broker.attachTier(store, SIZES, deleteDelayMs, paceMs);
                }
            }
            if (checks) {
                model.check();
            }
            step();
        });
    }

    /** Asks some broker that runs to set configs, each as {@code NAME=VALUE}. */
    void configure(TopicImage topic, String... configs) {
        submit(new ClusterCommand.AlterConfigs(Stream.of(configs)
                .map(config -> config.split("=", 2))
                .map(config -> new ClusterCommand.ConfigChange(topic.topicId(), config[0], config[1]))
                .toList()));
    }

    void submit(ClusterCommand command) {
        List<SimBroker> brokers = stage.machines().stream()
                .flatMap(machine -> Stream.ofNullable(machine.broker()))
                .filter(broker -> !broker.isPaused())
                .toList();
        if (!brokers.isEmpty()) {
            var unused = prng.pick(brokers).metadata().submit(command, SUBMIT_MS);
        }
    }

    /** Reads at a broker, without the network. The result stays empty if the broker ends first. */
    static CompletableFuture<FetchResponse> fetch(SimBroker broker, FetchRequest request) {
        CompletableFuture<FetchResponse> response = new CompletableFuture<>();
        FetchRequests.Fetch open = broker.requests().fetch().fetch(RequestContext.LOCAL, request, into(response));
        var unused = response.thenRun(() -> broker.world().after(0, broker, World.TASK, open::close));
        // Wakes the broker's shard.
        broker.world().after(0, broker, World.TASK, () -> {});
        return response;
    }

    static <T> Responder<T> into(CompletableFuture<T> future) {
        return new Responder<>() {
            @Override
            public void respond(T response) {
                future.complete(response);
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                throw new IllegalStateException("a valid request failed as a whole: " + refusal.message());
            }
        };
    }

    /** A read of the batches as they are stored. */
    static FetchRequest.Builder rawRead(PartitionKey key, long offset, int maxWaitMs) {
        return FetchRequest.newBuilder()
                .setMaxWaitMs(maxWaitMs)
                .setRawBatches(true)
                .setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED)
                .addPartitions(FetchPartition.newBuilder()
                        .setTopicId(WireIds.toWire(key.topicId()))
                        .setPartition(key.partition())
                        .setFetchOffset(offset));
    }

    static List<ByteBuffer> batchesOf(FetchedPartition read) {
        return Batches.split(ByteBuffer.wrap(read.getBatches().toByteArray()));
    }
}
