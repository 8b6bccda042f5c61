// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.backup.format.Sha256;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.ErasureProof;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import io.tidemark.wire.RelatedTopics;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.RetractedSpans;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a repetition names its erasure by: the id, and a digest of the selection. Only the user has the digest, because a short key could be
 * guessed from it. Pure.
 */
record ErasureId(String id, String check) {
    private static final String UNCHECKED = "unchecked";
    private static final int CHECK_CHARS = 8;

    /** The topics' names do not count, since a copy can have others. */
    static ErasureId of(String id, Selection selection, Set<Integer> partitions) {
        Content content = selection.content();
        List<Object> parts = new ArrayList<>(List.of(
                id,
                List.of(selection.fromMs(), selection.toMs(), selection.startOffset(), selection.endOffset()),
                new TreeSet<>(selection.producerIds()),
                new TreeSet<>(partitions),
                hex(content.keys())));
        new TreeSet<>(content.headers().keySet())
                .forEach(name -> parts.add(name + "=" + hex(content.headers().getOrDefault(name, Set.of()))));
        ListedRecords listed = content.listed();
        parts.add(listed == null ? 0 : listed.digest());
        byte[] text = parts.toString().getBytes(StandardCharsets.UTF_8);
        return new ErasureId(id, Sha256.hex(text, text.length).substring(0, CHECK_CHARS));
    }

    private static List<String> hex(Set<ByteBuffer> values) {
        return values.stream()
                .map(value -> {
                    byte[] bytes = new byte[value.remaining()];
                    value.duplicate().get(bytes);
                    return "x" + HexFormat.of().formatHex(bytes);
                })
                .sorted()
                .toList();
    }

    static ErasureId parse(String text) {
        int dot = text.indexOf('.');
        if (dot < 0) {
            throw new RepairException(
                    "--repeat needs the id with its check value, ID.CHECK, as 'topic erase' printed it."
                            + " No cluster keeps that; if it is lost, vouch for the selection with --repeat " + text
                            + "."
                            + UNCHECKED);
        }
        return new ErasureId(text.substring(0, dot), text.substring(dot + 1));
    }

    boolean isUnchecked() {
        return check.equals(UNCHECKED);
    }

    /** Its rows in all topics, without their spans. */
    List<Retraction> rows(Admin admin) {
        return admin.listErasures().stream()
                .filter(row -> RetractedSpans.idOf(row).equals(id))
                .toList();
    }

    /**
     * The chosen topics must have the erasure, or be copies of one that has.
     *
     * @param needsAll for a repository, whose dead letters count as searched afterwards, whichever topics they are of
     */
    void requireTopics(
            List<Retraction> rows, List<TopicDescription> all, List<TopicDescription> chosen, boolean needsAll) {
        Set<ByteString> chosenIds =
                chosen.stream().map(TopicDescription::getTopicId).collect(Collectors.toSet());
        RelatedTopics related = new RelatedTopics(all);
        Set<String> names = Stream.concat(chosen.stream(), related.of(chosenIds).stream())
                .map(topic -> ReservedNames.formerName(topic.getName()))
                .collect(Collectors.toSet());
        Set<String> live = all.stream().map(TopicDescription::getName).collect(Collectors.toSet());
        Map<Boolean, List<Retraction>> byChosen = rows.stream()
                .collect(Collectors.partitioningBy(row -> RelatedTopics.isFormer(row.getTopic(), names)
                        || related.of(row).stream().anyMatch(copy -> chosenIds.contains(copy.getTopicId()))));
        List<String> omitted = byChosen.getOrDefault(false, List.of()).stream()
                .filter(row -> !row.getId().contains(ErasureProof.LETTERS))
                .map(Retraction::getTopic)
                .filter(live::contains)
                .toList();
        if (byChosen.getOrDefault(true, List.of()).isEmpty()) {
            throw new RepairException("these topics have no erasure " + id + "; 'tidemark topic erasures' lists them."
                    + " If this cluster has failed over without it, erase the records without --repeat");
        } else if (needsAll && !omitted.isEmpty()) {
            throw new RepairException("erasure " + id + " also has topic " + Names.brief(omitted)
                    + ", so nothing was changed; name all its topics");
        }
    }

    void requireSelection(Selection selection, Set<Integer> partitions) {
        if (!isUnchecked() && !equals(of(id, selection, partitions))) {
            throw new RepairException("erasure " + id + " had another selection, or its check value is mistyped, so"
                    + " nothing was changed; give the same options, and any times as its plan printed them");
        }
    }

    @Override
    public String toString() {
        return id + "." + check;
    }
}
