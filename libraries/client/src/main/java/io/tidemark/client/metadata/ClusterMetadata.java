// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import com.google.protobuf.ByteString;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeTopicsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicMove;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refreshes the client's {@link ClusterView} from leader hints, on demand and periodically. Thread-safe. Listeners run
 * on internal threads and must not block.
 */
public final class ClusterMetadata implements AutoCloseable {

    /** More responses than one query yields, so that they do not all come from a query that was already in flight. */
    private static final int CONFIRMING_ANSWERS = 4;

    private static final int CONFIRM_TIMEOUT_MS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterMetadata.class);

    private final ClusterChoice choice = new ClusterChoice();
    private final Object lock = new Object();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    /** For each watched topic, the latest round of queries that has described it. */
    private final Map<String, Long> describedInRound = new HashMap<>();

    private final Set<String> watched = new TreeSet<>();
    private final Set<String> demanded = new LinkedHashSet<>();
    private final TopicIdentities identities = new TopicIdentities();
    private final TopicMoves moves = new TopicMoves();

    /** The bootstrap addresses at which another cluster has responded. */
    private final Set<NodeAddress> foreign = ConcurrentHashMap.newKeySet();

    private final boolean followsRedirects;
    private final TopicAbsences absences = new TopicAbsences();
    private final MetadataAccess access = new MetadataAccess();
    private final RefreshBackoff backoff = new RefreshBackoff(MonotonicClock.nowMs());
    private final List<NodeAddress> bootstrap;
    private final int maxAgeMs;
    private final MetadataQueries queries;
    private final Thread refresher;

    private volatile ClusterView view = ClusterView.empty();
    private volatile String clusterId = "";
    private final AtomicInteger clusterChanges = new AtomicInteger();
    private long nextPeriodicMs = MonotonicClock.nowMs();
    private long topicAnswers;
    private boolean hasAnswer;
    private boolean closed;

    /** Tracks the configured cluster. Sends no request until metadata is needed. */
    public ClusterMetadata(ClientConfig config, Connections connections) {
        this(config, connections, false);
    }

    /** For a producer or consumer, which follows its topics to another cluster unless {@code follow.redirects} is off. */
    public static ClusterMetadata following(ClientConfig config, Connections connections) {
        return new ClusterMetadata(config, connections, config.get(ClientKeys.FOLLOW_REDIRECTS));
    }

    private ClusterMetadata(ClientConfig config, Connections connections, boolean followsRedirects) {
        this.followsRedirects = followsRedirects;
        this.bootstrap = config.get(ClientKeys.BOOTSTRAP_SERVERS);
        this.maxAgeMs = config.get(ClientKeys.METADATA_MAX_AGE_MS);
        this.queries = new MetadataQueries(
                connections,
                this::onTopics,
                this::onCluster,
                (node, fault) -> access.onFailure(node, fault, nodes(), MonotonicClock.nowMs()),
                this::onOtherTopics);
        this.refresher = new Thread(this::refreshLoop, "tidemark-metadata");
        refresher.setDaemon(true);
        refresher.start();
    }

    /** The current view. */
    public ClusterView view() {
        return view;
    }

    /** The id of the cluster that the view describes; empty before the first response. It can change after a failover. */
    public String clusterId() {
        return clusterId;
    }

    /** How often the client has moved to another cluster. */
    public int clusterChanges() {
        return clusterChanges.get();
    }

    /** The promotions of a topic's log, oldest first, as of its latest description. */
    public List<LogFork> forks(String topic) {
        synchronized (lock) {
            return moves.forks(topic);
        }
    }

    /** Runs after every change of the view. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /** Waits until the view is no longer {@code known}, for at most the given time. */
    public void awaitChange(ClusterView known, long timeoutMs) {
        synchronized (lock) {
            long deadlineMs = MonotonicClock.nowMs() + timeoutMs;
            while (view == known && MonotonicClock.nowMs() < deadlineMs) {
                waitMs(deadlineMs - MonotonicClock.nowMs());
            }
        }
    }

    /** Applies a leader hint from a response. */
    public void onHint(TopicPartition partition, LeaderHint hint) {
        change(() -> view = view.with(partition, hint));
    }

    /** Schedules a refresh of a topic. Repeated calls are coalesced. */
    public void requestUpdate(String topic) {
        synchronized (lock) {
            watched.add(topic);
            // Waiters call this in a loop. If each call woke the others, they would keep responses from getting the
            // lock.
            if (demanded.add(topic)) {
                lock.notifyAll();
            }
        }
    }

    /** Drops a topic from the view, so that the next refresh is accepted whatever its leader epochs are. */
    public void forget(String topic) {
        change(() -> view = view.without(topic));
    }

    /** Whether nodes have consistently reported that the topic does not exist. */
    public boolean isGone(String topic) {
        synchronized (lock) {
            return absences.isGone(topic, MonotonicClock.nowMs());
        }
    }

    /** Why recent refreshes of a topic failed authentication or authorization; null if they did not. */
    public @Nullable CallFault accessFailure(String topic) {
        return access.failure(topic, MonotonicClock.nowMs());
    }

    /** Throws a topic's {@link #accessFailure}, if it has one, and checks it again in the background. */
    public void requireAccess(String topic) {
        CallFault failure = accessFailure(topic);
        if (failure != null) {
            requestUpdate(topic);
            throw failure.toException("topic " + topic, Outcome.NOT_WRITTEN);
        }
    }

    /**
     * Waits until a topic is known.
     *
     * @throws TidemarkException when the topic does not exist, access to it fails, or no node has answered in time
     */
    public TopicView awaitTopic(String topic, long timeoutMs) {
        TopicView known = view.topic(topic);
        return known != null ? known : awaitUnknownTopic(topic, MonotonicClock.nowMs() + timeoutMs);
    }

    /**
     * The largest batch that a topic accepts, in bytes; 0 when not known. If the cached limit is below {@code neededBytes},
     * it may have been raised since: then this refreshes it, waiting at most {@code timeoutMs} and at most two seconds.
     */
    public int maxBatchBytes(String topic, int neededBytes, long timeoutMs) {
        int limit = view.maxBatchBytes(topic);
        if (limit == 0 || limit >= neededBytes) {
            return limit;
        }
        long deadlineMs = MonotonicClock.nowMs() + Math.min(timeoutMs, CONFIRM_TIMEOUT_MS);
        synchronized (lock) {
            endBackoff();
            long confirmedAt = topicAnswers + CONFIRMING_ANSWERS;
            do {
                requestUpdate(topic);
                waitMs(Math.min(RefreshBackoff.MIN_INTERVAL_MS, deadlineMs - MonotonicClock.nowMs()));
                limit = view.maxBatchBytes(topic);
            } while (limit < neededBytes
                    && topicAnswers < confirmedAt
                    && !closed
                    && MonotonicClock.nowMs() < deadlineMs);
            return limit;
        }
    }

    /** Every address worth asking, best first: brokers, then the bootstrap list; never empty. */
    public List<NodeAddress> nodes() {
        Set<NodeAddress> nodes = new LinkedHashSet<>(view.addresses());
        bootstrap.stream().filter(node -> !foreign.contains(node)).forEach(nodes::add);
        return nodes.isEmpty() ? new ArrayList<>(bootstrap) : new ArrayList<>(nodes);
    }

    /** The addresses to ask for metadata. Another cluster at a bootstrap address may have to take over. */
    private List<NodeAddress> candidates() {
        Set<NodeAddress> nodes = new LinkedHashSet<>(view.addresses());
        nodes.addAll(bootstrap);
        synchronized (lock) {
            TopicMove move = destination();
            if (move != null) {
                move.getAddressesList().forEach(address -> nodes.add(NodeAddress.parse(address)));
            }
        }
        return new ArrayList<>(nodes);
    }

    private @Nullable TopicMove destination() {
        return followsRedirects ? moves.destination(watched) : null;
    }

    /** Why the last query failed, for error messages; a placeholder if none has failed. */
    public String lastFault() {
        return queries.lastFault();
    }

    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
            lock.notifyAll();
        }
        try {
            refresher.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private TopicView awaitUnknownTopic(String topic, long deadlineMs) {
        synchronized (lock) {
            endBackoff();
            while (true) {
                TopicView known = view.topic(topic);
                if (known != null) {
                    return known;
                }
                long nowMs = MonotonicClock.nowMs();
                if (absences.isGone(topic, nowMs)) {
                    absences.forget(topic);
                    throw unknownTopic(topic);
                }
                requireAccess(topic);
                if (nowMs >= deadlineMs || closed) {
                    throw noMetadata(topic);
                }
                requestUpdate(topic);
                waitMs(Math.min(RefreshBackoff.MIN_INTERVAL_MS, deadlineMs - nowMs));
            }
        }
    }

    private void endBackoff() {
        backoff.reset(MonotonicClock.nowMs());
        lock.notifyAll();
    }

    private static TidemarkException unknownTopic(String topic) {
        return new TidemarkException(
                ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                "topic " + topic + " does not exist: create it first, or check its name",
                Outcome.NOT_WRITTEN);
    }

    private TidemarkException noMetadata(String topic) {
        String reason = hasAnswer
                ? "no node described topic " + topic + " in time"
                : "no node of the cluster responded at " + bootstrap + " (" + queries.lastFault()
                        + "): check bootstrap.servers and that the cluster runs";
        return new TidemarkException(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, reason, Outcome.NOT_WRITTEN);
    }

    private void refreshLoop() {
        Set<String> topics = nextTopics();
        while (topics != null) {
            queries.ask(candidates(), topics);
            topics = nextTopics();
        }
    }

    /** The topics of the next query; null when this is closed. */
    private @Nullable Set<String> nextTopics() {
        synchronized (lock) {
            while (!closed) {
                long nowMs = MonotonicClock.nowMs();
                if (followsRedirects) {
                    nextPeriodicMs = Math.min(nextPeriodicMs, moves.nextPollMs(nowMs));
                }
                if (nowMs >= nextPeriodicMs && !watched.isEmpty()) {
                    nextPeriodicMs = nowMs + maxAgeMs;
                    return take(watched, nowMs);
                }
                if (nowMs >= backoff.nextMs() && !demanded.isEmpty()) {
                    return take(demanded, nowMs);
                }
                long wakeMs = demanded.isEmpty() ? nextPeriodicMs : Math.min(nextPeriodicMs, backoff.nextMs());
                waitMs(watched.isEmpty() ? maxAgeMs : wakeMs - nowMs);
            }
            return null;
        }
    }

    private Set<String> take(Set<String> topics, long nowMs) {
        Set<String> taken = new LinkedHashSet<>(topics);
        demanded.clear();
        backoff.onRefresh(nowMs);
        return taken;
    }

    @SuppressWarnings("WaitNotInLoop") // The callers loop over their condition.
    private void waitMs(long durationMs) {
        try {
            lock.wait(Math.max(1, durationMs));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TidemarkException(
                    ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT,
                    "interrupted while waiting for metadata",
                    Outcome.NOT_WRITTEN);
        }
    }

    /** Responses can arrive out of order; {@code round} rises with the time of their queries. */
    void onTopics(DescribeTopicsResponse answer, long round) {
        change(() -> {
            topicAnswers++;
            access.onResponse();
            for (TopicDescription topic : answer.getTopicsList()) {
                onTopic(topic, answer.getMetadataIndex(), round);
            }
        });
    }

    private void onTopic(TopicDescription topic, long index, long round) {
        long nowMs = MonotonicClock.nowMs();
        access.onTopic(topic.getName(), topic.getError(), nowMs);
        if (!moves.accepts(topic, index, nowMs) || (topic.getTopicId().isEmpty() && destination() != null)) {
            return;
        }
        if (topic.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            TopicView known = view.topic(topic.getName());
            boolean isLate = round <= describedInRound.getOrDefault(topic.getName(), 0L);
            if (isLate && known != null && !known.topicId().equals(topic.getTopicId())) {
                return; // It may be the deleted topic, which would fail the writes to its successor.
            }
            if (!identities.accepts(topic.getName(), topic.getTopicId(), index, nowMs)) {
                return;
            }
            describedInRound.merge(topic.getName(), round, Math::max);
            absences.forget(topic.getName());
            view = view.with(topic);
        } else if (topic.getError() == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION
                || topic.getError() == ErrorCode.ERROR_CODE_INVALID_TOPIC_NAME) {
            if (!identities.accepts(topic.getName(), ByteString.EMPTY, index, nowMs)) {
                return;
            }
            absences.onAbsent(topic.getName(), nowMs);
            if (absences.isGone(topic.getName(), nowMs)) {
                view = view.without(topic.getName());
            }
        }
    }

    /** Returns whether the node belongs to this client's cluster. */
    private boolean onCluster(NodeAddress node, DescribeClusterResponse answer) {
        change(() -> {
            TopicMove move = destination();
            boolean isRedirected = move != null && move.getClusterId().equals(answer.getClusterId());
            if (isRedirected) {
                choice.moveTo(answer.getClusterId());
            }
            if (choice.accepts(answer.getClusterId(), bootstrap.contains(node), MonotonicClock.nowMs())) {
                foreign.remove(node);
                boolean hasMoved = !clusterId.isEmpty() && !clusterId.equals(choice.clusterId());
                if (hasMoved) {
                    LOG.warn(
                            "Cluster {} {}; continuing with cluster {} at {}",
                            clusterId,
                            isRedirected ? "has handed over the topics" : "does not respond",
                            choice.clusterId(),
                            node);
                    moves.onArrival(isRedirected, MonotonicClock.nowMs());
                    bootstrap.stream().filter(other -> !other.equals(node)).forEach(foreign::add);
                    endBackoff();
                    view = ClusterView.empty();
                    identities.clear();
                    demanded.addAll(watched);
                }
                clusterId = choice.clusterId();
                view = view.with(answer);
                // Last, so that whoever sees the change finds only the new cluster's nodes.
                clusterChanges.addAndGet(hasMoved ? 1 : 0);
            } else if (bootstrap.contains(node) && !answer.getClusterId().isEmpty()) {
                foreign.add(node);
            }
        });
        return clusterId.equals(answer.getClusterId());
    }

    private void onOtherTopics(DescribeTopicsResponse answer) {
        if (followsRedirects && answer.getTopicsList().stream().anyMatch(TopicDescription::hasMove)) {
            synchronized (lock) {
                choice.onUnwilling();
            }
        }
    }

    private void change(Runnable change) {
        synchronized (lock) {
            ClusterView before = view;
            change.run();
            hasAnswer = true;
            lock.notifyAll();
            if (view == before) {
                return;
            }
        }
        listeners.forEach(Runnable::run);
    }
}
