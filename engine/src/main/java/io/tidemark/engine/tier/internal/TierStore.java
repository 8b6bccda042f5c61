// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier.internal;

/**
 * The object store behind tiered storage. Keys are relative to its location. Implementations are thread-safe and strongly
 * consistent. Calls may block, and must end when their thread is interrupted.
 */
public interface TierStore {
    /** Creates an object atomically and durably. No key is ever used for other content. */
    void put(String key, byte[] content) throws TierException;

    /** Reads a whole object. */
    byte[] get(String key) throws TierException;

    /** Reads exactly {@code length} bytes. An object that is too short is corrupt. */
    byte[] get(String key, long position, int length) throws TierException;

    /** Visits the keys that begin with the prefix, in ascending order. The visitor may delete the key that it receives. */
    void list(String prefix, KeyVisitor visitor) throws TierException;

    /** Deletes an object, if it exists. */
    void delete(String key) throws TierException;

    /** Receives the keys of a listing. */
    @FunctionalInterface
    interface KeyVisitor {
        void accept(String key) throws TierException;
    }
}
