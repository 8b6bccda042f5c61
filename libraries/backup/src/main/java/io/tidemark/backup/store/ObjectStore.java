// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Write-once objects under one location, such as a directory or a bucket prefix. Open one with {@link ObjectStores}.
 *
 * <p>Keys are relative to the location and follow {@link ObjectKeys}. Implementations are thread-safe and strongly
 * consistent. They retry transient failures themselves, and then throw {@link StoreException}.
 */
public interface ObjectStore extends AutoCloseable {
    /** The most bytes that one call writes or reads. */
    int BYTES_MAX = 256 << 20;

    /** The most objects in one page of a listing. */
    int PAGE_MAX = 1000;

    /**
     * An object in a listing.
     *
     * @param modifiedMs by the store's clock, and may be rounded to seconds
     * @param isArchived whether it is in a storage class from which it must be retrieved before it can be read
     */
    record Entry(String key, long sizeBytes, long modifiedMs, boolean isArchived) {
        /** An object that can be read. */
        public Entry(String key, long sizeBytes, long modifiedMs) {
            this(key, sizeBytes, modifiedMs, false);
        }
    }

    /** Part of a listing. {@code nextToken} is null on the last page; an earlier page may be short or empty. */
    record Page(List<Entry> entries, @Nullable String nextToken) {
        public Page {
            entries = List.copyOf(entries);
        }

        /** The folders directly below a prefix that the entries lie in, as {@link #listFolders} returns them. */
        public Page folders(String prefix) {
            return new Page(
                    entries.stream()
                            .map(entry -> entry.key().substring(0, entry.key().indexOf('/', prefix.length()) + 1))
                            .filter(folder -> !folder.isEmpty())
                            .distinct()
                            .map(folder -> new Entry(folder, 0, 0))
                            .toList(),
                    nextToken);
        }
    }

    /** The path or URI, without credentials or options, for messages. */
    String location();

    /** The location by the name that all its names share, such as a directory's path without symbolic links. */
    default String resolvedLocation() {
        return location();
    }

    /**
     * Creates an object atomically and durably, unless the key exists. The call is idempotent, so competing writers
     * must put something unique, such as their id, in the content. If it throws, the object may still be created.
     *
     * @return true if the key now holds exactly {@code content}, false if it holds something else
     */
    boolean createIfAbsent(String key, byte[] content);

    /** Reads a whole object. Fails with {@code NOT_FOUND} if there is none. */
    byte[] get(String key);

    /** Reads exactly {@code length} bytes, at least 1. Fails with {@code OUT_OF_RANGE} if the object is too short. */
    byte[] get(String key, long offset, int length);

    /**
     * Lists the objects whose keys start with {@code prefix}, at any depth, in ascending key order. A location that
     * was never written is empty. Objects that other programs put there are listed too, whatever their keys.
     *
     * @param token null for the first page, then the previous page's {@code nextToken}
     * @param limit 1 to {@link #PAGE_MAX}
     */
    Page list(String prefix, @Nullable String token, int limit);

    /**
     * Lists the next level below a prefix that is empty or ends with a slash. Each entry is a folder: its key ends with a slash, and
     * its size and time are 0. A folder may be empty, and may appear on several pages. The built-in stores do not visit the objects in
     * the folders; this default does.
     *
     * @param token null for the first page, then the previous page's {@code nextToken}
     */
    default Page listFolders(String prefix, @Nullable String token) {
        return list(prefix, token, PAGE_MAX).folders(prefix);
    }

    /** Deletes an object. Succeeds if there is none. */
    void delete(String key);

    /** Deletes the bytes that interrupted writes have left outside any object. A write that is still running succeeds all the same. */
    default void deleteUnfinished() {}

    /** Overwrites or creates an object. The built-in stores do so atomically; this default deletes it first. */
    default void replace(String key, byte[] content) {
        delete(key);
        if (!createIfAbsent(key, content)) {
            throw StoreException.cannot(
                    "replace " + key, StoreException.Kind.LOCKED, "it still has other content", null);
        }
    }

    /**
     * The objects as a versioned bucket had them at a time, read-only. Close the result instead of this store.
     *
     * @throws IllegalArgumentException if this kind of store has no versions
     */
    default ObjectStore asOf(long timeMs) {
        throw new IllegalArgumentException(
                "Only a versioned bucket can be read as of a time. For a directory, give the path of a file system snapshot.");
    }

    /** Reads a whole object, if it exists. */
    default Optional<byte[]> find(String key) {
        try {
            return Optional.of(get(key));
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Visits every page of a listing. The action may delete the entry that it receives. */
    default void forEach(String prefix, Consumer<Entry> action) {
        String token = null;
        do {
            Page page = list(prefix, token, PAGE_MAX);
            page.entries().forEach(action);
            token = page.nextToken();
        } while (token != null);
    }

    /**
     * Sets the receiver of a message, every so often, while an operation keeps failing and is retried. It is called on
     * the operation's thread, and ends the operation by throwing.
     */
    default void onRetry(Consumer<String> listener) {}

    /** Whether the server has rejected create-if-absent, so that {@link #createIfAbsent} checks and writes in two steps. */
    default boolean refusesConditionalWrites() {
        return false;
    }

    /** Whether a {@link #delete} has left the object's data in the store as an earlier version. */
    default boolean keepsDeletedVersions() {
        return false;
    }

    /** Whether a {@link #delete} has left the object's data in any way, also for the limited period of a soft delete. */
    default boolean keepsDeletedData() {
        return keepsDeletedVersions();
    }

    /**
     * Like {@link #keepsDeletedData}, but also asks the store for what it has kept under a prefix from before its versioning or soft
     * delete was turned off.
     */
    default boolean mayHaveDeletedData(String prefix) {
        return keepsDeletedData();
    }

    @Override
    default void close() {}
}
