// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.format.Commit;
import io.tidemark.backup.format.DocumentCodec;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryState;
import io.tidemark.backup.store.ObjectStore;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Rebuilds the repository's state from the newest intact checkpoint and the commits after it. */
final class Journal {
    private static final int ATTEMPTS_MAX = 20;

    private final Storage storage;

    /**
     * The state as far as it could be rebuilt.
     *
     * @param problem why the next commit could not be applied, or null
     */
    record Replay(RepositoryState state, @Nullable String problem) {
        RepositoryState intact() {
            if (problem != null) {
                throw new BackupException(BackupException.Kind.CORRUPT, problem);
            }
            return state;
        }
    }

    Journal(Storage storage) {
        this.storage = storage;
    }

    Replay load(long lastCommit) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            NavigableSet<Long> checkpoints = storage.checkpoints();
            long newest = checkpoints.isEmpty() ? 0 : checkpoints.last();
            RepositoryState base = newestIntact(checkpoints, lastCommit)
                    .or(() -> newestIntact(storage.numbers(Layout.CHECKPOINTS), lastCommit))
                    .orElse(RepositoryState.EMPTY);
            Replay replay = replay(base, Math.min(lastCommit, Math.max(newest, lastListedCommit())));
            // Commits are deleted, and can then be recreated by a fenced writer, only behind two checkpoints.
            if (storage.checkpoints().tailSet(newest, false).size() < 2) {
                return replay;
            }
        }
        throw new BackupException(
                BackupException.Kind.UNAVAILABLE,
                "The repository " + storage.store().location()
                        + " changes faster than it can be read. Raise the running backup's --interval.");
    }

    /** Fails unless the config opens the journal. Another repository's config must never replace a copy of the key. */
    void requireOwnConfig() {
        Replay replay = load(Long.MAX_VALUE);
        if (replay.state().commit() == 0) {
            replay.intact();
        }
    }

    RepositoryState apply(RepositoryState state, byte[] object) {
        String key = Layout.commit(state.commit() + 1);
        Commit commit = storage.decode(key, object, Commit.class);
        if (!commit.previousHash().equals(state.hash())) {
            throw storage.corrupt(key, "does not continue the preceding commit");
        }
        return state.apply(commit, DocumentCodec.hashOf(object));
    }

    /**
     * Whether the store has the commit that led to a state. Commits are deleted in ascending order, so the next one has
     * not been deleted either.
     *
     * @param sizeBytes the commit's size, which saves downloading it; 0 if unknown
     */
    boolean holds(RepositoryState state, int sizeBytes) {
        String key = Layout.commit(state.commit());
        int hashBytes = state.hash().length() / 2;
        return (sizeBytes == 0 ? storage.store().find(key) : storage.findRange(key, sizeBytes - hashBytes, hashBytes))
                .filter(end ->
                        end.length >= hashBytes && DocumentCodec.hashOf(end).equals(state.hash()))
                .isPresent();
    }

    /** Whether the store has a checkpoint, unless its number is 0, and the commits after it up to {@code lastCommit}. */
    boolean holdsAll(long checkpoint, long lastCommit) {
        if (checkpoint > 0
                && storage.findRange(Layout.checkpoint(checkpoint), 0, 1).isEmpty()) {
            return false;
        }
        // Listing by leading digits keeps the cost constant on a store that refuses to delete old commits.
        NavigableSet<Long> listed = new TreeSet<>();
        for (long block = (checkpoint + 1) / Storage.BLOCK;
                checkpoint < lastCommit && block <= lastCommit / Storage.BLOCK;
                block++) {
            listed.addAll(storage.numbers(Storage.blockPrefix(Layout.COMMITS, block)));
        }
        return LongStream.rangeClosed(checkpoint + 1, lastCommit).allMatch(listed::contains);
    }

    /** After a new checkpoint, keeps the preceding one and the commits after that, so that either checkpoint suffices. */
    void deleteObsolete(long older) {
        if (older > 0) {
            deleteBelow(Layout.CHECKPOINTS, older);
            deleteBelow(Layout.COMMITS, older + 1);
        }
    }

    /** Stops at the first locked object, since younger ones are locked too. */
    private void deleteBelow(String prefix, long number) {
        String token = null;
        do {
            ObjectStore.Page page = storage.store().list(prefix, token, ObjectStore.PAGE_MAX);
            for (ObjectStore.Entry entry : page.entries()) {
                if (Layout.number(entry.key()).orElse(number) < number && !storage.tryDelete(entry.key())) {
                    return;
                }
            }
            token = page.nextToken();
        } while (token != null);
    }

    private Optional<RepositoryState> newestIntact(NavigableSet<Long> checkpoints, long lastCommit) {
        return checkpoints.headSet(lastCommit, true).descendingSet().stream()
                .flatMap(number -> storage.readIfIntact(Layout.checkpoint(number), RepositoryState.class).stream())
                .findFirst();
    }

    long lastListedCommit() {
        NavigableSet<Long> commits = storage.newestNumbers(Layout.COMMITS);
        if (!commits.isEmpty()) {
            return commits.last();
        }
        // Both are written only after the first commit, so a repository that has lost its journal is not empty.
        return storage.store().find(Layout.CONFIG_COPY).isPresent()
                        || Storage.firstKey(storage.store(), Layout.PACKS).isPresent()
                ? 1
                : 0;
    }

    private Replay replay(RepositoryState base, long lastCommit) {
        RepositoryState state = base;
        try {
            while (state.commit() < lastCommit) {
                state = apply(state, storage.get(Layout.commit(state.commit() + 1)));
            }
            return new Replay(state, null);
        } catch (BackupException e) {
            String remedy = state.commit() == 0
                    ? " No intact checkpoint replaces it. Recover commits/ and checkpoints/ from a copy."
                    : " Recover it from a copy, or list and restore the earlier data with --at-commit " + state.commit()
                            + ".";
            return new Replay(state, Storage.corruption(e) + remedy);
        }
    }
}
