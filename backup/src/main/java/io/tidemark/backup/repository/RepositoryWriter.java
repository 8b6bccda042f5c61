// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Commit;
import io.tidemark.backup.format.DocumentCodec;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.PackBuilder;
import io.tidemark.backup.format.RepositoryState;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Holds a role in a repository and commits under it. Creating the next commit object is the only commit point. A writer
 * that finds the number taken applies that commit and retries, unless another process has taken its role.
 *
 * <p>{@link #writePack} is thread-safe. The other methods belong to one thread, which must not commit while a pack that
 * is meant for a later commit exists or is being written.
 */
public final class RepositoryWriter {
    /** The size at which a pack is closed. */
    public static final int PACK_BYTES = 8 << 20;

    private static final int COMMITS_PER_CHECKPOINT = 64;
    private static final int CONFLICTS_MAX = 1000;

    private final Storage storage;
    private final Journal journal;
    private final Author.Role role;
    private final UUID id = UUID.randomUUID();
    private final AtomicInteger nextSequence = new AtomicInteger();
    private volatile long epoch;
    private long intervalMs;
    private RepositoryState state;
    private long checkpointed;

    private RepositoryWriter(Repository repository, Author.Role role, long intervalMs) {
        this.storage = repository.storage();
        this.journal = new Journal(storage);
        this.role = role;
        this.intervalMs = intervalMs;
        this.state = repository.state();
        this.checkpointed = Objects.requireNonNullElse(storage.checkpoints().floor(state.commit()), 0L);
    }

    /**
     * Takes a role, which fences the process that held it.
     *
     * @param intervalMs how often others can expect a commit
     */
    public static RepositoryWriter begin(Repository repository, Author.Role role, long intervalMs) {
        RepositoryWriter writer = new RepositoryWriter(repository, role, intervalMs);
        writer.commit(state -> Change.NONE);
        return writer;
    }

    /** The state after this writer's latest commit. */
    public RepositoryState state() {
        return state;
    }

    public AclHistory acls() {
        return new AclHistory(storage);
    }

    public PackBuilder newPackBuilder() {
        return new PackBuilder(storage.encryption());
    }

    /** Stores a pack. It is an orphan until a commit refers to it. */
    public Pack writePack(List<Chunk> chunks, byte[] content) {
        return new Pack(write(Layout.PACKS, key -> content), chunks);
    }

    /** Commits a change, which is computed again whenever the other role has committed first. */
    public void commit(Function<RepositoryState, Change> change) {
        for (int conflicts = 0; conflicts < CONFLICTS_MAX; conflicts++) {
            if (epoch != 0 && ownAuthor().isEmpty()) {
                throw new BackupException(
                        BackupException.Kind.FENCED,
                        "Another " + role.name().toLowerCase(Locale.ROOT) + " has taken over the repository "
                                + storage.store().location() + ". Committed data is intact. Run only one at a time.");
            }
            if (tryCommit(change.apply(state))) {
                epoch = ownAuthor().orElseThrow().epoch();
                return;
            }
        }
        throw new BackupException(
                BackupException.Kind.FENCED,
                "Cannot commit to " + storage.store().location()
                        + ": another process keeps committing first. Raise the running backup's --interval.");
    }

    /** Writes a checkpoint if enough commits or index entries have accumulated. */
    public void checkpointIfDue() {
        if (state.commit() - checkpointed >= COMMITS_PER_CHECKPOINT
                || state.tail().entries() >= Index.ENTRIES_TARGET) {
            checkpoint();
        }
    }

    /** Writes a checkpoint and announces that no more commits follow. */
    public void finish() {
        intervalMs = 0;
        checkpoint();
    }

    Repository snapshot() {
        return new Repository(storage, state);
    }

    String writeIndex(Index index) {
        while (true) {
            String key = write(Layout.INDEXES, name -> storage.encode(name, index));
            String copy = Layout.copyOf(key);
            if (storage.store().createIfAbsent(copy, storage.encode(copy, index))) {
                return key;
            }
        }
    }

    /** Moves the entries of recent commits to an index object. */
    void seal() {
        commit(current -> current.tail().entries() == 0 ? Change.NONE : Change.seal(writeIndex(current.tail())));
    }

    private void checkpoint() {
        seal();
        String key = Layout.checkpoint(state.commit());
        storage.store().createIfAbsent(key, storage.encode(key, state));
        checkpointed = state.commit();
        journal.deleteObsolete();
    }

    private boolean tryCommit(Change change) {
        long number = state.commit() + 1;
        Author author = new Author(
                role,
                id,
                epoch == 0 ? number : epoch,
                number,
                nextSequence.get(),
                System.currentTimeMillis(),
                intervalMs);
        Commit commit = new Commit(state.hash(), author, change);
        byte[] object = storage.encode(Layout.commit(number), commit);
        RepositoryState next = state.apply(commit, DocumentCodec.hashOf(object));
        boolean created = storage.store().createIfAbsent(Layout.commit(number), object);
        // After a long pause, the number may have been free only because the real commit was deleted.
        state = created && !journal.isCheckpointed(number) ? next : catchUp(number);
        return ownAuthor().filter(own -> own.commit() == number).isPresent();
    }

    private RepositoryState catchUp(long number) {
        Optional<byte[]> winner = storage.store().find(Layout.commit(number));
        return winner.isEmpty() || journal.isCheckpointed(number)
                ? journal.load(Long.MAX_VALUE).intact()
                : journal.apply(state, winner.get());
    }

    private Optional<Author> ownAuthor() {
        return state.author(role).filter(author -> author.id().equals(id));
    }

    private String write(String prefix, Function<String, byte[]> content) {
        while (true) {
            // A key is taken only if the store lost its latest commits and an epoch is therefore used twice.
            String key = new Layout.ObjectId(epoch, nextSequence.getAndIncrement()).key(prefix);
            if (storage.store().createIfAbsent(key, content.apply(key))) {
                return key;
            }
        }
    }
}
