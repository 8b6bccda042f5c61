// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.metadata.image.PartitionKey;

/** One share group in one partition. */
record ShareId(String groupId, PartitionKey key) implements Comparable<ShareId> {
    @Override
    public int compareTo(ShareId other) {
        int byGroup = groupId.compareTo(other.groupId);
        return byGroup != 0 ? byGroup : key.compareTo(other.key);
    }
}
