// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.grpc.ManagedChannel;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.ClusterView;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.LeaderView;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.client.metadata.TopicView;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.ListOffsetsPartition;
import io.tidemark.v1.ListOffsetsRequest;
import io.tidemark.v1.ListOffsetsResponse;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.OffsetSpec;
import io.tidemark.wire.ErrorMessages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Looks up offsets at the leaders, and retries until each partition has a result or the time is up. One thread. */
final class OffsetLookup {
    private static final int ATTEMPT_TIMEOUT_MS = 1_000;
    private static final int PAUSE_MS = 25;
    private static final Pause PAUSE = new Pause("the lookup of offsets", Outcome.NOT_WRITTEN);

    private final ClusterMetadata metadata;
    private final Connections connections;
    private final Isolation isolation;
    private final List<Attempt> polled = new ArrayList<>();
    private @Nullable String lastProblem;

    OffsetLookup(ClusterMetadata metadata, Connections connections, Isolation isolation) {
        this.isolation = isolation;
        this.metadata = metadata;
        this.connections = connections;
    }

    /** Which offset: one of the specs, and the time for {@link OffsetSpec#OFFSET_SPEC_TIMESTAMP}. */
    record Wanted(OffsetSpec spec, long timestampMs) {
        static final Wanted EARLIEST = new Wanted(OffsetSpec.OFFSET_SPEC_EARLIEST, 0);
        static final Wanted LATEST = new Wanted(OffsetSpec.OFFSET_SPEC_LATEST, 0);
    }

    private record Attempt(
            NodeAddress node,
            ManagedChannel channel,
            List<TopicPartition> partitions,
            ListOffsetsRequest request,
            CompletableFuture<ListOffsetsResponse> answer) {}

    /**
     * The offsets of all partitions; -1 where no record is at or after the time.
     *
     * @throws TidemarkException when one cannot be had in time
     */
    Map<TopicPartition, Long> lookUpAll(Collection<TopicPartition> partitions, Wanted wanted, long timeoutMs) {
        Map<TopicPartition, Wanted> asked = new LinkedHashMap<>();
        partitions.forEach(partition -> asked.put(partition, wanted));
        lastProblem = null;
        List<Attempt> open = new ArrayList<>();
        Map<TopicPartition, Long> found;
        try {
            found = lookUp(asked, MonotonicClock.nowMs() + timeoutMs, open);
        } finally {
            cancel(open, attempt -> true);
        }
        for (TopicPartition partition : partitions) {
            if (!found.containsKey(partition)) {
                throw new TidemarkException(
                        ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT,
                        "the offset of " + partition + " could not be looked up within " + timeoutMs + " ms: "
                                + Objects.requireNonNullElse(lastProblem, "no leader is known"),
                        Outcome.NOT_WRITTEN);
            }
        }
        return found;
    }

    /**
     * The offsets that arrive before the deadline. Unanswered requests stay in flight for the next call, because the deadline can be
     * shorter than a round trip.
     *
     * @throws TidemarkException when a partition does not exist
     */
    Map<TopicPartition, Long> poll(Map<TopicPartition, Wanted> wanted, long deadlineMs) {
        return lookUp(wanted, deadlineMs, polled);
    }

    /** Cancels the requests of earlier polls, whose results can be older than a seek. */
    void cancelPolled() {
        cancel(polled, attempt -> true);
    }

    private Map<TopicPartition, Long> lookUp(Map<TopicPartition, Wanted> wanted, long deadlineMs, List<Attempt> open) {
        Map<TopicPartition, Wanted> missing = new LinkedHashMap<>(wanted);
        Map<TopicPartition, Long> found = new LinkedHashMap<>();
        long startMs = MonotonicClock.nowMs();
        while (true) {
            ClusterView known = metadata.view();
            cancel(open, attempt -> !isCurrent(attempt, missing));
            Map<TopicPartition, Wanted> unasked = new LinkedHashMap<>(missing);
            open.forEach(attempt -> attempt.partitions().forEach(unasked::remove));
            open.addAll(start(unasked));
            for (Attempt attempt : List.copyOf(open)) {
                finish(attempt, deadlineMs, open, found);
            }
            missing.keySet().removeAll(found.keySet());
            if (missing.isEmpty() || MonotonicClock.nowMs() >= deadlineMs) {
                return found;
            }
            if (missing.keySet().stream().allMatch(partition -> known.leader(partition) == null)) {
                metadata.awaitChange(known, Math.min(PAUSE_MS, deadlineMs - MonotonicClock.nowMs()));
            } else {
                PAUSE.backOff(PAUSE_MS, startMs, deadlineMs);
            }
        }
    }

    /** Whether the same request would be sent now: for the same offsets, topic ids and leader epochs. */
    private boolean isCurrent(Attempt attempt, Map<TopicPartition, Wanted> missing) {
        return missing.keySet().containsAll(attempt.partitions())
                && attempt.request().equals(request(attempt.partitions(), missing));
    }

    private static void cancel(List<Attempt> open, Predicate<Attempt> isUnwanted) {
        for (Attempt attempt : open.stream().filter(isUnwanted).toList()) {
            open.remove(attempt);
            attempt.answer().cancel(false);
        }
    }

    private List<Attempt> start(Map<TopicPartition, Wanted> missing) {
        Map<NodeAddress, List<TopicPartition>> byLeader = new LinkedHashMap<>();
        for (TopicPartition partition : missing.keySet()) {
            LeaderView leader = knownLeader(partition);
            if (leader != null && leader.address() != null) {
                byLeader.computeIfAbsent(leader.address(), node -> new ArrayList<>())
                        .add(partition);
            } else {
                metadata.requestUpdate(partition.topic());
            }
        }
        List<Attempt> attempts = new ArrayList<>();
        byLeader.forEach((node, partitions) -> {
            ListOffsetsRequest request = request(partitions, missing);
            ManagedChannel channel = connections.channel(node, Lane.CONTROL);
            attempts.add(new Attempt(
                    node,
                    channel,
                    partitions,
                    request,
                    UnaryCall.start(channel, FetchServiceGrpc.getListOffsetsMethod(), request, ATTEMPT_TIMEOUT_MS)));
        });
        return attempts;
    }

    private @Nullable LeaderView knownLeader(TopicPartition partition) {
        metadata.requireAccess(partition.topic());
        ClusterView view = metadata.view();
        if (view.topic(partition.topic()) == null && metadata.isGone(partition.topic())) {
            throw new TidemarkException(
                    ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                    "topic " + partition.topic() + " does not exist: create it first, or check its name",
                    Outcome.NOT_WRITTEN);
        }
        return view.leader(partition);
    }

    private ListOffsetsRequest request(List<TopicPartition> partitions, Map<TopicPartition, Wanted> wanted) {
        ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
        partitions.forEach(partition -> request.addPartitions(question(partition, wanted.get(partition))));
        return request.build();
    }

    private ListOffsetsPartition question(TopicPartition partition, @Nullable Wanted wanted) {
        Wanted which = wanted == null ? Wanted.LATEST : wanted;
        ListOffsetsPartition.Builder question = ListOffsetsPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setSpec(which.spec())
                .setIsolation(isolation)
                .setTimestampMs(which.timestampMs());
        ClusterView view = metadata.view();
        TopicView topic = view.topic(partition.topic());
        LeaderView leader = view.leader(partition);
        if (topic != null && leader != null) {
            // By name alone, a node that lags could return an offset of the deleted topic.
            question.setTopicId(topic.topicId()).setCurrentLeaderEpoch(leader.leaderEpoch());
        }
        return question.build();
    }

    /** Handles the attempt's result and removes it from {@code open}, unless the deadline comes first. */
    private void finish(Attempt attempt, long deadlineMs, List<Attempt> open, Map<TopicPartition, Long> found) {
        try {
            List<ListedOffset> answers = attempt.answer()
                    .get(deadlineMs - MonotonicClock.nowMs(), TimeUnit.MILLISECONDS)
                    .getPartitionsList();
            open.remove(attempt);
            for (int i = 0; i < Math.min(answers.size(), attempt.partitions().size()); i++) {
                onAnswer(attempt.partitions().get(i), answers.get(i), found);
            }
        } catch (TimeoutException e) {
            lastProblem = Objects.requireNonNullElse(lastProblem, attempt.node() + " has not responded");
            attempt.partitions().forEach(partition -> metadata.requestUpdate(partition.topic()));
        } catch (ExecutionException e) {
            open.remove(attempt);
            CallFault fault = CallFault.of(e);
            lastProblem = attempt.node() + " " + fault.message();
            if (fault.isConnectionFault()) {
                connections.drop(attempt.node(), Lane.CONTROL, attempt.channel());
            }
            attempt.partitions().forEach(partition -> metadata.requestUpdate(partition.topic()));
            if (fault.isAccessFailure()) {
                throw fault.at(attempt.node()).toException("look up offsets", Outcome.NOT_WRITTEN);
            }
        } catch (InterruptedException e) {
            throw PAUSE.interrupted();
        }
    }

    private void onAnswer(TopicPartition partition, ListedOffset answer, Map<TopicPartition, Long> found) {
        if (answer.hasCurrentLeader()) {
            metadata.onHint(partition, answer.getCurrentLeader());
        }
        FetchVerdict verdict = FetchVerdict.of(answer.getError());
        if (verdict == FetchVerdict.GOOD) {
            found.put(partition, answer.getOffset());
            return;
        }
        lastProblem = ErrorMessages.of(answer.getError(), answer.getErrorMessage());
        if (verdict == FetchVerdict.FINAL) {
            throw new TidemarkException(answer.getError(), partition + ": " + lastProblem, Outcome.NOT_WRITTEN);
        }
        if (verdict != FetchVerdict.LATER) {
            metadata.requestUpdate(partition.topic());
        }
    }
}
