// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.MissedErasures;
import io.tidemark.mirror.sync.RetractionSync;
import io.tidemark.mirror.sync.SwitchoverCheck;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.wire.SpanOffsets;
import io.tidemark.wire.TransferReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Copies a source's retractions as {@link RetractionSync} decides. The link's version fences each change. Calls block. */
record RetractionFollower(TargetCluster target, MirrorSource source) {
    /** A read here returns only the bounds of the log. */
    private static final long BEYOND_ANY_LOG = Long.MAX_VALUE / 2;

    /** The topics in one request. */
    private static final int LISTED_MAX = 5_000;

    /** The source's rows without their spans, which takes one request unless there are thousands. */
    List<Retraction> list() {
        return list(ListRetractionsRequest.newBuilder().setWithoutSpans(true));
    }

    private List<Retraction> list(ListRetractionsRequest.Builder request) {
        return source instanceof InspectedSource inspected ? inspected.retractions(request.build()) : List.of();
    }

    /** Selects the ids of the source topics whose new copies must wait for their rows. */
    Predicate<UUID> retracted(List<Retraction> listed) {
        Set<UUID> ids = listed.stream().map(row -> Uuids.of(row.getTopicId())).collect(Collectors.toSet());
        return id -> ids.contains(id) || isAwaiting(id);
    }

    /** Whether a source topic is itself a copy that lacked its rows at the last listing of topics, which precedes that of rows. */
    private boolean isAwaiting(UUID sourceTopicId) {
        return source instanceof InspectedSource inspected
                && inspected.history(sourceTopicId).getAwaitsRetractions();
    }

    /** Updates mirror topics, lets those that have waited for that be copied, and returns the remaining differences. */
    List<MirrorProblem> follow(MirrorLink link, List<TopicImage> copies, List<Retraction> listed) {
        Map<UUID, MirrorProblem> refused = merge(link, copies, listed, false);
        List<TopicAlteration> released = copies.stream()
                .filter(copy -> copy.status().getAwaitsRetractions()
                        && !refused.containsKey(copy.topicId())
                        && !isAwaiting(Uuids.of(RetractionSync.sourceId(copy))))
                .map(copy -> TopicAlteration.newBuilder()
                        .setTopicId(Uuids.toBytes(copy.topicId()))
                        .setAwaitsRetractions(false)
                        .build())
                .toList();
        Tasks.chunks(released, TopicFollower.CHUNK)
                .forEach(chunk -> target.submit(Links.change(link).addAllTopics(chunk)));
        RetractionSync sync = new RetractionSync(target.image(), listed);
        List<MirrorProblem> problems = new ArrayList<>(refused.values());
        for (TopicImage copy : copies) {
            Map<Integer, Long> starts = new HashMap<>();
            sync.difference(copy, partition -> starts.computeIfAbsent(partition, number -> startOffset(copy, number)))
                    .ifPresent(problems::add);
        }
        return problems;
    }

    /**
     * Updates the copies that no longer follow their source topic's log start, because it is deleted or they are promoted. They can have
     * records whose rows a prune or a purge has retired there. Returns the problems of those whose rows this cluster refuses.
     */
    List<MirrorProblem> followRetired(MirrorLink link, List<TopicImage> copies) {
        return copies.isEmpty()
                ? List.of()
                : List.copyOf(
                        merge(link, copies, listRetired(copies, true), true).values());
    }

    /** With those in force, and without the rows that this cluster has pruned. */
    private List<Retraction> listRetired(List<TopicImage> copies, boolean withoutSpans) {
        List<Retraction> rows = new ArrayList<>();
        for (List<TopicImage> chunk : Tasks.chunks(copies, LISTED_MAX)) {
            rows.addAll(list(request(chunk).setWithRetired(true).setWithoutSpans(withoutSpans)));
        }
        return RetractionSync.withoutPruned(target.image(), copies, rows);
    }

    private static ListRetractionsRequest.Builder request(List<TopicImage> copies) {
        return ListRetractionsRequest.newBuilder()
                .addAllTopicIds(copies.stream().map(RetractionSync::sourceId).toList());
    }

    private long startOffset(TopicImage copy, int partition) {
        try {
            return target.read(copy, partition, BEYOND_ANY_LOG, 1).getLogStartOffset();
        } catch (LinkException offline) {
            return 0;
        }
    }

    private long endOffset(TopicImage copy, int partition) {
        try {
            return TransferReads.endOffset(target.read(copy, partition, BEYOND_ANY_LOG, 1));
        } catch (LinkException offline) {
            return -1;
        }
    }

    /** Gives the promoted topics what the old source has changed since the last synchronization, and returns its rows. */
    List<Retraction> recover(MirrorLink link) {
        List<Retraction> listed = list();
        List<TopicImage> promoted = Links.topicsOf(target.image(), link);
        List<MirrorProblem> refused =
                new ArrayList<>(merge(link, promoted, listed, false).values());
        String obstacle = SwitchoverCheck.ofProblems(refused.isEmpty() ? followRetired(link, promoted) : refused);
        Links.require(obstacle.isEmpty(), obstacle);
        return listed;
    }

    /** Merges the old source's rows, and returns the request that reverses the link unless they change again. */
    ReverseMirrorRequest complete(MirrorLink link, ReverseMirrorRequest reversal) {
        List<Retraction> listed = recover(link);
        return new RetractionSync(target.image(), listed).completed(reversal);
    }

    /** Returns the problems of the topics whose rows this cluster refuses. */
    private Map<UUID, MirrorProblem> merge(
            MirrorLink link, List<TopicImage> copies, List<Retraction> listed, boolean withRetired) {
        Map<UUID, MirrorProblem> refused = new TreeMap<>();
        RetractionSync compared = new RetractionSync(target.image(), listed);
        for (List<TopicImage> behind :
                Tasks.chunks(copies.stream().filter(compared::isBehind).toList(), TopicFollower.CHUNK)) {
            List<Retraction> rows = withRetired ? listRetired(behind, false) : list(request(behind));
            String cause =
                    "the source's nodes list different ones, or its log has diverged from this copy; the mirror tries again";
            for (List<Retraction> chunk : new RetractionSync(target.image(), rows).changes(behind, this::endOffset)) {
                List<Retraction> checked = chunk.stream()
                        .flatMap(row -> checked(row, rows).stream())
                        .toList();
                cause = checked.isEmpty() ? cause : store(link, checked, cause);
            }
            RetractionSync after = new RetractionSync(target.image(), listed);
            for (TopicImage copy : behind) {
                if (after.isBehind(copy)) {
                    refused.put(copy.topicId(), RetractionSync.obstacle(copy, cause));
                }
            }
        }
        return refused;
    }

    /** Empty while a partition cannot be read. */
    private Optional<Retraction> checked(Retraction row, List<Retraction> theirs) {
        MissedErasures missed = new MissedErasures(
                target.image(), theirs, (copy, partition, offset) -> target.read(copy, partition, offset, 1));
        try {
            return Optional.of(missed.noted(row));
        } catch (LinkException offline) {
            return Optional.empty();
        }
    }

    /** Returns the refusal, or else {@code earlier}. The trial keeps a lasting refusal from filling the metadata log. */
    private String store(MirrorLink link, List<Retraction> rows, String earlier) {
        if (!SpanOffsets.areWellFormed(rows)) {
            return "the source has sent a malformed bitmap";
        }
        ChangeMirror.Builder change = Links.change(link).addAllRetractions(rows);
        target.requireUnchanged(link);
        CommandAnswer trial = target.tryOut(new TopicStateCommands.ChangeLink(change.build()));
        if (!trial.isOk()) {
            return trial.message();
        }
        target.submit(change);
        return earlier;
    }
}
