// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.metadata.MonotonicClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The packs that fenced writers may still be writing. A prune announces each one and then checks its role, whereas its successor takes
 * the role and then reads the announcements. So either the pack is not written, or the successor knows of it. A backup writes far more
 * often, so it only checks its role, and the successor of one that has not finished makes the announcement.
 */
final class PackWrites {
    /** No request lasts this long, so its process is gone. */
    static final long EXPIRY_MINUTES = 15;

    /** No pack has these numbers, so only its age ends such an announcement. */
    private static final int UNUSED_SEQUENCE_FIRST = 900_000_000;

    private static final int UNUSED_SEQUENCE_END = 1_000_000_000;

    private static final long WAIT_MS = 20_000;
    private static final long POLL_MS = 250;

    private PackWrites() {}

    /** Returns false if the key is taken. After a failure the announcement stays, because the request may still arrive. */
    static boolean write(Storage storage, Layout.ObjectId id, byte[] content, Runnable requireRole) {
        String announcement = id.key(Layout.WRITING);
        storage.create(announcement, new byte[0]);
        try {
            requireRole.run();
        } catch (RuntimeException refused) {
            storage.tryDelete(announcement);
            throw refused;
        }
        boolean isCreated = storage.create(id.key(Layout.PACKS), content);
        storage.tryDelete(announcement);
        requireRole.run();
        return isCreated;
    }

    /** Call it before the commit that takes the writer's role. */
    static void announceFor(Storage storage, Author unfinished) {
        int sequence = ThreadLocalRandom.current().nextInt(UNUSED_SEQUENCE_FIRST, UNUSED_SEQUENCE_END);
        storage.create(new Layout.ObjectId(unfinished.epoch(), sequence).key(Layout.WRITING), new byte[0]);
    }

    /**
     * Whether a writer before an epoch may still add a pack. Deletes the announcements of the writes that have ended.
     *
     * @param waits whether to wait briefly for the writes that have just begun
     */
    static boolean mayFollow(Storage storage, long epoch, boolean waits) {
        long deadlineMs = MonotonicClock.nowMs() + (waits ? WAIT_MS : 0);
        List<ObjectStore.Entry> open = open(storage, epoch);
        while (open.stream().anyMatch(write -> ageMs(write) < WAIT_MS) && MonotonicClock.nowMs() < deadlineMs) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
            open = open(storage, epoch);
        }
        return !open.isEmpty();
    }

    private static List<ObjectStore.Entry> open(Storage storage, long epoch) {
        List<ObjectStore.Entry> open = new ArrayList<>();
        storage.store().forEach(Layout.WRITING, write -> Layout.ObjectId.parse(write.key())
                .filter(id -> id.epoch() < epoch)
                .ifPresent(id -> {
                    if (ageMs(write) > TimeUnit.MINUTES.toMillis(EXPIRY_MINUTES)
                            || Storage.firstKey(storage.store(), id.key(Layout.PACKS))
                                    .isPresent()) {
                        storage.tryDelete(write.key());
                    } else {
                        open.add(write);
                    }
                }));
        return open;
    }

    private static long ageMs(ObjectStore.Entry write) {
        return System.currentTimeMillis() - write.modifiedMs();
    }
}
