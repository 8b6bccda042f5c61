// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.diagnostics.MirrorProgress;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorOffsetRange;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorTail;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A link and its progress, as JSON. A number that is unknown or does not apply is null. */
record LinkStatus(
        @Json.Inline LinkSettings settings,
        boolean healthy,
        @Nullable Long recoveryPointMs,
        boolean chained,
        @Nullable Long lagRecords,
        @Nullable Long coordinator,
        String error,
        String waitingFor,
        List<Problem> problems,
        List<Omission> omissions,
        List<String> topics,
        List<Partition> partitions,
        List<Tail> tails,
        List<CutHold> cutHeldBy,
        List<PlanWarnings.Entry> findings) {

    record CutHold(String subject, String message) {}

    record Problem(String kind, String subject, String message) {}

    record Omission(String subject, String message) {}

    record Gap(long startOffset, long endOffset) {}

    record Partition(
            String topic,
            int partition,
            String sourceTopic,
            String state,
            String message,
            @Nullable Long endOffset,
            @Nullable Long sourceEndOffset,
            @Nullable Long lagRecords,
            @Nullable Long recoveryPointMs,
            @Nullable Long forkOffset,
            List<Gap> gaps,
            @Nullable Long readableEndOffset,
            @Nullable Long resumeOffset,
            @Nullable String stopCode) {
        static Partition of(MirrorPartitionStatus status) {
            return new Partition(
                    status.getTopic(),
                    status.getPartition(),
                    status.getSourceTopic(),
                    MirrorText.label(status.getState(), "MIRROR_PARTITION_STATE_"),
                    status.getMessage(),
                    known(status.getEndOffset()),
                    known(status.getSourceEndOffset()),
                    known(status.getLagRecords()),
                    known(status.getRecoveryPointMs()),
                    status.hasForkOffset() ? known(status.getForkOffset()) : null,
                    status.getGapsList().stream()
                            .map(gap -> new Gap(gap.getStartOffset(), gap.getEndOffset()))
                            .toList(),
                    readableEnd(status),
                    status.hasResumeOffset() ? known(status.getResumeOffset()) : null,
                    status.getStopCode().isEmpty() ? null : status.getStopCode());
        }

        private static @Nullable Long readableEnd(MirrorPartitionStatus status) {
            if (!status.getBeyondCut()) {
                return known(status.getEndOffset());
            }
            return status.hasReadableEndOffset() ? known(status.getReadableEndOffset()) : null;
        }

        String label() {
            return topic + "-" + partition;
        }
    }

    record Tail(String topic, int partition, long forkOffset, long endOffset, String keptAs) {
        static List<Tail> of(List<MirrorTail> tails) {
            List<Tail> ranges = new ArrayList<>();
            for (MirrorTail tail : tails) {
                long offset = tail.getForkOffset();
                for (MirrorOffsetRange mirrored : tail.getMirroredList()) {
                    ranges.add(of(tail, offset, mirrored.getStartOffset()));
                    offset = mirrored.getEndOffset();
                }
                ranges.add(of(tail, offset, tail.getEndOffset()));
            }
            return ranges.stream()
                    .filter(range -> range.forkOffset < range.endOffset)
                    .toList();
        }

        private static Tail of(MirrorTail tail, long startOffset, long endOffset) {
            return new Tail(tail.getTopic(), tail.getPartition(), startOffset, endOffset, tail.getKeptAs());
        }
    }

    static LinkStatus of(MirrorDescription mirror) {
        MirrorProgress progress = new MirrorProgress(mirror);
        return new LinkStatus(
                LinkSettings.of(mirror),
                progress.isHealthy(),
                known(progress.recoveryPointMs()),
                mirror.getChained(),
                known(progress.lagRecords()),
                known(mirror.getCoordinatorId()),
                mirror.getReport().getError(),
                mirror.getReport().getWaitingFor(),
                mirror.getReport().getProblemsList().stream()
                        .map(problem -> new Problem(
                                MirrorText.label(problem.getKind(), "MIRROR_PROBLEM_KIND_"),
                                problem.getSubject(),
                                problem.getMessage()))
                        .toList(),
                mirror.getReport().getOmissionsList().stream()
                        .map(omission -> new Omission(omission.getSubject(), omission.getMessage()))
                        .toList(),
                List.copyOf(mirror.getTopicsList()),
                mirror.getPartitionsList().stream().map(Partition::of).toList(),
                Tail.of(mirror.getLink().getTailsList()),
                mirror.getCutHoldsList().stream()
                        .map(hold -> new CutHold(hold.getSubject(), hold.getMessage()))
                        .toList(),
                PlanWarnings.entries(mirror.getFindingsList()));
    }

    private static @Nullable Long known(long value) {
        return value < 0 ? null : value;
    }
}
