// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps one partition's pending requests between the core's tokens and the callers' replies. Owned by the shard. */
final class ReplyTable {
    private final Map<Long, Reply> byToken = new HashMap<>();
    private final IdentityHashMap<Reply, Long> tokens = new IdentityHashMap<>();
    private long nextToken = 1;

    long open(Reply reply) {
        long token = nextToken++;
        byToken.put(token, reply);
        tokens.put(reply, token);
        return token;
    }

    /** Removes and returns the reply; null if the request was cancelled. */
    <R extends Reply> @Nullable R take(long token, Class<R> kind) {
        Reply reply = byToken.remove(token);
        if (reply == null) {
            return null;
        }
        tokens.remove(reply);
        return kind.cast(reply);
    }

    /** Removes a cancelled reply and returns its token; null if it was already answered. */
    @Nullable
    Long forget(Reply reply) {
        Long token = tokens.remove(reply);
        if (token != null) {
            byToken.remove(token);
        }
        return token;
    }

    /** Takes all replies out. */
    List<Reply> takeAll() {
        List<Reply> open = new ArrayList<>(byToken.values());
        byToken.clear();
        tokens.clear();
        return open;
    }
}
