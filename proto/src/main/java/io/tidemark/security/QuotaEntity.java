// SPDX-License-Identifier: Apache-2.0
package io.tidemark.security;

import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The user and client id that a quota applies to.
 *
 * @param user null if all users share the quota; empty for the default of each user
 * @param clientId null if all client ids share the quota; empty for the default of each client id
 */
public record QuotaEntity(@Nullable String user, @Nullable String clientId) implements Comparable<QuotaEntity> {
    private static final Comparator<QuotaEntity> ORDER = Comparator.comparing(
                    QuotaEntity::user, Comparator.nullsLast(Comparator.<String>naturalOrder()))
            .thenComparing(QuotaEntity::clientId, Comparator.nullsFirst(Comparator.<String>naturalOrder()));

    /** The entity of a quota. */
    public static QuotaEntity of(Quota quota) {
        return new QuotaEntity(
                quota.getAllUsers() ? null : quota.getUser(), quota.hasClientId() ? quota.getClientId() : null);
    }

    /** The entity of a change. */
    public static QuotaEntity of(QuotaChange change) {
        return new QuotaEntity(
                change.getAllUsers() ? null : change.getUser(), change.hasClientId() ? change.getClientId() : null);
    }

    /** Whether a change has more than a user's byte rates, which is all that a node of level 7 understands. */
    public static boolean needsClientQuotas(QuotaChange change) {
        return change.hasClientId() || change.getAllUsers() || change.hasRequestPercentage();
    }

    /** A quota of this entity without any rate. */
    public Quota.Builder newQuota() {
        Quota.Builder quota = Quota.newBuilder().setAllUsers(user == null).setUser(user == null ? "" : user);
        return clientId == null ? quota : quota.setClientId(clientId);
    }

    /** A change of this entity that keeps every rate. */
    public QuotaChange.Builder newChange() {
        QuotaChange.Builder change =
                QuotaChange.newBuilder().setAllUsers(user == null).setUser(user == null ? "" : user);
        return clientId == null ? change : change.setClientId(clientId);
    }

    @Override
    public int compareTo(QuotaEntity other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        String ofUser = user == null ? "" : user.isEmpty() ? "the default user" : "user " + user;
        String ofClient =
                clientId == null ? "" : clientId.isEmpty() ? "the default client id" : "client id " + clientId;
        return ofUser + (user == null || clientId == null ? "" : " with ") + ofClient;
    }
}
