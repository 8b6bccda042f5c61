// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.ObjectStore.Page;
import java.io.IOException;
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

    /** Creates the object unless it exists, and returns whether it did. The server verifies {@code md5}. */
    boolean create(String name, byte[] content, byte[] md5) throws IOException;

    /** Reads an object, or as much of the range as it has. */
    byte[] read(String name, @Nullable Range range) throws IOException;

    Page list(String prefix, @Nullable String token, int limit) throws IOException;

    void delete(String name) throws IOException;

    /** Whether {@link #create} had to give up its condition. */
    default boolean refusesConditionalWrites() {
        return false;
    }

    /** Whether a {@link #delete} has left an earlier version. */
    default boolean keepsDeletedVersions() {
        return false;
    }

    @Override
    default void close() {}
}
