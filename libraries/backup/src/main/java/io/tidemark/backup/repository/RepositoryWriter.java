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
import io.tidemark.backup.store.StoreException;
import io.tidemark.v1.ListGroupConfigsResponse;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds a role in a repository and commits under it. Creating the next commit object is the only commit point. A writer
 * that finds the number taken applies that commit and retries, unless another process has taken its role.
 *
 * <p>A backup's {@link #writePack} is thread-safe. The other methods belong to one thread, which must not commit while a pack that
 * is meant for a later commit exists or is being written.
 */
public final class RepositoryWriter {
    /** The size at which a pack is closed. */
    public static final int PACK_BYTES = 8 << 20;

    private static final int COMMITS_PER_CHECKPOINT = 64;
    private static final int CONFLICTS_MAX = 1000;
    private static final int COMMITS_PER_OLDER_LISTING = 8;
    private static final int LAST_LISTINGS_MAX = 32;

    private final Storage storage;
    private final Journal journal;
    private final SummaryWriter summaries;
    private final Author.Role role;
    private final UUID id = UUID.randomUUID();
    private final AtomicInteger nextSequence = new AtomicInteger();
    private volatile long epoch;
    private long intervalMs;
    private RepositoryState state;
    private long checkpointed;
    private long confirmations;
    private boolean summariesListed;
    private @Nullable Inventory inventory;
    private Author.@Nullable Cluster cluster;

    /** The size of the commit that led to the state, or 0 if unknown. */
    private int headBytes;

    private RepositoryWriter(Repository repository, Author.Role role, long intervalMs) {
        this.storage = repository.storage();
        this.journal = new Journal(storage);
        this.summaries = new SummaryWriter(storage);
        this.role = role;
        this.intervalMs = intervalMs;
        this.state = repository.state();
        this.cluster = state.author(role).map(Author::cluster).orElse(null);
        this.checkpointed = Objects.requireNonNullElse(storage.checkpoints().floor(state.commit()), 0L);
    }

    /**
     * Takes a role, which fences the process that held it.
     *
     * @param intervalMs how often others can expect a commit
     */
    public static RepositoryWriter begin(Repository repository, Author.Role role, long intervalMs) {
        RepositoryWriter writer = new RepositoryWriter(repository, role, intervalMs);
        writer.commit(state -> {
            state.author(role)
                    .filter(previous -> previous.intervalMs() > 0)
                    .ifPresent(unfinished -> PackWrites.announceFor(writer.storage, unfinished));
            return Change.NONE;
        });
        writer.storage.copyConfig();
        return writer;
    }

    /** The state after this writer's latest commit. */
    public RepositoryState state() {
        return state;
    }

    /** Sets what the following commits record of the cluster. */
    public void setCluster(Author.@Nullable Cluster seen) {
        cluster = seen;
    }

    public AclHistory acls() {
        return new AclHistory(storage);
    }

    public PackBuilder newPackBuilder() {
        return new PackBuilder(storage.encryption());
    }

    /** Stores a pack. It is an orphan until a commit refers to it. */
    public Pack writePack(List<Chunk> chunks, byte[] content) {
        if (role == Author.Role.BACKUP) {
            requireRole();
            return new Pack(write(Layout.PACKS, key -> content), chunks);
        }
        while (true) {
            Layout.ObjectId next = new Layout.ObjectId(epoch, nextSequence.getAndIncrement());
            if (PackWrites.write(storage, next, content, this::catchUp)) {
                return new Pack(next.key(Layout.PACKS), chunks);
            }
        }
    }

    /** Applies the commits of others, and fails if one has taken the role. */
    private void catchUp() {
        boolean isLatest = false;
        while (!isLatest) {
            isLatest = isCurrent();
            requireOwnAuthor();
        }
    }

    private void requireOwnAuthor() {
        if (epoch != 0 && ownAuthor().isEmpty()) {
            throw abandonPacks();
        }
    }

    /** The successor may have swept already, so a fenced writer deletes its own packs, which can have erased records. */
    private BackupException abandonPacks() {
        BackupException fenced = takenOver();
        try {
            // A prune may have deleted the indexes of the state in which the role was lost.
            new Sweep(new Repository(storage, reload())).deletePacksOf(epoch);
        } catch (BackupException | StoreException failed) {
            fenced.addSuppressed(failed);
        }
        return fenced;
    }

    long epoch() {
        return epoch;
    }

    /** Commits a change, which is computed again whenever the other role has committed first. */
    public void commit(Function<RepositoryState, Change> change) {
        for (int conflicts = 0; conflicts < CONFLICTS_MAX; conflicts++) {
            requireOwnAuthor();
            if (isCurrent() && tryCommit(change.apply(state))) {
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

    /**
     * Fails unless the store still holds this writer's latest commit and what a restore of it needs. Call it before
     * reporting a restorable point. The first call lists all packs that it covers; later ones list the newest packs, and
     * the others in rotation.
     */
    public void confirm() {
        int directories =
                intervalMs == 0 ? LAST_LISTINGS_MAX : ++confirmations % COMMITS_PER_OLDER_LISTING == 0 ? 1 : 0;
        if (inventory == null) {
            inventory = new Inventory(storage, state);
            directories = Integer.MAX_VALUE;
        }
        storage.requireInPlace();
        if (!journal.holdsAll(checkpointed, state.commit())) {
            RepositoryState latest = reload();
            if (ownAuthor(latest).isEmpty()) {
                throw takenOver();
            }
            checkpointed = Objects.requireNonNullElse(storage.checkpoints().floor(latest.commit()), 0L);
        }
        inventory.requirePresent(state, directories);
    }

    /** Writes a checkpoint and announces that no more commits follow. */
    public void finish() {
        intervalMs = 0;
        checkpoint();
        summaries.flush();
    }

    /** Fails if another process has taken the role. Commits nothing, and may run on the threads that write packs. */
    public void requireRole() {
        boolean isLatest =
                storage.store().find(Layout.commit(state.commit() + 1)).isEmpty() && journal.holds(state, headBytes);
        if (!isLatest && ownAuthor(reload()).isEmpty()) {
            throw abandonPacks();
        }
    }

    SummaryWriter summaries() {
        return summaries;
    }

    Repository snapshot() {
        return new Repository(storage, state);
    }

    String writeIndex(Index index) {
        skipSummarizedKeys();
        while (true) {
            String key = write(Layout.INDEXES, name -> storage.encode(name, index));
            String copy = Layout.copyOf(key);
            if (storage.create(copy, storage.encode(copy, index))) {
                summaries.add(key, index);
                return key;
            }
        }
    }

    /**
     * A copy of a repository that was in use can have summaries of an epoch whose commits and indexes it lacks. The epoch is
     * then used again, and such a summary would make a restore skip the new index with that key.
     */
    private void skipSummarizedKeys() {
        if (!summariesListed) {
            storage.store().forEach(Layout.SUMMARIES + epoch + "/", object -> Summaries.Span.parse(object.key())
                    .ifPresent(span -> nextSequence.accumulateAndGet(span.last() + 1, Math::max)));
            summariesListed = true;
        }
    }

    /** Moves the entries of recent commits to an index object. */
    void seal() {
        commit(current -> current.tail().entries() == 0 ? Change.NONE : Change.seal(writeIndex(current.tail())));
    }

    private void checkpoint() {
        seal();
        String key = Layout.checkpoint(state.commit());
        storage.create(key, storage.encode(key, state));
        journal.deleteObsolete(checkpointed);
        checkpointed = state.commit();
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
                intervalMs,
                cluster);
        Commit commit = new Commit(state.hash(), author, change);
        byte[] object = storage.encode(Layout.commit(number), commit);
        RepositoryState next = state.apply(commit, DocumentCodec.hashOf(object));
        // After a long pause, the number may have been free only because the real commit was deleted.
        if (storage.create(Layout.commit(number), object) && number > 1 && journal.holds(state, headBytes)) {
            advance(next, object.length);
        } else {
            advance(reload(), 0);
        }
        boolean committed = ownAuthor().filter(own -> own.commit() == number).isPresent();
        if (committed && inventory != null) {
            inventory.add(change);
        }
        return committed;
    }

    /**
     * Whether the state is the store's latest; if not, it catches up. A commit on top of a state that the store has lost
     * would make the repository unreadable, and a store without conditional writes would overwrite another writer's.
     */
    private boolean isCurrent() {
        storage.requireInPlace();
        Optional<byte[]> later = storage.store().find(Layout.commit(state.commit() + 1));
        String hash = state.hash();
        if (state.commit() == 0 || !journal.holds(state, headBytes)) {
            advance(reload(), 0);
        } else if (later.isPresent()) {
            advance(journal.apply(state, later.get()), later.get().length);
        }
        return state.hash().equals(hash);
    }

    private void advance(RepositoryState next, int commitBytes) {
        state = next;
        headBytes = commitBytes;
    }

    /** Reads the latest state, and fails if it lacks commits that this writer has seen. */
    private RepositoryState reload() {
        storage.requireInPlace();
        RepositoryState latest = journal.load(Long.MAX_VALUE).intact();
        long ownCommit = ownAuthor().map(Author::commit).orElse(0L);
        if (latest.commit() < state.commit()
                || (latest.commit() == state.commit() && !latest.hash().equals(state.hash()))
                || latest.author(role).map(Author::commit).orElse(0L) < ownCommit) {
            throw storage.lost("it has lost commit " + state.commit());
        }
        return latest;
    }

    private BackupException takenOver() {
        return new BackupException(
                BackupException.Kind.FENCED,
                "Another " + role.name().toLowerCase(Locale.ROOT) + " has taken over the repository "
                        + storage.store().location() + ". Committed data is intact. Run only one at a time.");
    }

    private Optional<Author> ownAuthor() {
        return ownAuthor(state);
    }

    private Optional<Author> ownAuthor(RepositoryState in) {
        return in.author(role).filter(author -> author.id().equals(id));
    }

    private String write(String prefix, Function<String, byte[]> content) {
        while (true) {
            // A key is taken only if the store lost its latest commits and an epoch is therefore used twice.
            String key = new Layout.ObjectId(epoch, nextSequence.getAndIncrement()).key(prefix);
            if (storage.create(key, content.apply(key))) {
                return key;
            }
        }
    }

    /** Records the configs of groups if they have changed. Returns false if another writer came first. */
    public boolean saveGroupConfigs(long nowMs, ListGroupConfigsResponse listing) {
        GroupConfigSnapshot snapshot = GroupConfigSnapshot.of(listing);
        return Snapshots.ofGroupConfigs(storage)
                .save(nowMs, snapshot.equals(GroupConfigSnapshot.EMPTY), seenMs -> snapshot);
    }
}
