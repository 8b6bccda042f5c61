// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.client.transfer.ReadSession;
import io.tidemark.client.transfer.follow.SourceFollower;
import io.tidemark.client.transfer.follow.SourceResponse;
import io.tidemark.v1.MirrorReplacements;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps in the checkpoint the replacements of compacted records that a copy depends on, so that its next leader notices their loss. */
final class AwaitedReplacements {
    private static final int ENTRIES_MAX = 8;

    private final Checkpoint checkpoint;

    /** The session of the last stored entry. Within one, a source loses nothing, so a later entry replaces an earlier one. */
    private @Nullable ReadSession session;

    AwaitedReplacements(Checkpoint checkpoint, SourceFollower follower) {
        this.checkpoint = checkpoint;
        follower.awaitReplacements(
                checkpoint.row().getCleanedEndOffset(), checkpoint.row().getStartedMs());
        checkpoint
                .row()
                .getAwaitedList()
                .forEach(each ->
                        follower.awaitReplacements(each.getEndOffset(), each.getSourceEpoch(), each.getTimeMs()));
    }

    /**
     * The copy is about to import batches of this response that lack records.
     *
     * @param committedOffset the copy has everything below it
     */
    void onCompacted(SourceResponse.Records records, long committedOffset, long wallMs) {
        SourceResponse.History history = records.history();
        // The compacted end moves only with a pass, which saves a change of the checkpoint for most responses.
        long endOffset = history == null ? records.endOffset() : history.compactedEndOffset();
        List<MirrorReplacements> awaited = new ArrayList<>(checkpoint.row().getAwaitedList());
        ReadSession current = records.session();
        boolean continues = !awaited.isEmpty() && current != null && current.equals(session);
        if (current == null
                || endOffset <= checkpoint.row().getCleanedEndOffset()
                || (continues && endOffset <= awaited.get(awaited.size() - 1).getEndOffset())) {
            return;
        }
        if (continues) {
            awaited.remove(awaited.size() - 1);
        }
        awaited.removeIf(each -> each.getEndOffset() <= committedOffset);
        MirrorReplacements.Builder next = MirrorReplacements.newBuilder()
                .setEndOffset(endOffset)
                .setSourceEpoch(current.leaderEpoch())
                .setTimeMs(wallMs);
        session = current;
        if (awaited.size() == ENTRIES_MAX) {
            // The earlier limits can only cause a needless report.
            MirrorReplacements last = awaited.remove(ENTRIES_MAX - 1);
            next = last.toBuilder().setEndOffset(Math.max(last.getEndOffset(), endOffset));
            session = null;
        }
        awaited.add(next.build());
        checkpoint.putAwaited(awaited);
    }

    /** Records that the copy cannot be compared below the offset. A loss that this covers must not be found again. */
    void onUnverified(long endOffset) {
        checkpoint.putUnverified(endOffset);
        clear();
    }

    /** The copy no longer depends on them. */
    void clear() {
        if (checkpoint.row().getAwaitedCount() > 0) {
            checkpoint.putAwaited(List.of());
        }
    }
}
