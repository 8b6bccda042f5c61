// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.format.AclSnapshot;
import io.tidemark.backup.format.ChunkDecoder;
import io.tidemark.backup.format.Commit;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decodes every object, and checks that the intact chunks of each timeline cover its offsets. */
final class Verifier {
    private static final int PROBLEMS_MAX = 1_000;
    private static final int LOSSES_MAX = 10_000;

    private final Storage storage;
    private final Journal.Replay replay;
    private final Catalog catalog;
    private final Verification.Progress progress;
    private final Map<Integer, Long> coveredEnds = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<Verification.Loss> losses = new ArrayList<>();
    private long objects;
    private long bytes;
    private long records;
    private long badObjects;
    private long doneOffsets;

    Verifier(Storage storage, Journal.Replay replay, Verification.Progress progress) {
        this.storage = storage;
        this.replay = replay;
        this.catalog = replay.state().toCatalog();
        this.progress = progress;
    }

    Verification run() {
        Optional.ofNullable(replay.problem()).ifPresent(this::addProblem);
        checkJournal(Layout.CHECKPOINTS, RepositoryState.class);
        checkJournal(Layout.COMMITS, Commit.class);
        checkJournal(Layout.ACLS, AclSnapshot.class);
        for (String key : replay.state().indexes()) {
            List<Index> intact = new ArrayList<>();
            for (String copy : List.of(key, Layout.copyOf(key))) {
                attempt(() -> intact.add(storage.decode(copy, counted(storage.get(copy)), Index.class)));
            }
            intact.stream().findFirst().ifPresent(this::checkIndex);
        }
        checkIndex(replay.state().tail());
        catalog.timelines().forEach(timeline -> cover(timeline, timeline.endOffset(), timeline.endOffset()));
        return new Verification(objects, bytes, records, badObjects, List.copyOf(problems), List.copyOf(losses));
    }

    /** A running backup deletes old journal objects, so one that disappears here is no fault. */
    private void checkJournal(String prefix, Class<?> type) {
        String reported =
                replay.problem() == null ? "" : Layout.commit(replay.state().commit() + 1);
        storage.store().forEach(prefix, entry -> {
            String key = entry.key();
            if (Layout.number(key).isPresent() && !key.equals(reported)) {
                storage.store()
                        .find(key)
                        .ifPresent(object -> attempt(() -> storage.decode(key, counted(object), type)));
            }
        });
    }

    private void checkIndex(Index index) {
        long totalOffsets = catalog.timelines().stream()
                .mapToLong(timeline -> timeline.endOffset() - timeline.startOffset())
                .sum();
        for (Pack pack : index.packs()) {
            attempt(() -> checkPack(pack));
            progress.onProgress(doneOffsets, totalOffsets, bytes);
        }
    }

    private void checkPack(Pack pack) {
        byte[] stored = counted(storage.get(pack.key()));
        String fault = stored.length == pack.sizeBytes()
                ? null
                : "it has " + stored.length + " bytes instead of " + pack.sizeBytes();
        for (Chunk chunk : pack.chunks()) {
            try {
                ChunkDecoder.decode(storage.encryption(), chunk, stored, chunk.position());
                records += chunk.records();
                catalog.timeline(chunk.timelineId())
                        .ifPresent(timeline -> cover(timeline, chunk.startOffset(), chunk.endOffset()));
            } catch (IOException e) {
                fault = fault == null ? e.getMessage() : fault;
            }
        }
        if (fault != null) {
            throw storage.corrupt(pack.key(), "is corrupt (" + fault + ")");
        }
    }

    /** Offsets skipped since the timeline's previous intact chunk are lost, unless the backup never had them. */
    private void cover(Timeline timeline, long startOffset, long endOffset) {
        long covered = coveredEnds.getOrDefault(timeline.id(), timeline.startOffset());
        coveredEnds.put(timeline.id(), Math.max(covered, endOffset));
        doneOffsets += Math.max(0, endOffset - covered);
        for (Gap gap : timeline.gaps()) {
            if (gap.cause() == Gap.Cause.DELETED && gap.startOffset() < startOffset) {
                addLoss(timeline, covered, gap.startOffset());
                covered = Math.max(covered, gap.endOffset());
            }
        }
        addLoss(timeline, covered, startOffset);
    }

    private void addLoss(Timeline timeline, long startOffset, long endOffset) {
        if (startOffset < endOffset && losses.size() < LOSSES_MAX) {
            String topic = catalog.topic(timeline.topicId()).orElseThrow().name();
            losses.add(new Verification.Loss(topic, timeline.partition(), timeline.id(), startOffset, endOffset));
        }
    }

    private void attempt(Runnable check) {
        try {
            check.run();
        } catch (BackupException e) {
            addProblem(Storage.corruption(e));
        }
    }

    private void addProblem(String problem) {
        if (badObjects++ < PROBLEMS_MAX) {
            problems.add(problem);
        }
    }

    private byte[] counted(byte[] object) {
        objects++;
        bytes += object.length;
        return object;
    }
}
