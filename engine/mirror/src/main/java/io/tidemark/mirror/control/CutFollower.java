// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.CutEnds;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.sync.Cuts;
import io.tidemark.mirror.sync.GroupSync;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.OffsetsAtCut;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorCutHold;
import io.tidemark.v1.MirrorCutOffset;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.OffsetToCommit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a link's cut, and the offsets of its groups with it. The offsets are stored in the same metadata entry as the cut, and
 * then committed, so that a failover in between can complete that. Thread-safe; calls block.
 */
final class CutFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CutFollower.class);
    private static final long READ_BUDGET_MS = 400;
    private static final long PROBLEM_RETRY_MS = 30_000;
    private static final int OFFSETS_MAX_BYTES = 256 << 10;

    private final TargetCluster target;
    private final LinkDescriptions descriptions;
    private final MirrorSource source;
    private final SourceAddress address;
    private final CutCommits commits;

    /** Held while offsets are committed, here or by the {@link GroupFollower}, so that an older cut never overwrites a newer one. */
    private final Lock copying = new ReentrantLock(true);

    private @Nullable SourceControl control;
    private @Nullable Reading reading;
    private volatile @Nullable OffsetsAtCut loaded;
    private volatile String problem = "";
    private long retryMs = Long.MIN_VALUE;

    /** The stored cut whose offsets the groups are known to have. */
    private long committedMs;

    private record Reading(MirrorSpec spec, OffsetsReader reader, OffsetsAtCut offsets) {}

    CutFollower(
            TargetCluster target,
            LinkDescriptions descriptions,
            MirrorSource source,
            SourceAddress address,
            ExecutorService pool) {
        this.target = target;
        this.descriptions = descriptions;
        this.source = source;
        this.address = address;
        this.commits = new CutCommits(target, pool);
    }

    Lock copying() {
        return copying;
    }

    /** Whether group offsets must come from {@link #groups} and {@link #offsets}. A drain ends after the last cut, and asks the source. */
    boolean suppliesOffsets(MirrorLink link) {
        return link.getPhase() == MIRROR_PHASE_MIRRORING
                && problem.isEmpty()
                && MirrorCuts.isNeeded(target.image(), link.getSpec().getName());
    }

    /** Whether offsets that were read from the source must be dropped: a copier has met transactions, and the cut is about to begin. */
    boolean isAboutToSupplyOffsets(MirrorLink link, List<MirrorPartitionStatus> partitions) {
        return link.getPhase() == MIRROR_PHASE_MIRRORING
                && problem.isEmpty()
                && partitions.stream().anyMatch(MirrorPartitionStatus::getHasTransactions);
    }

    /** Whether the source's offsets have been read to their end once. */
    boolean isLoaded() {
        return loaded != null;
    }

    /** The groups at the cut; none while the source's offsets are being loaded. */
    List<String> groups() {
        return query(OffsetsAtCut::groups);
    }

    /** A group's offsets at the cut. {@code topics} has the names of the source's topics by their ids. */
    List<SourceOffset> offsets(String groupId, Map<ByteString, String> topics) {
        return query(offsets -> offsets.of(groupId, topics));
    }

    private <T> List<T> query(Function<OffsetsAtCut, List<T>> question) {
        OffsetsAtCut offsets = loaded;
        if (offsets == null) {
            return List.of();
        }
        synchronized (offsets) {
            return question.apply(offsets);
        }
    }

    /** Stores later commits, given by group id, in place of the cut's. Call it under {@link #copying}, before they are made. */
    void supersede(MirrorLink link, Map<String, List<OffsetToCommit>> later) {
        MirrorCut stored = MirrorCuts.of(target.image(), link.getSpec().getName());
        MirrorCut next = Cuts.superseded(stored, later);
        if (!next.equals(stored)) {
            target.submit(Links.change(link).setCut(limited(next)));
        }
    }

    /** Moves the cut of a link that is mirroring. A failure shows in its recovery point. */
    void follow(MirrorLink opened) {
        MirrorLink link =
                target.image().rows(MirrorLinks.TABLE).get(opened.getSpec().getName());
        try {
            if (link != null
                    && link.getCreatedVersion() == opened.getCreatedVersion()
                    && link.getPhase() == MIRROR_PHASE_MIRRORING) {
                advance(link);
            } else if (link != null && !MirrorLinks.isFollowing(link)) {
                close();
            }
        } catch (RuntimeException failure) {
            LOG.debug(
                    "Failed to advance the consistency point of mirror {}",
                    opened.getSpec().getName(),
                    failure);
        }
    }

    /** Moves the cut as far as the copies allow, if the link needs one, and publishes what else holds it back. */
    synchronized void advance(MirrorLink link) {
        String name = link.getSpec().getName();
        if (link.getPaused() || !MirrorCuts.isNeeded(target.image(), name)) {
            return;
        }
        List<MirrorCutHold> holds = new ArrayList<>();
        try {
            advance(link, holds);
        } catch (RuntimeException failure) {
            if (!(failure instanceof LinkException refused && refused.error() == ERROR_CODE_INVALID_UPDATE_VERSION)) {
                holds.add(CutHolds.of(
                        name, "the last attempt to advance the consistency point failed: " + failure.getMessage()));
            }
            throw failure;
        } finally {
            descriptions.publish(this, name, holds);
        }
    }

    private void advance(MirrorLink link, List<MirrorCutHold> holds) {
        String name = link.getSpec().getName();
        ClusterImage image = target.image();
        MirrorDescription mirror = descriptions.describe(image, link);
        long wallMs = target.broker().clock().wallMs();
        long copiedMs = Cuts.copiedUntilMs(mirror, wallMs);
        // A selected topic that is not among these keeps the cut from moving at all.
        Set<ByteString> topics = Links.topicsOf(image, link).stream()
                .map(topic -> topic.status().getOrigins(0).getTopicId())
                .collect(Collectors.toSet());
        OffsetsProgress progress = readOffsets(link, topics, copiedMs);
        if (progress == null) {
            holds.add(
                    CutHolds.of(OffsetsTopic.NAME, "reading the source's group offsets has failed, and starts again"));
            return;
        }
        holds.addAll(progress.holds(wallMs - CutHolds.NOTICE_MS));
        long timeMs = Math.min(copiedMs, progress.untilMs());
        String unread = progress.problem();
        OffsetsAtCut offsets = reading == null ? new OffsetsAtCut(0) : reading.offsets();
        Map<GroupOffsetKey, GroupOffsetValue> due = offsets.dueBy(timeMs);
        storeProblem(link);
        MirrorCut stored = MirrorCuts.of(target.image(), name);
        // A cut is a metadata entry, so it stays while no transaction waits for it.
        boolean isAwaited = !due.isEmpty()
                || stored.getTimeMs() != committedMs
                || Cuts.isTornAt(mirror, stored.getTimeMs(), wallMs)
                || (unread.isEmpty() && !problem.equals(stored.getOffsetsProblem()))
                || mirror.getPartitionsList().stream().anyMatch(MirrorPartitionStatus::getBeyondCut);
        if (!isAwaited || timeMs <= stored.getTimeMs() || Cuts.isTornAt(mirror, timeMs, wallMs)) {
            return;
        } else if (!offsets.canMoveTo(timeMs)) {
            holds.add(
                    CutHolds.of(
                            OffsetsTopic.NAME,
                            "the group offsets of earlier times are no longer known; the consistency point advances once all partitions have caught up"));
            return;
        }
        TopicSync sync = TopicSync.of(target.image(), link, SourceListing.known(source, link));
        if (!Cuts.coversSource(mirror, sync)) {
            holds.addAll(CutHolds.ofUncopied(sync));
            return;
        }
        move(
                link,
                CutEnds.addTo(MirrorCut.newBuilder().setName(name).setTimeMs(timeMs), mirror)
                        .addAllOffsets(changes(stored, due, sync, mirror))
                        .setOffsetsProblem(problem.isEmpty() ? unread : problem)
                        .build(),
                offsets);
    }

    /** Offsets are polled from now on, and pass a cut that cannot move. A failover's plan must know that. */
    private void storeProblem(MirrorLink link) {
        String name = link.getSpec().getName();
        if (problem.isEmpty()
                || !MirrorCuts.of(target.image(), name).getOffsetsProblem().isEmpty()) {
            return;
        }
        copying.lock();
        try {
            target.submit(Links.change(link)
                    .setCut(MirrorCuts.of(target.image(), name).toBuilder()
                            .setName(name)
                            .setOffsetsProblem(problem)));
        } finally {
            copying.unlock();
        }
    }

    private void move(MirrorLink link, MirrorCut cut, OffsetsAtCut offsets) {
        copying.lock();
        try {
            target.submit(Links.change(link).setCut(limited(cut)));
            synchronized (offsets) {
                offsets.moveTo(cut.getTimeMs());
            }
            if (commits.commit(link, cut.getOffsetsList()).isEmpty()) {
                committedMs = cut.getTimeMs();
            }
        } finally {
            copying.unlock();
        }
    }

    private static MirrorCut limited(MirrorCut cut) {
        return cut.getSerializedSize() <= OFFSETS_MAX_BYTES
                ? cut
                : cut.toBuilder()
                        .clearOffsets()
                        .setOffsetsProblem("they commit more offsets at a time than a consistency point can store")
                        .build();
    }

    /** The offsets that are due, and those of the stored cut unless they are known to be committed. */
    private List<MirrorCutOffset> changes(
            MirrorCut stored, Map<GroupOffsetKey, GroupOffsetValue> due, TopicSync sync, MirrorDescription mirror) {
        Map<MirrorCutOffset, MirrorCutOffset> byKey = new LinkedHashMap<>();
        Consumer<MirrorCutOffset> add = offset ->
                byKey.put(offset.toBuilder().clearOffset().clearMetadata().build(), offset);
        if (stored.getTimeMs() != committedMs) {
            stored.getOffsetsList().forEach(add);
        }
        Map<ByteString, String> names = sync.followed().stream()
                .collect(Collectors.toMap(pair -> Uuids.toBytes(pair.source().topicId()), pair -> pair.local()
                        .name()));
        Map<TopicPartition, MirrorPartitionStatus> copies = mirror.getPartitionsList().stream()
                .collect(Collectors.toMap(
                        copy -> new TopicPartition(copy.getTopic(), copy.getPartition()), copy -> copy));
        due.forEach((key, value) -> {
            String topic = names.get(key.getTopicId());
            MirrorPartitionStatus copy =
                    topic == null ? null : copies.get(new TopicPartition(topic, key.getPartition()));
            // The offsets of a stopped copy may refer to other records. A share group's state is not stored with the
            // cut:
            // it may lag, and the next synchronization commits it.
            if (copy != null
                    && !value.hasShare()
                    && copy.getState() != MIRROR_PARTITION_STATE_STOPPED
                    && Math.min(value.getOffset(), copy.getEndOffset()) >= 0) {
                add.accept(MirrorCutOffset.newBuilder()
                        .setGroupId(key.getGroupId())
                        .setTopicId(copy.getTopicId())
                        .setPartition(key.getPartition())
                        .setOffset(GroupSync.clamp(value.getOffset(), copy.getEndOffset()))
                        .setMetadata(value.getMetadata())
                        .build());
            }
        });
        return List.copyOf(byKey.values());
    }

    /** A cut does not wait for offsets that cannot be read at all. Null after a failure that the next attempt may overcome. */
    private @Nullable OffsetsProgress readOffsets(MirrorLink link, Set<ByteString> topics, long timeMs) {
        OffsetsProgress none = new OffsetsProgress(Map.of(), topics, timeMs);
        long nowMs = target.broker().clock().monotonicMs();
        if (link.getSpec().getSkipGroups() || nowMs < retryMs) {
            return none;
        }
        Reading current = reading != null && reading.spec().equals(link.getSpec()) ? reading : open(link);
        try {
            OffsetsProgress progress = current.reader().readUntil(topics, timeMs, READ_BUDGET_MS);
            if (current.offsets().isFull()) {
                giveUp("the source has too many group offsets to follow; narrow the mirror's group filter", nowMs);
                return none;
            }
            problem = "";
            loaded = current.reader().isLoaded() ? current.offsets() : null;
            return progress;
        } catch (LinkException failure) {
            if (failure.error() == ERROR_CODE_NOT_AUTHORIZED) {
                giveUp(String.valueOf(failure.getMessage()), nowMs);
                return none;
            }
            reading = null;
            loaded = null;
            return null;
        }
    }

    private Reading open(MirrorLink link) {
        control = control == null ? new SourceControl(address) : control;
        OffsetsAtCut offsets = new OffsetsAtCut(
                MirrorCuts.of(target.image(), link.getSpec().getName()).getTimeMs());
        loaded = null;
        reading = new Reading(link.getSpec(), new OffsetsReader(control, link, offsets), offsets);
        return reading;
    }

    private void giveUp(String cause, long nowMs) {
        reading = null;
        loaded = null;
        problem = cause;
        retryMs = nowMs + PROBLEM_RETRY_MS;
    }

    /** Releases the offsets and the connections. */
    @Override
    public synchronized void close() {
        descriptions.withdraw(this);
        reading = null;
        loaded = null;
        if (control != null) {
            control.close();
            control = null;
        }
    }
}
