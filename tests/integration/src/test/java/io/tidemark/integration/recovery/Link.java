// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;

import com.google.protobuf.TextFormat;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitch;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A mirror link as its operator knows it. */
final class Link {
    final String name;
    Side target;

    /** The latest description by the target. */
    MirrorDescription description = MirrorDescription.getDefaultInstance();

    /** The switch that has begun, and whose result is not checked yet. */
    @Nullable
    MirrorSwitch pending;

    /** The partition counts of the source's writable topics when the last switch began. */
    Map<UUID, Integer> writableAtStart = new HashMap<>();

    /** The link as the plan of the last switch showed it, and when that was requested. */
    MirrorDescription plan = MirrorDescription.getDefaultInstance();

    long plannedMs;

    /** The link exists on its present target from before this time. */
    long sinceMs;

    Link(String name, Side target) {
        this.name = name;
        this.target = target;
    }

    Side source() {
        return target.other();
    }

    MirrorLink row() {
        return description.getLink();
    }

    /** Whether it copies, with no switch in progress. */
    boolean isSteady() {
        return pending == null && row().getPhase() == MIRROR_PHASE_MIRRORING;
    }

    /** Whether the target has taken over and the source may still accept writes. */
    boolean isUnfenced() {
        return hasFailedOver() && !row().getSourceFenced();
    }

    boolean isSwitching() {
        return pending != null || isUnfenced();
    }

    boolean hasFailedOver() {
        return Set.of(MIRROR_PHASE_FAILING_OVER, MIRROR_PHASE_FAILED_OVER, MIRROR_PHASE_FAILING_BACK)
                .contains(row().getPhase());
    }

    boolean selects(String topic) {
        MirrorSpec spec = row().getSpec();
        return spec.getTopicsList().stream().anyMatch(topic::matches)
                && spec.getExcludeTopicsList().stream().noneMatch(topic::matches);
    }

    boolean selectsGroup(String group) {
        MirrorSpec spec = row().getSpec();
        return spec.getGroupsList().stream().anyMatch(group::matches)
                && spec.getExcludeGroupsList().stream().noneMatch(group::matches);
    }

    /** Whether it reports an omission of this kind. */
    boolean omits(String subject) {
        return description.getReport().getOmissionsList().stream()
                .anyMatch(line -> line.getSubject().equals(subject));
    }

    /** The status of a partition that has stopped; empty if it has not. */
    Optional<MirrorPartitionStatus> stop(Topic copy, int partition) {
        return description.getPartitionsList().stream()
                .filter(status -> status.getTopic().equals(copy.name())
                        && status.getPartition() == partition
                        && status.getState() == MIRROR_PARTITION_STATE_STOPPED)
                .findFirst();
    }

    boolean isPaused(Topic copy) {
        return row().getPaused() || row().getPausedTopicsList().contains(Uuids.toBytes(copy.id()));
    }

    boolean reports(String subject, MirrorProblemKind kind) {
        return description.getReport().getProblemsList().stream()
                .anyMatch(problem -> problem.getSubject().equals(subject) && problem.getKind() == kind);
    }

    /** The topics with a partition that needs a resync. */
    Set<String> stopped() {
        return description.getPartitionsList().stream()
                .filter(partition -> partition.getState() == MIRROR_PARTITION_STATE_STOPPED)
                .map(MirrorPartitionStatus::getTopic)
                .collect(Collectors.toSet());
    }

    @Override
    public String toString() {
        return name + " into " + target + ": "
                + TextFormat.printer().emittingSingleLine(true).printToString(description);
    }
}
