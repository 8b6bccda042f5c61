// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore.Page;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Single requests to one bucket, by full object name. An error response is a {@link RequestFailure}; any other
 * exception counts as a network failure.
 */
interface Bucket extends AutoCloseable {
    /** A non-empty byte range. */
    record Range(long offset, int length) {
        String header() {
            return "bytes=" + offset + "-" + (offset + length - 1);
        }
    }

    /**
     * The content of an object from {@code fromMs} on, or the marker of its deletion.
     *
     * @param untilMs when it was deleted, on a store without markers; otherwise {@code Long.MAX_VALUE}
     */
    record Version(String name, String id, long sizeBytes, long fromMs, long untilMs, boolean isMarker) {}

    /** A page of versions. Those of one name may continue on the next page. */
    record Versions(List<Version> versions, @Nullable String nextToken) {}

    /** Whether a page of a listing has data that is not an object's current content. */
    record Hidden(boolean hasAny, @Nullable String nextToken) {}

    /** Creates the object unless it exists, and returns whether it did. The server verifies {@code md5}. */
    boolean create(String name, byte[] content, byte[] md5) throws IOException;

    /** Overwrites or creates the object. */
    void replace(String name, byte[] content, byte[] md5) throws IOException;

    /** Lists the versions of the objects with a prefix, in ascending order of their names. */
    Versions listVersions(String prefix, @Nullable String token) throws IOException;

    /** Like {@link #read(String, Range)}, for one version. */
    byte[] read(Version version, @Nullable Range range) throws IOException;

    /** Reads an object, or as much of the range as it has. */
    byte[] read(String name, @Nullable Range range) throws IOException;

    Page list(String prefix, @Nullable String token, int limit) throws IOException;

    /** Like {@link #list}, but one entry that ends with a slash may stand for all objects in that folder. */
    default Page listLevel(String prefix, @Nullable String token, int limit) throws IOException {
        return list(prefix, token, limit);
    }

    void delete(String name) throws IOException;

    /** Whether {@link #create} had to give up its condition. */
    default boolean refusesConditionalWrites() {
        return false;
    }

    /** Whether a {@link #delete} has left an earlier version. */
    default boolean keepsDeletedVersions() {
        return false;
    }

    /** Whether a {@link #delete} has left data that the store removes by itself after some days. */
    default boolean softDeletes() {
        return false;
    }

    /** Searches for the data that the two methods above no longer show once its feature is turned off. */
    default Hidden listHidden(String prefix, @Nullable String token) throws IOException {
        return new Hidden(false, null);
    }

    @Override
    default void close() {}
}
