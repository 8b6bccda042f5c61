// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.format.DocumentCodec;
import io.tidemark.backup.format.Encryption;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.store.CreateProbe;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A store, together with the identity and key of the repository in it. Thread-safe. */
record Storage(ObjectStore store, RepositoryConfig config, Encryption encryption) {
    /** How many numbers share all but their last three digits. */
    static final int BLOCK = 1000;

    static Storage open(ObjectStore store, @Nullable String passphrase) {
        return open(store, passphrase, Layout.CONFIG);
    }

    static Storage open(ObjectStore store, @Nullable String passphrase, String configKey) {
        byte[] object = store.find(configKey).orElseThrow(() -> withoutConfig(store));
        try {
            RepositoryConfig config = RepositoryConfig.decode(object).orElseThrow(() -> withoutConfig(store));
            return new Storage(store, config, config.unlock(passphrase, store.location()));
        } catch (IOException e) {
            throw lostConfig(store);
        }
    }

    static void createIfEmpty(ObjectStore store, String clusterId, @Nullable String passphrase, boolean singleWriter) {
        if (store.find(Layout.CONFIG).isPresent() || firstKey(store, "").isPresent()) {
            return;
        }
        if (!singleWriter && (!CreateProbe.isAtomic(store) || store.refusesConditionalWrites())) {
            throw new BackupException(
                    BackupException.Kind.REFUSED,
                    "The store at " + store.location()
                            + " does not enforce conditional writes, so concurrent writers would corrupt the repository."
                            + " Use another store, or pass --single-writer and run only one backup or prune at a time.");
        }
        store.createIfAbsent(
                Layout.CONFIG,
                RepositoryConfig.create(clusterId, passphrase, RepositoryConfig.ITERATIONS)
                        .encode());
    }

    /** Stores the second copy of the config, unless there is one. */
    void copyConfig() {
        if (store.find(Layout.CONFIG_COPY).isEmpty()) {
            create(Layout.CONFIG_COPY, config.encode());
        }
    }

    /** Whether there is a copy of the config with other content. */
    boolean hasWrongConfigCopy() {
        return store.find(Layout.CONFIG_COPY)
                .filter(copy -> !Arrays.equals(copy, get(Layout.CONFIG)))
                .isPresent();
    }

    /** Creates an object, unless the location no longer holds this repository. */
    boolean create(String key, byte[] content) {
        requireInPlace();
        return store.createIfAbsent(key, content);
    }

    /** Fails if the location was emptied or unmounted, or now holds another repository. */
    void requireInPlace() {
        byte[] object = store.find(Layout.CONFIG).orElseThrow(() -> lost("its object config is gone"));
        try {
            if (RepositoryConfig.decode(object)
                    .filter(found -> found.repositoryId().equals(config.repositoryId()))
                    .isEmpty()) {
                throw lost("its object config belongs to another repository");
            }
        } catch (IOException e) {
            throw lostConfig(store);
        }
    }

    BackupException lost(String evidence) {
        return new BackupException(
                BackupException.Kind.CORRUPT,
                "The repository " + store.location() + " was unmounted, emptied or replaced while in use: " + evidence
                        + ". Put it back, then check its restorable times with 'tidemark backup list'.");
    }

    /** Reads part of an object. Returns nothing if it is missing or too short. */
    Optional<byte[]> findRange(String key, long offset, int length) {
        try {
            return Optional.of(store.get(key, offset, length));
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.NOT_FOUND || e.kind() == StoreException.Kind.OUT_OF_RANGE) {
                return Optional.empty();
            }
            throw e;
        }
    }

    byte[] encode(String key, Object document) {
        return new DocumentCodec(encryption).encode(key, document);
    }

    <T> T read(String key, Class<T> type) {
        return decode(key, get(key), type);
    }

    /** Returns nothing if the object is missing or corrupt. */
    <T> Optional<T> readIfIntact(String key, Class<T> type) {
        try {
            return Optional.of(read(key, type));
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.CORRUPT) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Reads whichever copy of an index is intact. */
    Optional<Index> findIndex(String key) {
        return readIfIntact(key, Index.class).or(() -> readIfIntact(Layout.copyOf(key), Index.class));
    }

    byte[] get(String key) {
        return store.find(key).orElseThrow(() -> corrupt(key, "is missing"));
    }

    <T> T decode(String key, byte[] object, Class<T> type) {
        try {
            return new DocumentCodec(encryption).decode(key, object, type);
        } catch (IOException e) {
            throw corrupt(key, "is corrupt (" + e.getMessage() + ")");
        }
    }

    /** The newest checkpoints. */
    NavigableSet<Long> checkpoints() {
        return newestNumbers(Layout.CHECKPOINTS);
    }

    /**
     * All numbers of commits or checkpoints, or those of the last two blocks if a store that refuses deletions has more
     * than a page. They are deleted in ascending order, so a binary search finds the last block.
     */
    NavigableSet<Long> newestNumbers(String prefix) {
        ObjectStore.Page page = store.list(prefix, null, ObjectStore.PAGE_MAX);
        NavigableSet<Long> numbers = new TreeSet<>();
        page.entries().forEach(entry -> Layout.number(entry.key()).ifPresent(numbers::add));
        if (page.nextToken() == null) {
            return numbers;
        }
        long block = numbers.isEmpty() ? 0 : numbers.last() / BLOCK;
        long step = 1;
        while (firstKey(store, blockPrefix(prefix, block + step)).isPresent()) {
            block += step;
            step *= 2;
        }
        for (step /= 2; step > 0; step /= 2) {
            block += firstKey(store, blockPrefix(prefix, block + step)).isPresent() ? step : 0;
        }
        NavigableSet<Long> newest = numbers(blockPrefix(prefix, block));
        if (newest.isEmpty()) {
            return numbers(prefix);
        }
        newest.addAll(numbers(blockPrefix(prefix, Math.max(0, block - 1))));
        return newest;
    }

    /** The key prefix of the numbers from {@code block * BLOCK} on. */
    static String blockPrefix(String prefix, long block) {
        return String.format(Locale.ROOT, "%s%017d", prefix, block);
    }

    NavigableSet<Long> numbers(String prefix) {
        NavigableSet<Long> numbers = new TreeSet<>();
        store.forEach(prefix, entry -> Layout.number(entry.key()).ifPresent(numbers::add));
        return numbers;
    }

    /** Returns false if an object lock or missing permission prevents the deletion. */
    boolean tryDelete(String key) {
        try {
            store.delete(key);
            return true;
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.LOCKED || e.kind() == StoreException.Kind.DENIED) {
                return false;
            }
            throw e;
        }
    }

    BackupException corrupt(String key, String problem) {
        return new BackupException(
                BackupException.Kind.CORRUPT, "Object " + key + " in " + store.location() + " " + problem + ".");
    }

    /** The message of a failure that reports corruption. Any other failure is rethrown. */
    static String corruption(BackupException failure) {
        if (failure.kind() != BackupException.Kind.CORRUPT) {
            throw failure;
        }
        return String.valueOf(failure.getMessage());
    }

    static Optional<String> firstKey(ObjectStore store, String prefix) {
        String token = null;
        do {
            ObjectStore.Page page = store.list(prefix, token, 16);
            for (ObjectStore.Entry entry : page.entries()) {
                // Cloud consoles represent a folder as an empty object.
                boolean folder = entry.key().isEmpty() || entry.key().endsWith("/");
                if (!folder && !entry.key().startsWith(CreateProbe.PREFIX)) {
                    return Optional.of(entry.key());
                }
            }
            token = page.nextToken();
        } while (token != null);
        return Optional.empty();
    }

    private static BackupException withoutConfig(ObjectStore store) {
        if (firstKey(store, Layout.COMMITS)
                .filter(key -> Layout.number(key).isPresent())
                .isPresent()) {
            return lostConfig(store);
        }
        return new BackupException(
                BackupException.Kind.NOT_A_REPOSITORY,
                firstKey(store, "")
                        .map(key -> store.location()
                                + " is not a Tidemark backup repository: it contains other data, such as '" + key
                                + "'. Check the location; a new repository needs an empty one.")
                        .orElse("There is no backup repository at " + store.location()
                                + ". Check the location, or create one with 'tidemark backup run'."));
    }

    private static BackupException lostConfig(ObjectStore store) {
        return new BackupException(
                BackupException.Kind.CORRUPT,
                "Object config in " + store.location()
                        + " is missing or corrupt. "
                        + (store.find(Layout.CONFIG_COPY).isPresent()
                                ? "Run 'tidemark backup repair', or recover"
                                : "Recover")
                        + " it from a copy or from the store's version history.");
    }
}
