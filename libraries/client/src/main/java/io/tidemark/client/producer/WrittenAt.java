// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

/**
 * Where and how safely a batch was written.
 *
 * @param baseOffset offset of its first record; -1 when not known
 * @param replicaCount replicas known to hold it
 * @param isFlushed whether each of those flushed it
 * @param logAppendTimeMs the timestamp that the leader gave its records; -1 for none
 */
record WrittenAt(long baseOffset, int replicaCount, boolean isFlushed, long logAppendTimeMs) {
    static final WrittenAt SOMEWHERE = new WrittenAt(-1, 0, false);

    WrittenAt(long baseOffset, int replicaCount, boolean isFlushed) {
        this(baseOffset, replicaCount, isFlushed, -1);
    }
}
