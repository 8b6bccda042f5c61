// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.tidemark.client.Outcome;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.LeaderView;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.ThreadInbox;
import io.tidemark.client.metadata.TopicView;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.LogFork;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one fetch in flight for each leader and nearby replica, and handles the responses. Consumer thread only. */
final class Fetcher {
    private static final Logger LOG = LoggerFactory.getLogger(Fetcher.class);

    /** How long a response may exceed the requested wait before the leader is suspected. */
    private static final int SLOW_ANSWER_MS = 250;

    private final FetchSettings settings;
    private final ClusterMetadata metadata;
    private final Connections connections;
    private final ThreadInbox inbox;
    private final ConsumerMetrics metrics;
    private final FetchDecisions decisions;
    private final Map<FetchPlan.Target, OpenFetch> open = new HashMap<>();
    private final Map<FetchPlan.Target, FetchLink> links = new HashMap<>();
    private final Map<FetchPlan.Target, Integer> sentCounts = new HashMap<>();

    Fetcher(
            ClientConfig config,
            ClusterMetadata metadata,
            Connections connections,
            ThreadInbox inbox,
            ConsumerMetrics metrics) {
        this.metrics = metrics;
        this.settings = FetchSettings.of(config);
        this.metadata = metadata;
        this.connections = connections;
        this.inbox = inbox;
        this.decisions = new FetchDecisions(
                new KnownLeaders(metadata),
                settings.reset(),
                settings.isolation() == Isolation.ISOLATION_READ_COMMITTED);
    }

    /** @param dueMs when the broker's wait for records ends */
    private record OpenFetch(FetchPlan plan, FetchLink link, CompletableFuture<FetchResponse> answer, long dueMs) {}

    /** Sends a fetch to every leader that has partitions to read and no fetch in flight. */
    void sendFetches(Collection<FetchState> states, long nowMs) {
        checkOpenFetches(nowMs);
        Map<FetchPlan.Target, FetchPlan> plans = plan(states, nowMs);
        if (giveUpThoseInTheWayOf(plans)) {
            plans = plan(states, nowMs);
        }
        for (FetchPlan plan : plans.values()) {
            if (!plan.isEmpty() && !open.containsKey(plan.target())) {
                send(plan, nowMs);
            }
        }
        closeStreamsExcept(plans.keySet());
    }

    /** An idle stream would count against the broker's limit on calls. */
    private void closeStreamsExcept(Set<FetchPlan.Target> wanted) {
        links.forEach((target, link) -> {
            if (!wanted.contains(target) && !open.containsKey(target)) {
                link.closeStream();
            }
        });
    }

    private FetchLink link(FetchPlan plan) {
        ManagedChannel channel = connections.channel(plan.node(), Lane.FETCH);
        FetchLink link = links.get(plan.target());
        if (link != null && link.channel().equals(channel)) {
            return link;
        }
        if (link != null) {
            link.closeStream();
        }
        FetchLink replacement = new FetchLink(channel);
        links.put(plan.target(), replacement);
        return replacement;
    }

    private Map<FetchPlan.Target, FetchPlan> plan(Collection<FetchState> states, long nowMs) {
        Map<FetchPlan.Target, FetchPlan> plans = new LinkedHashMap<>();
        for (FetchState state : states) {
            LeaderView leader = state.hasPosition() && !state.isHeld() ? decisions.leaderOf(state, nowMs) : null;
            NodeAddress address = leader == null ? null : leader.address();
            if (leader == null || address == null) {
                continue;
            }
            NodeAddress near = state.nearAddress(leader.leaderEpoch(), nowMs);
            FetchPlan.Target target = new FetchPlan.Target(near == null ? address : near, near != null);
            FetchPlan plan = plans.computeIfAbsent(target, FetchPlan::new);
            if (state.isFetchable(nowMs)) {
                plan.add(state, leader.leaderEpoch(), state.shunsNear(nowMs));
            } else {
                plan.markIncomplete();
            }
        }
        return plans;
    }

    /** A partition that is new at a leader must not wait until a long fetch of the others ends. */
    private boolean giveUpThoseInTheWayOf(Map<FetchPlan.Target, FetchPlan> plans) {
        boolean isAnyGivenUp = false;
        for (FetchPlan plan : plans.values()) {
            OpenFetch fetch = open.get(plan.target());
            if (!plan.isEmpty() && fetch != null && !fetch.plan().isIncomplete()) {
                giveUp(fetch);
                isAnyGivenUp = true;
            }
        }
        return isAnyGivenUp;
    }

    /** Cancels the fetches in flight, because the partitions or positions to read have changed. */
    void cancelAll() {
        for (OpenFetch fetch : List.copyOf(open.values())) {
            giveUp(fetch);
        }
    }

    private void send(FetchPlan plan, long nowMs) {
        FetchLink link = link(plan);
        int turn = sentCounts.merge(plan.target(), 1, Integer::sum) - 1;
        plan.rotate(turn);
        int waitMs = plan.waitMs(settings);
        CompletableFuture<FetchResponse> answer =
                link.fetch(plan.request(turn == 0 ? settings.first() : settings), nowMs);
        OpenFetch fetch = new OpenFetch(plan, link, answer, nowMs + waitMs);
        open.put(plan.target(), fetch);
        plan.onSent();
        metrics.fetches.increment();
        UnaryCall.whenDone(answer, (response, failure) -> inbox.add(() -> onDone(fetch, response, failure)));
    }

    /** A hung leader must not delay partitions that a new leader can serve. */
    private void checkOpenFetches(long nowMs) {
        for (OpenFetch fetch : List.copyOf(open.values())) {
            if (fetch.plan().isOutdated(metadata.view())) {
                giveUp(fetch);
            } else if (nowMs >= fetch.dueMs() + settings.requestTimeoutMs()) {
                timeOut(fetch);
            } else if (nowMs >= fetch.dueMs() + SLOW_ANSWER_MS) {
                fetch.plan().topics().forEach(metadata::requestUpdate);
                if (fetch.plan().target().isNear()) {
                    // No leader change will reveal that this replica is hung.
                    fetch.plan().shunNearAll(nowMs + FetchDecisions.SHUN_NEAR_MS);
                    giveUp(fetch);
                }
            }
        }
    }

    /** Does nothing to a fetch whose response is waiting in the inbox. */
    private static void timeOut(OpenFetch fetch) {
        Status late = Status.DEADLINE_EXCEEDED.withDescription("no response within request.timeout.ms");
        if (fetch.answer().completeExceptionally(late.asRuntimeException())) {
            fetch.link().closeStream();
        }
    }

    private void giveUp(OpenFetch fetch) {
        open.remove(fetch.plan().target(), fetch);
        fetch.plan().onDone();
        if (fetch.answer().cancel(false)) {
            fetch.link().closeStream();
        }
    }

    private void onDone(OpenFetch fetch, @Nullable FetchResponse response, @Nullable Throwable failure) {
        if (!open.remove(fetch.plan().target(), fetch)) {
            return; // Given up before.
        }
        fetch.plan().onDone();
        long nowMs = MonotonicClock.nowMs();
        if (response == null) {
            metrics.failedFetches.increment();
            onCallFailed(
                    fetch, CallFault.of(failure == null ? new IllegalStateException("no response") : failure), nowMs);
            return;
        }
        response.getPartitionsList()
                .forEach(partition ->
                        metrics.fetchedBytes.add(partition.getBatches().size()));
        fetch.plan().forEachAnswer(response, (asked, answer) -> decisions.onAnswer(asked, answer, nowMs));
    }

    private void onCallFailed(OpenFetch fetch, CallFault fault, long nowMs) {
        LOG.debug("Fetch from {} failed: {}", fetch.plan().node(), fault.message());
        if (fault.isConnectionFault()) {
            connections.drop(fetch.plan().node(), Lane.FETCH, fetch.link().channel());
        }
        fetch.plan().topics().forEach(metadata::requestUpdate);
        if (fault.isAccessFailure() && !fetch.plan().target().isNear()) {
            fetch.plan().failAll(fault.at(fetch.plan().node()).toException("fetch", Outcome.NOT_WRITTEN));
        }
        fetch.plan().backOffAll(nowMs);
        fetch.plan().shunNearAll(nowMs + FetchDecisions.SHUN_NEAR_MS);
    }

    private record KnownLeaders(ClusterMetadata metadata) implements FetchDecisions.Leaders {
        @Override
        public @Nullable TopicView topic(String name) {
            return metadata.view().topic(name);
        }

        @Override
        public @Nullable LeaderView leader(TopicPartition partition) {
            return metadata.view().leader(partition);
        }

        @Override
        public List<LogFork> forks(String topic) {
            return metadata.forks(topic);
        }

        @Override
        public boolean isGone(String topic) {
            return metadata.isGone(topic);
        }

        @Override
        public void requestUpdate(String topic) {
            metadata.requestUpdate(topic);
        }

        @Override
        public void onHint(TopicPartition partition, LeaderHint hint) {
            metadata.onHint(partition, hint);
        }
    }
}
