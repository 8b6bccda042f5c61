// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which topic each watched name stood for at the highest metadata index that a node has reported. A response that disagrees at a
 * lower index comes from a node that lags. Pure; not thread-safe.
 *
 * <p>A cluster that is formatted again with the same id starts at index 0. Such responses therefore win once there have been no
 * others for a while, unless they name the topic that is known to have been replaced.
 */
final class TopicIdentities {
    static final int CONTESTED_MS = 10_000;

    /** More than two queries yield, so that a long pause between them proves nothing. */
    static final int CONTESTED_ANSWERS = 8;

    private final Map<String, Identity> byName = new HashMap<>();

    private static final class Identity {
        ByteString topicId = ByteString.EMPTY;

        @Nullable
        ByteString replacedId;

        long index;
        long contestedSinceMs;
        int contestingAnswers;

        /** Counts a response that disagrees at a lower index, and returns whether it wins. */
        boolean yieldsTo(ByteString otherId, long nowMs) {
            if (otherId.equals(replacedId)) {
                return false;
            }
            if (contestingAnswers++ == 0) {
                contestedSinceMs = nowMs;
            }
            return contestingAnswers >= CONTESTED_ANSWERS && nowMs - contestedSinceMs >= CONTESTED_MS;
        }
    }

    /** Returns whether to use a response, and records it. The id is empty if the node has no such topic. */
    boolean accepts(String name, ByteString topicId, long index, long nowMs) {
        Identity known = byName.computeIfAbsent(name, unused -> new Identity());
        if (topicId.equals(known.topicId)) {
            known.index = Math.max(known.index, index);
        } else if (index >= known.index || known.yieldsTo(topicId, nowMs)) {
            known.replacedId = known.topicId.isEmpty() ? known.replacedId : known.topicId;
            known.topicId = topicId;
            known.index = index;
        } else {
            return false;
        }
        known.contestingAnswers = 0;
        return true;
    }

    /** The indexes of another cluster are unrelated. */
    void clear() {
        byName.clear();
    }
}
