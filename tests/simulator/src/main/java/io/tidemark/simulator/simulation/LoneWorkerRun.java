// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.simulator.simulation.clients.SimShareWorker;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Operator;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.Record;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/** One worker reads a backlog that several brokers lead. The cluster is at rest, so no fault explains a lost delivery or turn. */
final class LoneWorkerRun {
    static final String FINISHED = "lone worker finishes";

    private static final int NODE = SimNetwork.FIRST_CLIENT + 30;
    private static final long LIMIT_MS = 40_000;
    private static final long POLL_MS = 200;

    private final Stage stage;
    private final World world;
    private final UUID topicId;
    private final int partitions;
    private final SortedSet<Integer> filled = new TreeSet<>();

    LoneWorkerRun(Stage stage) {
        this.stage = stage;
        this.world = stage.world();
        Prng prng = world.prng().fork("lone worker");
        this.topicId = prng.uuid();
        this.partitions = prng.chance(0.5) ? 2 * stage.config().brokers() : (int) prng.between(2, 7);
    }

    void run() {
        await(this::fill, "the backlog cannot be written");
        SimShareWorker worker = new SimShareWorker(stage, NODE, partitions);
        await(worker::isFinished, "the lone worker has not seen every job");
        world.reached(FINISHED);
    }

    private void await(BooleanSupplier condition, String failure) {
        long deadlineMs = world.nowMs() + LIMIT_MS;
        while (world.violation() == null && !condition.getAsBoolean()) {
            if (world.nowMs() >= deadlineMs) {
                world.violated("Q7 every queue drains", failure);
            }
            world.runUntil(world.nowMicros() + POLL_MS * 1000);
        }
    }

    /** Returns whether every partition has its jobs. */
    private boolean fill() {
        if (stage.quorum().image().topic(SimShareWorker.TOPIC) == null) {
            Map<String, String> configs =
                    Map.of("cleanup.policy", "delete", "retention.bytes", "-1", "retention.ms", "-1");
            new Operator(stage)
                    .submit(new ClusterCommand.CreateTopic(
                            SimShareWorker.TOPIC, topicId, partitions, 3, new TreeMap<>(configs), List.of()));
        }
        for (int number = 0; number < partitions; number++) {
            PartitionImage partition = stage.quorum().image().partition(new PartitionKey(topicId, number));
            SimBroker leader = partition == null || !partition.hasLeader()
                    ? null
                    : stage.machines().get(partition.leader()).broker();
            if (leader != null && !filled.contains(number)) {
                write(leader, number);
            }
        }
        return filled.size() == partitions;
    }

    private void write(SimBroker leader, int partition) {
        ProduceRequest request = ProduceRequest.newBuilder()
                .setTopic(SimShareWorker.TOPIC)
                .setPartition(partition)
                .setAcks(Acks.ACKS_ALL)
                .setTimeoutMs(1_000)
                .addAllRecords(Collections.nCopies(SimShareWorker.JOBS, Record.getDefaultInstance()))
                .build();
        leader.requests().produce().produce(RequestContext.LOCAL, request, () -> {}, response -> {
            if (response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                filled.add(partition);
            }
        });
    }
}
