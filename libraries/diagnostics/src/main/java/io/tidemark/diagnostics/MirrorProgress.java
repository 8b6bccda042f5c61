// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorProblemKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Summarizes the partitions of a mirror link. */
public record MirrorProgress(MirrorDescription mirror) {
    /** Describes every link, skipping one that is deleted meanwhile. */
    public static List<MirrorProgress> ofAll(MirrorAdmin mirrors) {
        List<MirrorProgress> links = new ArrayList<>();
        for (String name : names(mirrors)) {
            try {
                links.add(new MirrorProgress(mirrors.describe(name)));
            } catch (TidemarkException e) {
                if (names(mirrors).contains(name)) {
                    throw e;
                }
            }
        }
        return links;
    }

    /** The oldest recovery point; -1 if there is no partition, or that of any is unknown. */
    public long recoveryPointMs() {
        var ages = mirror.getPartitionsList().stream()
                .mapToLong(MirrorPartitionStatus::getRecoveryPointMs)
                .summaryStatistics();
        return ages.getCount() == 0 || ages.getMin() < 0 ? -1 : ages.getMax();
    }

    /** The total lag at the last contact with the source; -1 if that of any partition is unknown. */
    public long lagRecords() {
        var lags = mirror.getPartitionsList().stream()
                .mapToLong(MirrorPartitionStatus::getLagRecords)
                .summaryStatistics();
        return lags.getMin() < 0 ? -1 : lags.getSum();
    }

    public boolean isHealthy() {
        return problem().isEmpty();
    }

    /** The first reason why the link does not copy everything that it should. */
    public Optional<String> problem() {
        if (mirror.getLink().getPaused() && mirror.getLink().getPhase() == MirrorPhase.MIRROR_PHASE_MIRRORING) {
            return Optional.of("the link is paused");
        }
        if (!mirror.getReport().getError().isEmpty()) {
            return Optional.of(mirror.getReport().getError());
        }
        // A group that consumes on the target is normal.
        Stream<String> topics = mirror.getReport().getProblemsList().stream()
                .filter(problem -> problem.getKind() != MirrorProblemKind.MIRROR_PROBLEM_KIND_LOCAL_GROUP)
                .map(problem -> problem.getSubject() + ": " + problem.getMessage());
        return Stream.concat(topics, mirror.getPartitionsList().stream().flatMap(status -> problemOf(status).stream()))
                .findFirst();
    }

    static Optional<String> problemOf(MirrorPartitionStatus status) {
        String state =
                switch (status.getState()) {
                    case MIRROR_PARTITION_STATE_PAUSED -> "is paused";
                    case MIRROR_PARTITION_STATE_RETRYING -> "is retrying";
                    case MIRROR_PARTITION_STATE_STOPPED -> "has stopped";
                    case MIRROR_PARTITION_STATE_UNSPECIFIED, UNRECOGNIZED -> "is in an unknown state";
                    default -> "";
                };
        String detail = status.getMessage().isEmpty() ? "" : ": " + status.getMessage();
        return state.isEmpty()
                ? Optional.empty()
                : Optional.of("partition " + status.getTopic() + "-" + status.getPartition() + " " + state + detail);
    }

    private static List<String> names(MirrorAdmin mirrors) {
        return mirrors.list().stream()
                .map(mirror -> mirror.getLink().getSpec().getName())
                .toList();
    }
}
