// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.OffsetsLog;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupPendingValue;
import io.tidemark.v1.GroupProducerKey;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a backup from waiting for a transaction whose offsets are all in topics that it leaves out. A topic that has not been listed
 * yet counts as selected.
 */
record SelectedOffsets(Set<ByteString> unselectedTopics, OffsetsLog.Listener commits) implements OffsetsLog.Listener {
    @Override
    public void onOffset(GroupOffsetKey key, @Nullable GroupOffsetValue value) {
        commits.onOffset(key, value);
    }

    @Override
    public boolean onPending(GroupProducerKey key, @Nullable GroupPendingValue value) {
        return value == null
                || value.getOffsetsCount() == 0
                || !value.getOffsetsList().stream().allMatch(offset -> unselectedTopics.contains(offset.getTopicId()));
    }
}
