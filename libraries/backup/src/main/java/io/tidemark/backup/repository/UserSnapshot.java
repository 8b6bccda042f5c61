// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The users and quotas of the cluster, from {@code seenMs} until the next snapshot. Each entry is a message of {@code
 * security.proto} in Base64.
 *
 * @param users null if they were not backed up
 * @param quotas null if they were not backed up
 */
record UserSnapshot(
        long seenMs, @Nullable List<String> users, @Nullable List<String> quotas) {
    /** The key prefixes of the snapshots and of their second copies. */
    static final String PREFIX = "users/";

    static final String COPY_PREFIX = "user_copies/";

    static UserSnapshot of(long seenMs, @Nullable List<UserRecord> users, @Nullable List<Quota> quotas) {
        return new UserSnapshot(seenMs, encode(users), encode(quotas));
    }

    UserSnapshot seenAt(long timeMs) {
        return new UserSnapshot(timeMs, users, quotas);
    }

    List<UserRecord> userRecords() {
        return decode(users, UserRecord.parser());
    }

    List<Quota> quotaRecords() {
        return decode(quotas, Quota.parser());
    }

    private static @Nullable List<String> encode(@Nullable List<? extends MessageLite> rows) {
        return rows == null
                ? null
                : rows.stream()
                        .map(row -> Base64.getEncoder().encodeToString(row.toByteArray()))
                        .toList();
    }

    private static <T> List<T> decode(@Nullable List<String> entries, Parser<T> parser) {
        List<T> rows = new ArrayList<>();
        for (String entry : Objects.requireNonNullElse(entries, List.<String>of())) {
            try {
                rows.add(parser.parseFrom(Base64.getDecoder().decode(entry)));
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException("the snapshot of users and quotas has a malformed entry", e);
            }
        }
        return rows;
    }

    /** Omits the verifiers. */
    @Override
    public String toString() {
        return "UserSnapshot at " + seenMs;
    }
}
