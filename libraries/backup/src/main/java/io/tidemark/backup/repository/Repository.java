// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.StoredRetractions;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.format.ChunkDecoder;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryState;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.v1.ListGroupConfigsResponse;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A read-only snapshot of a repository. It is thread-safe, takes no lock, and stays readable while a backup runs and for
 * the grace period after a prune. The caller closes the store.
 */
public final class Repository {
    /** A prune that removes erased records deletes the objects that it replaces at once, also under a reader. */
    private static final String UNLESS_PRUNED =
            "If a prune or an erasure has run meanwhile, repeat this command. Otherwise run 'tidemark backup verify'";

    private static final int INTERLUDES_MAX = 100_000;
    private static final int INTERLUDES_AROUND = 64;

    private final Storage storage;
    private final RepositoryState state;

    /** As it is stored, with merged gaps. */
    private final Catalog catalog;

    private @Nullable Catalog detailed;

    Repository(Storage storage, RepositoryState state) {
        this.storage = storage;
        this.state = state;
        this.catalog = state.toCatalog();
    }

    /** Opens the latest state. The passphrase is null for an unencrypted repository. */
    public static Repository open(ObjectStore store, @Nullable String passphrase) {
        return open(store, passphrase, Long.MAX_VALUE);
    }

    /** Ignores the commits after {@code lastCommit}, for reading a repository that has lost one of them. */
    public static Repository open(ObjectStore store, @Nullable String passphrase, long lastCommit) {
        Storage storage = Storage.open(store, passphrase);
        return new Repository(storage, new Journal(storage).load(lastCommit).intact());
    }

    /**
     * Opens a cluster's repository, and creates it first if the location is empty.
     *
     * @param passphrase encrypts a new repository, unless it is null
     * @param singleWriter skips the test of the store's conditional writes
     */
    public static Repository openOrCreate(
            ObjectStore store, @Nullable String passphrase, String clusterId, boolean singleWriter) {
        Storage.createIfEmpty(store, clusterId, passphrase, singleWriter);
        Repository repository = open(store, passphrase);
        repository.requireCluster(clusterId);
        return repository;
    }

    /**
     * Encrypts the data key with another passphrase. No data is rewritten, and running backups continue. Anyone with an
     * earlier {@code config} object and its passphrase can still read the repository.
     */
    public static void changePassphrase(ObjectStore store, String current, String next) {
        Storage storage = Storage.open(store, current);
        Journal journal = new Journal(storage);
        journal.requireOwnConfig();
        byte[] config;
        try {
            config = storage.config()
                    .withPassphrase(current, next, store.location())
                    .encode();
        } catch (IOException e) {
            throw storage.corrupt(Layout.CONFIG, "is corrupt (" + e.getMessage() + ")");
        }
        // In this order, the old passphrase opens the repository for as long as any copy has it.
        // A copy before the first commit would look like a lost journal.
        for (String key :
                journal.lastListedCommit() == 0 ? List.of(Layout.CONFIG) : List.of(Layout.CONFIG_COPY, Layout.CONFIG)) {
            storage.requireInPlace();
            store.replace(key, config);
            if (!Arrays.equals(storage.get(key), config)) {
                throw new BackupException(
                        BackupException.Kind.FENCED,
                        "Object " + key + " in " + store.location()
                                + " changed during the change of passphrase. Run only one at a time.");
            }
        }
    }

    /** Fails unless the repository holds the backups of this cluster. */
    public void requireCluster(String clusterId) {
        if (!clusterId().equals(clusterId)) {
            throw new BackupException(
                    BackupException.Kind.WRONG_CLUSTER,
                    "The repository " + location() + " belongs to cluster " + clusterId() + ", but this is cluster "
                            + clusterId + ". Use a separate location for each cluster.");
        }
    }

    /** A new snapshot with the latest commits. */
    public Repository refresh() {
        return new Repository(storage, new Journal(storage).load(Long.MAX_VALUE).intact());
    }

    public UUID id() {
        return storage.config().repositoryId();
    }

    /** The cluster that was backed up. */
    public String clusterId() {
        return storage.config().clusterId();
    }

    public String location() {
        return storage.store().location();
    }

    public boolean isEncrypted() {
        return storage.config().key() != null;
    }

    /**
     * The topics and timelines, with up to the newest 100,000 gaps. Older ones are {@link Gap#merged merged}, so that the
     * windows between them are missing. The first call may read index objects.
     */
    public synchronized Catalog catalog() {
        if (detailed == null) {
            detailed = InterludeSearch.split(storage, state, catalog, Math.max(0, state.listedMs()), INTERLUDES_MAX);
        }
        return detailed;
    }

    /** A catalog that is exact at a time, however many gaps there are. Its gaps far from that time may be merged. */
    public Catalog catalogAround(long timeMs) {
        return InterludeSearch.split(storage, state, catalog, timeMs, INTERLUDES_AROUND);
    }

    /** Has the last restorable point of the repository and of each topic, but not all earlier ones. */
    public Catalog storedCatalog() {
        return catalog;
    }

    /** The configs of groups at a time. {@code may_hide_groups} is set if ACLs or corruption have left some out. */
    public ListGroupConfigsResponse groupConfigsAt(long timeMs) {
        return GroupConfigSnapshot.at(storage, timeMs).toListing();
    }

    /** The ACL snapshots that the store holds now. */
    public AclHistory acls() {
        return new AclHistory(storage);
    }

    /** The state as it is stored, including the commit number and the latest writers. */
    public RepositoryState state() {
        return state;
    }

    /**
     * All packs, ordered so that each timeline's chunks come in offset order. Every iteration reads the index objects
     * again, one at a time. Packs can still list pruned chunks: those of timelines that are not in the catalog, and
     * those below a timeline's start offset.
     */
    public Iterable<Pack> packs() {
        return () -> indexes().flatMap(index -> index.packs().stream()).iterator();
    }

    /** The log start offset last seen at or before a time, by timeline id. Reads every index object. */
    public Map<Integer, Long> logStartsAt(long timeMs) {
        return logStarts(timeline -> timeMs);
    }

    /**
     * Reads only the index entries of some timelines, without what a snapshot covers. The log start of such a timeline is then the
     * end of its part.
     *
     * @param startMs records that the cluster had deleted by this time are not needed
     * @param untilMs nor are those that arrived after this time, which is not before {@code startMs}
     */
    public Selection select(Set<Integer> timelineIds, long startMs, long untilMs, GroupSnapshot groups) {
        return new Selection(this, timelineIds, startMs, untilMs, groups);
    }

    /** The newest snapshot of the group offsets that has no record from after a time; it may be empty. */
    public GroupSnapshot groupsAt(long timeMs) {
        return new GroupSnapshots(storage).at(timeMs);
    }

    /** Reads and verifies one chunk. */
    public List<ArrivedBatch> read(Pack pack, Chunk chunk) {
        return decode(pack, chunk, range(pack, chunk, chunk.storedBytes()), 0);
    }

    /** Reads some of a pack's chunks, given in pack order, with one request. Verifies and decodes one at a time. */
    public void read(Pack pack, List<Chunk> chunks, BiConsumer<Chunk, List<ArrivedBatch>> action) {
        if (chunks.isEmpty()) {
            return;
        }
        Chunk first = chunks.get(0);
        Chunk last = chunks.get(chunks.size() - 1);
        byte[] stored = range(pack, first, last.position() + last.storedBytes() - first.position());
        chunks.forEach(chunk -> action.accept(chunk, decode(pack, chunk, stored, chunk.position() - first.position())));
    }

    /** A test for whether a pack is in the store. It lists a directory of packs when it first needs it. Not thread-safe. */
    public Predicate<Pack> listPresentPacksOnDemand() {
        ObjectSet present = new ObjectSet();
        Set<String> listed = new HashSet<>();
        return pack -> {
            String directory = pack.key().substring(0, pack.key().lastIndexOf('/') + 1);
            if (!listed.contains(directory)) {
                storage.store().forEach(directory, entry -> present.add(entry.key()));
                listed.add(directory);
            }
            return present.contains(pack.key());
        };
    }

    /**
     * What keeps a restore from reading the packs and indexes.
     *
     * @param missing the keys of those that are missing or have the wrong size
     * @param archived a message, if the store has archived some
     */
    public record Unavailable(List<String> missing, Optional<String> archived) {}

    /** Lists the store for the packs and indexes. Only {@link Verification} checks their contents. */
    public Unavailable findUnavailableObjects() {
        Inventory inventory = new Inventory(storage, state);
        return new Unavailable(inventory.findMissing(state, Integer.MAX_VALUE), inventory.describeArchived());
    }

    /** Whether a prune has applied the selection of an erasure to a topic. */
    public boolean wasSearched(UUID topicId, String erasureId) {
        return storedCatalog()
                .topic(topicId)
                .map(topic -> new ErasureMarks(topic, new StoredRetractions(topic).erasures()))
                .flatMap(marks -> storage.store().find(marks.searched(erasureId)))
                .isPresent();
    }

    Storage storage() {
        return storage;
    }

    Map<Integer, Long> logStarts(Function<Timeline, Long> timeMs) {
        Map<Integer, Long> starts = new TreeMap<>();
        state.timelines().forEach(timeline -> starts.put(timeline.id(), timeline.startOffset()));
        indexes().flatMap(index -> index.logStarts().stream()).forEach(start -> catalog.timeline(start.timelineId())
                .filter(timeline -> start.seenMs() <= timeMs.apply(timeline))
                .ifPresent(timeline -> starts.merge(timeline.id(), start.offset(), Math::max)));
        return starts;
    }

    List<ArrivedBatch> decode(Pack pack, Chunk chunk, byte[] stored, int offset) {
        try {
            return ChunkDecoder.decodeByChecksum(storage.encryption(), chunk, stored, offset);
        } catch (IOException e) {
            throw unreadable(pack, chunk, "is corrupt (" + e.getMessage() + ")");
        }
    }

    private Stream<Index> indexes() {
        return Stream.concat(state.indexes().stream().map(this::index), Stream.of(state.tail()));
    }

    Index index(String key) {
        return storage.findIndex(key)
                .orElseThrow(() -> storage.corrupt(
                        key, "is missing or corrupt, and so is its copy. " + UNLESS_PRUNED + " for details"));
    }

    private byte[] range(Pack pack, Chunk first, int length) {
        try {
            return storage.store().get(pack.key(), first.position(), length);
        } catch (StoreException e) {
            throw switch (e.kind()) {
                case NOT_FOUND -> unreadable(pack, first, "is missing");
                case OUT_OF_RANGE -> unreadable(pack, first, "is corrupt (truncated)");
                default -> e;
            };
        }
    }

    private BackupException unreadable(Pack pack, Chunk chunk, String problem) {
        String partition =
                catalog.timeline(chunk.timelineId()).map(catalog::nameOf).orElse("a pruned partition");
        return storage.corrupt(
                pack.key(),
                problem + ". It contains offsets " + chunk.startOffset() + " to " + (chunk.endOffset() - 1) + " of "
                        + partition + ". " + UNLESS_PRUNED + " to list all affected offsets");
    }
}
