// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The object store behind tiered storage. Keys are relative to its location. Implementations are thread-safe and strongly
 * consistent. Calls may block, and must end when their thread is interrupted.
 */
public interface TierStore {
    /** Creates an object atomically and durably. Its key is never used for other content. */
    void put(String key, byte[] content) throws TierException;

    /** Creates or overwrites one of the few small objects that change. */
    void replace(String key, byte[] content) throws TierException;

    /** Reads a whole object. */
    byte[] get(String key) throws TierException;

    /** Reads exactly {@code length} bytes. An object that is too short is corrupt. */
    byte[] get(String key, long position, int length) throws TierException;

    /** Visits the keys that begin with the prefix, in ascending order. The visitor may delete the key that it receives. */
    void list(String prefix, KeyVisitor visitor) throws TierException;

    /** Deletes an object, if it exists. */
    void delete(String key) throws TierException;

    /** Deletes the bytes that interrupted uploads have left outside any object. */
    default void deleteUnfinished() throws TierException {}

    /** Whether the store is known to keep every overwritten object as a version. It sends no request. */
    boolean keepsVersions();

    /** Also asks the store for the versions under a prefix that are from before its versioning was turned off. */
    default boolean mayHaveVersions(String prefix) throws TierException {
        return keepsVersions();
    }

    /** Reads a whole object; null if there is none. */
    default byte @Nullable [] find(String key) throws TierException {
        try {
            return get(key);
        } catch (TierException failed) {
            if (failed.kind() != TierException.Kind.MISSING) {
                throw failed;
            }
            return null;
        }
    }

    /** Reads an object of one line; null if there is none. */
    default @Nullable String text(String key) throws TierException {
        byte[] bytes = find(key);
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8).strip();
    }

    /** Receives the keys of a listing. */
    @FunctionalInterface
    interface KeyVisitor {
        void accept(String key) throws TierException;
    }
}
