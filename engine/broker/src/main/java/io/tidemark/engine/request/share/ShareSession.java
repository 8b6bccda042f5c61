// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The partitions that one member fetches from this broker. */
final class ShareSession {
    private static final int SESSION_BYTES = 1_024;

    /** With its part of the request that the session has in flight. */
    private static final int PARTITION_BYTES = 512;

    final Key key;
    final String user;
    final ShareConnection connection;
    final Map<PartitionKey, Entry> partitions = new LinkedHashMap<>();
    int nextEpoch = 1;
    long chargedBytes;

    /** The request that has not been answered yet. */
    @Nullable
    ShareFetchCall call;

    record Key(String groupId, String memberId) {}

    /** A partition of the session. */
    static final class Entry {
        /** The {@link HostedShare#serial} for which {@link #checkedVersion} holds; 0 before the first fetch. */
        long serial;

        /** The session acquires nothing until this version is committed, which proves that the group was not reset before it began. */
        long checkedVersion;

        /** The error of the last response. A repeated error does not end the wait, so that a client cannot spin. */
        ErrorCode lastError = ERROR_CODE_UNSPECIFIED;
    }

    ShareSession(Key key, String user, ShareConnection connection) {
        this.key = key;
        this.user = user;
        this.connection = connection;
    }

    long sizeBytes() {
        return SESSION_BYTES
                + 2L * (key.groupId().length() + key.memberId().length())
                + (long) PARTITION_BYTES * partitions.size();
    }
}
