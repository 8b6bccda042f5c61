// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import io.tidemark.mirror.tidemark.FetchWire;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The network between two simulated clusters, as one target broker uses it. Fetches go through the source's request layer. */
public final class SimLink implements BatchSource {
    private static final long TIMEOUT_MICROS = 3_000_000;

    private final Stage source;
    private final SimBroker owner;
    private final Conditions conditions;
    private final Prng prng;
    private final Set<String> wanted = new TreeSet<>();
    private SourceRoutes routes = SourceRoutes.NONE;
    private boolean closed;

    /** The current faults of the link. */
    public static final class Conditions {
        public double loss;
        public long delayMicros = 1_000;
    }

    public SimLink(Stage source, SimBroker owner, Conditions conditions, Prng prng) {
        this.source = source;
        this.owner = owner;
        this.conditions = conditions;
        this.prng = prng;
        refresh();
    }

    /** Any broker may respond, with however old an image. */
    private void refresh() {
        SimBroker asked = prng.pick(source.machines()).broker();
        if (asked != null && !asked.isPaused() && !prng.chance(conditions.loss)) {
            Map<String, SourceRoutes.Topic> topics = new TreeMap<>();
            asked.image().topics().values().stream()
                    .filter(topic -> !topic.isDeleted())
                    .forEach(topic -> topics.put(topic.name(), route(topic)));
            Set<String> lookedUp = new TreeSet<>(routes.lookedUp());
            lookedUp.addAll(topics.keySet());
            lookedUp.addAll(wanted);
            routes = new SourceRoutes(topics, lookedUp, "");
        }
        if (!closed) {
            owner.world().after(prng.between(50_000, 500_000), owner, World.CLIENT, this::refresh);
        }
    }

    private static SourceRoutes.Topic route(TopicImage topic) {
        Map<Integer, SourceRoutes.Leader> leaders = new TreeMap<>();
        for (int number = 0; number < topic.partitions().size(); number++) {
            PartitionImage partition = topic.partitions().get(number);
            if (partition.hasLeader()) {
                leaders.put(number, new SourceRoutes.Leader(partition.leader(), partition.leaderEpoch(), "source", 0));
            }
        }
        return new SourceRoutes.Topic(topic.topicId(), leaders);
    }

    @Override
    public int leaderOf(SourcePartition partition) {
        return routes.leaderId(partition);
    }

    @Override
    public void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
        List<SourceRoutes.Leader> leaders = routes.leaders(fetch);
        if (leaders.isEmpty()) {
            fetch.positions()
                    .forEach(position -> wanted.add(position.partition().topic()));
            done.accept(routes.explain(fetch));
            return;
        }
        Call call = new Call(fetch, done);
        SimBroker leader = source.machines().get(fetch.leader()).broker();
        boolean lost = leader == null || prng.chance(conditions.loss);
        owner.world()
                .after(
                        lost ? delayMicros() : TIMEOUT_MICROS,
                        owner,
                        World.CLIENT,
                        () -> call.finish(fetch.failed(SourceRead.Cause.UNAVAILABLE, "no response")));
        if (leader != null && !lost) {
            source.world()
                    .after(
                            delayMicros(),
                            leader,
                            World.MESSAGE,
                            () -> call.serve(leader, FetchWire.request(fetch, leaders)));
        }
    }

    private long delayMicros() {
        return prng.between(conditions.delayMicros, 2 * conditions.delayMicros);
    }

    @Override
    public void close() {
        closed = true;
    }

    private final class Call implements Responder<FetchResponse> {
        private final SourceFetch fetch;
        private final Consumer<List<SourceRead>> done;
        private Runnable release = () -> {};
        private boolean finished;

        Call(SourceFetch fetch, Consumer<List<SourceRead>> done) {
            this.fetch = fetch;
            this.done = done;
        }

        void serve(SimBroker leader, FetchRequest request) {
            release = leader.requests().fetch().fetch(SimRequests.from(-1 - owner.node()), request, this)::close;
        }

        @Override
        public void respond(FetchResponse response) {
            FetchResponse.Builder received = response.toBuilder();
            received.getPartitionsBuilderList()
                    .forEach(read -> read.setBatches(
                            ByteString.copyFrom(read.getBatches().toByteArray())));
            int bytes = response.getPartitionsList().stream()
                    .mapToInt(read -> read.getBatches().size())
                    .sum();
            reply(
                    bytes > fetch.reservedBytes()
                            ? fetch.failed(SourceRead.Cause.TOO_LARGE, "")
                            : FetchWire.reads(fetch, received.build()));
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            reply(fetch.failed(SourceRead.Cause.UNAVAILABLE, reason));
        }

        private void reply(List<SourceRead> reads) {
            source.world().after(0, null, World.TASK, () -> release.run());
            if (!prng.chance(conditions.loss)) {
                owner.world().after(delayMicros(), owner, World.MESSAGE, () -> finish(reads));
            }
        }

        void finish(List<SourceRead> reads) {
            if (!finished) {
                finished = true;
                done.accept(reads);
            }
        }
    }
}
