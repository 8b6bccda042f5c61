// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.LeaderView;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.v1.DeleteRecordsPartition;
import io.tidemark.v1.DeleteRecordsRequest;
import io.tidemark.v1.DeleteRecordsResponse;
import io.tidemark.v1.DeletedRecords;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Deletes records at all leaders at once, so that a partition that is offline or waits for a replica holds up no other. It asks again
 * while leaders change. Deleting below an offset twice is the same as once, so every attempt may be repeated.
 */
final class RecordDeletion {
    private static final int PAUSE_MS = 25;
    private static final int WAIT_MAX_MS = 300_000;
    private static final int REASONS_MAX = 5;
    private static final Pause PAUSE = new Pause("delete records");

    private final ClusterMetadata metadata;
    private final Connections connections;
    private final Map<TopicPartition, Long> remaining = new LinkedHashMap<>();
    private final Map<TopicPartition, Long> starts = new HashMap<>();
    private final Map<TopicPartition, Problem> problems = new TreeMap<>();

    private record Problem(ErrorCode code, String reason) {}

    RecordDeletion(ClusterMetadata metadata, Connections connections) {
        this.metadata = metadata;
        this.connections = connections;
    }

    Map<TopicPartition, Long> delete(Map<TopicPartition, Long> beforeOffsets, long timeoutMs) {
        long startMs = MonotonicClock.nowMs();
        long deadlineMs = startMs + timeoutMs;
        beforeOffsets.keySet().forEach(partition -> metadata.awaitTopic(partition.topic(), timeoutMs));
        remaining.putAll(beforeOffsets);
        do {
            askLeaders(Math.max(1, deadlineMs - MonotonicClock.nowMs()));
            if (!remaining.isEmpty()) {
                remaining.keySet().forEach(partition -> metadata.requestUpdate(partition.topic()));
                PAUSE.backOff(PAUSE_MS, startMs, deadlineMs);
            }
        } while (!remaining.isEmpty() && MonotonicClock.nowMs() < deadlineMs);
        if (!problems.isEmpty()) {
            throw failure(beforeOffsets.size());
        }
        Map<TopicPartition, Long> ordered = new LinkedHashMap<>(beforeOffsets);
        ordered.putAll(starts);
        return ordered;
    }

    private void askLeaders(long leftMs) {
        Map<NodeAddress, List<TopicPartition>> byLeader = byLeader();
        Map<NodeAddress, Connections.Attempt<DeleteRecordsResponse>> attempts = new LinkedHashMap<>();
        byLeader.forEach((node, partitions) -> attempts.put(
                node,
                connections.start(
                        node, ProduceServiceGrpc.getDeleteRecordsMethod(), request(partitions, leftMs), leftMs)));
        attempts.forEach((node, attempt) -> {
            List<TopicPartition> partitions = Objects.requireNonNull(byLeader.get(node));
            try {
                DeleteRecordsResponse response = attempt.await(PAUSE);
                for (int i = 0; i < partitions.size(); i++) {
                    onAnswer(partitions.get(i), response.getPartitions(i));
                }
            } catch (ExecutionException e) {
                CallFault fault = CallFault.of(e).at(node);
                if (fault.isAccessFailure()) {
                    throw fault.toException(what(partitions), Outcome.UNKNOWN);
                }
                partitions.forEach(partition -> postpone(partition, fault.message()));
            }
        });
    }

    private Map<NodeAddress, List<TopicPartition>> byLeader() {
        Map<NodeAddress, List<TopicPartition>> byLeader = new LinkedHashMap<>();
        for (TopicPartition partition : remaining.keySet()) {
            LeaderView leader = metadata.view().leader(partition);
            if (leader == null) {
                throw new TidemarkException(
                        ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                        "there is no partition " + partition,
                        starts.isEmpty() && problems.isEmpty() ? Outcome.NOT_WRITTEN : Outcome.UNKNOWN);
            }
            NodeAddress node = leader.address();
            if (node != null) {
                byLeader.computeIfAbsent(node, unused -> new ArrayList<>()).add(partition);
            }
        }
        remaining.keySet().stream()
                .filter(partition -> !problems.containsKey(partition))
                .forEach(partition -> postpone(partition, "no leader is known"));
        return byLeader;
    }

    /** The leader gives up before the call does, so that its reason arrives. */
    private DeleteRecordsRequest request(List<TopicPartition> partitions, long leftMs) {
        DeleteRecordsRequest.Builder request =
                DeleteRecordsRequest.newBuilder().setTimeoutMs((int) Math.min(leftMs - leftMs / 10, WAIT_MAX_MS));
        partitions.forEach(partition -> request.addPartitions(DeleteRecordsPartition.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setBeforeOffset(Objects.requireNonNull(remaining.get(partition)))));
        return request.build();
    }

    private void onAnswer(TopicPartition partition, DeletedRecords answer) {
        if (answer.hasCurrentLeader()) {
            metadata.onHint(partition, answer.getCurrentLeader());
        }
        if (isWorthAnotherTry(answer.getError())) {
            postpone(partition, reason(answer));
            return;
        }
        remaining.remove(partition);
        if (answer.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            problems.remove(partition);
            starts.put(partition, answer.getLogStartOffset());
        } else {
            problems.put(partition, new Problem(answer.getError(), reason(answer)));
        }
    }

    private void postpone(TopicPartition partition, String reason) {
        problems.put(partition, new Problem(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "timed out: " + reason));
    }

    /** Has the code of the first partition that failed. A leader that ran out of time has raised its log start already. */
    private TidemarkException failure(int count) {
        Map<Problem, List<TopicPartition>> byProblem = new LinkedHashMap<>();
        problems.forEach((partition, problem) ->
                byProblem.computeIfAbsent(problem, unused -> new ArrayList<>()).add(partition));
        String message = byProblem.entrySet().stream()
                .limit(REASONS_MAX)
                .map(each -> what(each.getValue()) + ": " + each.getKey().reason())
                .collect(Collectors.joining("; "));
        boolean isUntouched = starts.isEmpty()
                && byProblem.keySet().stream().noneMatch(each -> each.code() == ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT);
        return new TidemarkException(
                byProblem.keySet().iterator().next().code(),
                message + (starts.isEmpty() ? "" : " (" + starts.size() + " of " + count + " partitions succeeded)"),
                isUntouched ? Outcome.NOT_WRITTEN : Outcome.UNKNOWN);
    }

    private static String reason(DeletedRecords answer) {
        return answer.getErrorMessage().isEmpty() ? AdminErrors.describe(answer.getError()) : answer.getErrorMessage();
    }

    private static boolean isWorthAnotherTry(ErrorCode error) {
        return switch (error) {
            case ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
                    ERROR_CODE_FENCED_LEADER_EPOCH,
                    ERROR_CODE_UNKNOWN_LEADER_EPOCH,
                    ERROR_CODE_LEADER_NOT_AVAILABLE,
                    ERROR_CODE_OVERLOADED -> true;
            default -> false;
        };
    }

    private static String what(List<TopicPartition> partitions) {
        return "delete records of "
                + Names.brief(partitions.stream().map(TopicPartition::toString).toList());
    }
}
