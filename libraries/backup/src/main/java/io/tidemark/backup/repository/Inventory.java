// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.IntStream;

/**
 * The packs and indexes that a state needs, for checking by listings that the store still has them. Of the indexes
 * without a summary, it reads the oldest, which a lifecycle rule reaches first, and the newest ones. Not thread-safe.
 */
final class Inventory {
    private static final int INDEXES_READ_MAX = 64;
    private static final int ENTRIES_READ_MAX = 8 * Index.ENTRIES_TARGET;
    private static final int ATTEMPTS_MAX = 20;
    private static final int ANY_SIZE = -1;

    private final Storage storage;

    /** The size of each object by its directory and its number there; 0 if it is not needed. */
    private final NavigableMap<String, int[]> sizes = new TreeMap<>();

    private final List<String> unreadable = new ArrayList<>();
    private final Set<String> newest = new TreeSet<>();
    private final SortedSet<String> archived = new ConcurrentSkipListSet<>();
    private Optional<Author> prune = Optional.empty();
    private String lastChecked = "";

    Inventory(Storage storage, RepositoryState state) {
        this.storage = storage;
        reset(state);
    }

    /** Adds the objects of a commit. */
    void add(Change change) {
        if (change.append() != null) {
            add(change.append().index());
        }
        if (change.sealedIndex() != null) {
            add(change.sealedIndex(), ANY_SIZE);
        }
    }

    /**
     * The keys of needed objects that are missing or have the wrong size.
     *
     * @param directories how many directories to list, in rotation, besides those of the newest packs
     */
    List<String> findMissing(RepositoryState state, int directories) {
        if (state.author(Author.Role.PRUNE).map(Author::commit).orElse(0L)
                > prune.map(Author::commit).orElse(0L)) {
            reset(state);
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            List<String> missing = list(directories);
            if (missing.isEmpty()) {
                return missing;
            }
            // A prune deletes objects only after a commit that removes them from the state.
            RepositoryState latest = new Journal(storage).load(Long.MAX_VALUE).state();
            if (latest.author(Author.Role.PRUNE).equals(prune) || latest.commit() < state.commit()) {
                return missing;
            }
            reset(latest);
        }
        throw new BackupException(
                BackupException.Kind.UNAVAILABLE,
                "Cannot check the repository " + storage.store().location()
                        + ": prunes keep changing it. Run them less often.");
    }

    /** Fails unless {@link #findMissing} finds nothing. */
    void requirePresent(RepositoryState state, int directories) {
        List<String> missing = findMissing(state, directories);
        if (!missing.isEmpty()) {
            throw storage.corrupt(
                    missing.get(0),
                    "is missing or corrupt" + (missing.size() > 1 ? ", like " + (missing.size() - 1) + " more" : "")
                            + ". Run 'tidemark backup verify' to list the lost offsets. Recover the objects from a copy, or run 'tidemark backup repair'");
        }
        Optional<String> problem = describeArchived();
        if (problem.isPresent()) {
            throw new BackupException(BackupException.Kind.CORRUPT, problem.get());
        }
    }

    /** What to do about the needed objects that the last {@link #findMissing} has found in an archive, if there are any. */
    Optional<String> describeArchived() {
        return archived.stream()
                .findFirst()
                .map(key -> "The store has archived " + key + " in "
                        + storage.store().location()
                        + (archived.size() > 1 ? " and " + (archived.size() - 1) + " more objects" : "")
                        + ", which a restore needs and cannot read. Remove the lifecycle rule, and move the objects back to a storage class"
                        + " that can be read at once.");
    }

    private void reset(RepositoryState state) {
        sizes.clear();
        unreadable.clear();
        newest.clear();
        prune = state.author(Author.Role.PRUNE);
        List<String> unsummarized = new ArrayList<>();
        new Summaries(storage)
                .forEach(
                        state.indexes(),
                        (key, summary) -> summary.ifPresentOrElse(this::add, () -> unsummarized.add(key)));
        int next = unsummarized.size() - 1;
        for (long entries = 0;
                next > 0 && unsummarized.size() - next < INDEXES_READ_MAX && entries < ENTRIES_READ_MAX;
                next--) {
            entries += read(unsummarized.get(next));
        }
        if (!unsummarized.isEmpty()) {
            read(unsummarized.get(0));
        }
        add(state.tail());
    }

    private int read(String key) {
        Optional<Index> index = storage.findIndex(key);
        if (index.isEmpty()) {
            unreadable.add(key);
            return 0;
        }
        add(key, ANY_SIZE);
        index.get().packs().forEach(pack -> add(pack.key(), (int) pack.sizeBytes()));
        if (newest.isEmpty()) {
            add(index.get());
        }
        return index.get().entries();
    }

    private void add(IndexSummary summary) {
        add(summary.index(), ANY_SIZE);
        summary.forEachPack((key, sizeBytes) -> {
            add(key, sizeBytes.intValue());
            newest.clear();
            newest.add(directoryOf(key));
        });
    }

    private void add(Index index) {
        if (!index.packs().isEmpty()) {
            newest.clear();
        }
        for (Pack pack : index.packs()) {
            add(pack.key(), (int) pack.sizeBytes());
            newest.add(directoryOf(pack.key()));
        }
    }

    private void add(String key, int sizeBytes) {
        int number = numberOf(key);
        int[] known = sizes.getOrDefault(directoryOf(key), new int[0]);
        int[] grown = number < known.length ? known : Arrays.copyOf(known, Math.min(1000, 2 * number + 1));
        grown[number] = sizeBytes;
        sizes.put(directoryOf(key), grown);
    }

    private List<String> list(int directories) {
        Set<String> chosen = new TreeSet<>(newest);
        for (int i = 0; i < Math.min(directories, sizes.size()); i++) {
            lastChecked = Objects.requireNonNullElse(sizes.higherKey(lastChecked), sizes.firstKey());
            chosen.add(lastChecked);
        }
        archived.clear();
        List<String> missing = new ArrayList<>(unreadable);
        if (chosen.size() <= 2) {
            chosen.forEach(directory -> missing.addAll(missingIn(directory)));
            return missing;
        }
        try (Prefetch listings = new Prefetch()) {
            chosen.forEach(directory -> listings.add(0, () -> missingIn(directory), missing::addAll));
            listings.finish();
        }
        return missing;
    }

    private List<String> missingIn(String directory) {
        int[] needed = Objects.requireNonNull(sizes.get(directory)).clone();
        strikeListed(directory, needed);
        if (directory.startsWith(Layout.INDEXES) && Arrays.stream(needed).anyMatch(size -> size != 0)) {
            strikeListed(Layout.copyOf(directory), needed);
        }
        return IntStream.range(0, needed.length)
                .filter(number -> needed[number] != 0)
                .mapToObj(number -> String.format(Locale.ROOT, "%s%03d", directory, number))
                .toList();
    }

    private void strikeListed(String directory, int[] needed) {
        storage.store().forEach(directory, object -> {
            int number = Layout.ObjectId.parse(object.key()).isPresent() ? numberOf(object.key()) : needed.length;
            if (number < needed.length && (needed[number] == ANY_SIZE || needed[number] == object.sizeBytes())) {
                needed[number] = 0;
                if (object.isArchived()) {
                    archived.add(object.key());
                }
            }
        });
    }

    private static String directoryOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    private static int numberOf(String key) {
        return Integer.parseInt(key.substring(key.lastIndexOf('/') + 1));
    }
}
