// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.v1.Exposure;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The retractions in a topic's history. The highest version of each says whether it is in force, at every point in time. Its earlier
 * forms are kept too: a failback cuts the spans, and a restore to a time before that has the records that were cut off.
 */
public final class StoredRetractions {
    /** By id, oldest first. Versions never fall. */
    private final SortedMap<String, List<Form>> forms = new TreeMap<>();

    private record Form(long seenMs, Retraction row) {}

    public StoredRetractions(TopicHistory topic) {
        for (String entry : entries(topic)) {
            Form form = decode(topic, entry);
            forms.computeIfAbsent(form.row.getId(), id -> new ArrayList<>()).add(form);
        }
    }

    /** The size of a topic's retractions in the catalog. */
    public static long sizeBytes(TopicHistory topic) {
        return entries(topic).stream().mapToLong(String::length).sum();
    }

    /** Whether a topic has a retraction that a tool of format version 4 would misread. */
    public static boolean needsLatestFormat(TopicHistory topic) {
        return entries(topic).stream()
                .anyMatch(entry -> decode(topic, entry).row.getFormat() != 0);
    }

    private static List<String> entries(TopicHistory topic) {
        return Objects.requireNonNullElse(topic.retractions(), List.of());
    }

    /** Takes the rows that a cluster has at a time. One that it lacks, or has in a lower version, stays as it is. */
    public void add(Collection<Retraction> listed, long seenMs) {
        for (Retraction each : listed) {
            Retraction row = each.toBuilder().clearTopic().clearTopicId().build();
            List<Form> known = forms.computeIfAbsent(row.getId(), id -> new ArrayList<>());
            if (known.isEmpty() || supersedes(row, newest(known))) {
                known.add(new Form(seenMs, row));
            }
        }
    }

    /** A cut also raises the version, but a reinstatement is final. */
    private static boolean supersedes(Retraction row, Retraction known) {
        return !known.getReinstated() && row.getVersion() >= known.getVersion() && !isSame(row, known);
    }

    private static boolean isSame(Retraction row, Retraction known) {
        return row.equals(known)
                || withEndedExposure(row).equals(known)
                || withoutUnseen(row).equals(known);
    }

    /** An erasure in the form for a backup that has committed all that it had read before the replicas confirmed it. */
    public static Retraction withEndedExposure(Retraction row) {
        return ErasedCopies.isExposed(row)
                ? row.toBuilder()
                        .setSearch(row.getSearch().toBuilder().setExposure(Exposure.EXPOSURE_ENDED))
                        .build()
                : row;
    }

    /** An erasure in the form for a copy that was made after the replicas had lost the records that its search has not seen. */
    public static Retraction withoutUnseen(Retraction row) {
        return row.hasSearch()
                ? row.toBuilder()
                        .setSearch(
                                withEndedExposure(row).getSearch().toBuilder().clearPartitions())
                        .build()
                : row;
    }

    /** Whether a cluster's row is stored. */
    public boolean has(Retraction listed) {
        Retraction row = listed.toBuilder().clearTopic().clearTopicId().build();
        return forms.getOrDefault(row.getId(), List.of()).stream().anyMatch(form -> isSame(row, form.row));
    }

    /** Takes the new retractions and the reinstatements of {@link Successors}. Their cuts and leader epochs concern only their own logs. */
    public void inherit(Collection<Retraction> rows, long seenMs) {
        for (Retraction row : rows) {
            List<Form> known = forms.get(row.getId());
            if (known == null && row.getSpansCount() > 0) {
                add(List.of(RetractedSpans.withoutEpochs(row)), seenMs);
            } else if (known != null && row.getReinstated()) {
                add(
                        List.of(row.toBuilder()
                                .setVersion(newest(known).getVersion() + 1)
                                .build()),
                        seenMs);
            }
        }
    }

    /** Every form of the erasures, since each fits another timeline. */
    public List<Retraction> erasures() {
        return forms.values().stream()
                .flatMap(List::stream)
                .map(Form::row)
                .filter(Retraction::getErased)
                .toList();
    }

    /** When a retraction was first listed. */
    public long firstSeenMs(String id) {
        return Objects.requireNonNull(forms.get(id)).get(0).seenMs;
    }

    /** Forgets those that the cluster no longer lists, once every timeline begins after their spans. */
    public void forgetPruned(Collection<Retraction> listed, List<Timeline> timelines) {
        Set<String> live = listed.stream().map(Retraction::getId).collect(Collectors.toSet());
        Map<Integer, Long> startOffsets =
                timelines.stream().collect(Collectors.toMap(Timeline::partition, Timeline::startOffset, Math::min));
        forms.entrySet()
                .removeIf(known -> !live.contains(known.getKey())
                        && known.getValue().stream()
                                .flatMap(form -> form.row.getSpansList().stream())
                                .allMatch(span ->
                                        span.getEndOffset() <= startOffsets.getOrDefault(span.getPartition(), 0L)));
    }

    /** The newest state of each, without a topic id, and with the spans that fit the log of a time. */
    public List<Retraction> at(long timeMs) {
        return forms.values().stream().map(known -> at(known, timeMs)).toList();
    }

    private static Retraction at(List<Form> known, long timeMs) {
        Retraction newest = newest(known);
        if (newest.getReinstated()) {
            return newest.toBuilder()
                    .clearSpans()
                    .addAllSpans(RetractedSpans.enclosing(known.get(0).row.getSpansList()))
                    .build();
        }
        Form fitting = known.stream()
                .filter(form -> !form.row.getReinstated())
                .reduce((older, newer) -> newer.seenMs <= timeMs ? newer : older)
                .orElseThrow();
        // A topic that has become a mirror since may have imported the records again, in other leader epochs.
        boolean hasEpochs = newest.getSpansList().stream().anyMatch(RetractedSpan::hasLeaderEpoch);
        return newest.toBuilder()
                .clearSpans()
                .addAllSpans((hasEpochs ? fitting.row : RetractedSpans.withoutEpochs(fitting.row)).getSpansList())
                .build();
    }

    private static Retraction newest(List<Form> known) {
        return known.get(known.size() - 1).row;
    }

    /** The value of {@link TopicHistory#retractions}. */
    public List<String> toEntries() {
        return forms.values().stream()
                .flatMap(List::stream)
                .map(form -> form.seenMs + ":" + Base64.getEncoder().encodeToString(form.row.toByteArray()))
                .toList();
    }

    private static Form decode(TopicHistory topic, String entry) {
        int colon = entry.indexOf(':');
        try {
            return new Form(
                    Long.parseLong(entry.substring(0, Math.max(0, colon))),
                    Retraction.parseFrom(Base64.getDecoder().decode(entry.substring(colon + 1))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new BackupException(
                    BackupException.Kind.CORRUPT,
                    "The repository has a malformed retraction of topic " + topic.name() + " (" + e.getMessage()
                            + "). Use another copy of the repository.");
        }
    }
}
