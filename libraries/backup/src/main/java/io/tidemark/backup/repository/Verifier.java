// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.format.Commit;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Decodes every object, and checks that the intact chunks of each timeline cover its offsets. */
final class Verifier {
    private static final int PROBLEMS_MAX = 1_000;
    private static final int LOSSES_MAX = 10_000;
    private static final int LISTINGS_MAX = 16;

    /** About how much larger a document is on the heap than in the store. */
    static final int DECODED_FACTOR = 16;

    /** {@code sizeBytes} is -1 if the object is missing. */
    private record Document<T>(
            long sizeBytes, Optional<T> content, @Nullable String problem) {}

    private final Storage storage;
    private final Journal.Replay replay;
    private final Catalog catalog;
    private final double share;
    private final long totalOffsets;
    private final Map<String, Map<String, Long>> listings = new HashMap<>();
    private final Verification.Progress progress;
    private final Coverage coverage;
    private final GroupSnapshotCheck groups;
    private final List<String> problems = new ArrayList<>();
    private final List<Verification.Loss> losses = new ArrayList<>();
    private long objects;
    private long bytes;
    private long records;
    private long badObjects;
    private long unreadPacks;

    /** {@code share} is the probability with which a pack is read. */
    Verifier(Storage storage, Journal.Replay replay, double share, Verification.Progress progress) {
        this.storage = storage;
        this.replay = replay;
        this.catalog = replay.state().toCatalog();
        this.coverage = new Coverage(catalog, (timeline, start, end, bounds) -> addLoss(timeline, start, end));
        this.groups = new GroupSnapshotCheck(storage, catalog);
        this.share = share;
        this.progress = progress;
        this.totalOffsets = catalog.timelines().stream()
                .mapToLong(timeline -> timeline.endOffset() - timeline.startOffset())
                .sum();
    }

    Verification run() {
        Optional.ofNullable(replay.problem()).ifPresent(this::addProblem);
        if (storage.hasWrongConfigCopy()) {
            addProblem(Storage.corruption(storage.corrupt(Layout.CONFIG_COPY, "is corrupt (it differs from config)")));
        }
        Snapshots.all(storage).stream()
                .flatMap(history -> history.findMissing().stream())
                .forEach(key -> addProblem(Storage.corruption(storage.corrupt(key, "is missing"))));
        try (Prefetch documents = new Prefetch();
                Prefetch packs = new Prefetch()) {
            checkDocuments(Layout.CHECKPOINTS, RepositoryState.class, documents);
            checkDocuments(Layout.COMMITS, Commit.class, documents);
            for (Snapshots<?> history : Snapshots.all(storage)) {
                checkDocuments(history.prefix(), history.type(), documents);
                checkDocuments(history.copyPrefix(), history.type(), documents);
            }
            checkDocuments(Layout.GROUPS, GroupSnapshot.class, documents);
            checkDocuments(Layout.SUMMARIES, IndexSummary.Batch.class, documents);
            Summaries summaries = new Summaries(storage);
            summaries.forEach(
                    replay.state().indexes(),
                    (key, summary) -> documents.add(
                            2L
                                    * Prefetch.ENTRY_BYTES
                                    * summary.map(IndexSummary::entries).orElse(Index.ENTRIES_TARGET),
                            () -> List.of(read(key, Index.class), read(Layout.copyOf(key), Index.class)),
                            copies -> copies.stream().map(this::count).toList().stream()
                                    .flatMap(Optional::stream)
                                    .findFirst()
                                    .ifPresent(index -> {
                                        if (summary.filter(found -> !found.equals(IndexSummary.of(key, index)))
                                                .isPresent()) {
                                            addProblem(Storage.corruption(storage.corrupt(
                                                    summaries
                                                            .spanOf(key)
                                                            .orElseThrow()
                                                            .key(),
                                                    "is corrupt (it contradicts " + key + ")")));
                                        }
                                        checkIndex(index, packs);
                                    })));
            documents.finish();
            checkIndex(replay.state().tail(), packs);
            packs.finish();
        }
        coverage.finish();
        groups.wrongKeys()
                .forEach(key -> addProblem(Storage.corruption(
                        storage.corrupt(key, "is corrupt (it contradicts the log of group offsets)"))));
        return new Verification(
                objects, bytes, records, badObjects, List.copyOf(problems), List.copyOf(losses), unreadPacks);
    }

    /** A running backup deletes old journal objects and summaries, so one that disappears here is no fault. */
    private void checkDocuments(String prefix, Class<?> type, Prefetch reads) {
        String reported =
                replay.problem() == null ? "" : Layout.commit(replay.state().commit() + 1);
        storage.store().forEach(prefix, entry -> {
            String key = entry.key();
            if ((Layout.number(key).isPresent() || Summaries.Span.parse(key).isPresent()) && !key.equals(reported)) {
                reads.add(DECODED_FACTOR * entry.sizeBytes(), () -> read(key, type), document -> {
                    if (document.sizeBytes() >= 0) {
                        count(document);
                    }
                });
            }
        });
    }

    private <T> Document<T> read(String key, Class<T> type) {
        long sizeBytes = -1;
        try {
            byte[] object = storage.get(key);
            sizeBytes = object.length;
            return new Document<>(sizeBytes, Optional.of(storage.decode(key, object, type)), null);
        } catch (BackupException e) {
            return new Document<>(sizeBytes, Optional.empty(), Storage.corruption(e));
        }
    }

    private <T> Optional<T> count(Document<T> document) {
        objects += document.sizeBytes() < 0 ? 0 : 1;
        bytes += Math.max(0, document.sizeBytes());
        Optional.ofNullable(document.problem()).ifPresent(this::addProblem);
        return document.content();
    }

    /** A pack outside the sample is read all the same if the listing lacks it or gives another size. */
    private void checkIndex(Index index, Prefetch reads) {
        for (Pack pack : index.packs()) {
            if (ThreadLocalRandom.current().nextDouble() >= share && listedSize(pack.key()) == pack.sizeBytes()) {
                unreadPacks++;
                reads.add((long) Prefetch.ENTRY_BYTES * pack.chunks().size(), pack::chunks, this::cover);
                continue;
            }
            reads.add(PackRead.heapBytes(pack), () -> PackRead.of(storage, pack), read -> {
                objects += read.stored().limit() > 0 ? 1 : 0;
                bytes += read.stored().limit();
                records += read.intact().stream().mapToLong(Chunk::records).sum();
                Optional.ofNullable(read.fault())
                        .ifPresent(fault -> addProblem(Storage.corruption(storage.corrupt(pack.key(), fault))));
                groups.add(read);
                cover(read.intact());
            });
        }
        if (index.interludes() != null) {
            reads.add((long) Prefetch.ENTRY_BYTES * index.entries(), () -> index, coverage::addInterludes);
        }
    }

    private long listedSize(String key) {
        String directory = key.substring(0, key.lastIndexOf('/') + 1);
        if (!listings.containsKey(directory) && listings.size() >= LISTINGS_MAX) {
            listings.clear();
        }
        return listings.computeIfAbsent(directory, unused -> {
                    Map<String, Long> sizes = new HashMap<>();
                    storage.store().forEach(directory, entry -> sizes.put(entry.key(), entry.sizeBytes()));
                    return sizes;
                })
                .getOrDefault(key, -1L);
    }

    private void cover(List<Chunk> chunks) {
        coverage.add(chunks);
        progress.onProgress(coverage.doneOffsets(), totalOffsets, bytes);
    }

    private void addLoss(Timeline timeline, long startOffset, long endOffset) {
        if (losses.size() < LOSSES_MAX) {
            String topic = catalog.topic(timeline.topicId()).orElseThrow().name();
            losses.add(new Verification.Loss(topic, timeline.partition(), timeline.id(), startOffset, endOffset));
        }
    }

    private void addProblem(String problem) {
        if (badObjects++ < PROBLEMS_MAX) {
            problems.add(problem);
        }
    }
}
