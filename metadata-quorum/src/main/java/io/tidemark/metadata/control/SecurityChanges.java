// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.image.SecurityTables.ACLS;
import static io.tidemark.metadata.image.SecurityTables.QUOTAS;
import static io.tidemark.metadata.image.SecurityTables.USERS;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.image.ClientQuotaRules;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Table;
import io.tidemark.security.Acls;
import io.tidemark.security.QuotaEntity;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.Acl;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserChange;
import io.tidemark.v1.UserRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Validates and applies changes of users, ACLs and quotas. The limits keep the tables within the smallest heap. */
final class SecurityChanges {
    static final int USERS_MAX = 5_000;
    static final int ACLS_MAX = 20_000;
    static final int QUOTAS_MAX = 5_000;
    static final int TABLE_MAX_BYTES = 2 << 20;

    /** Rows are stored without unknown fields, which a later version might give a meaning. */
    private static final UnknownFieldSet NO_FIELDS = UnknownFieldSet.getDefaultInstance();

    private SecurityChanges() {}

    static Decision alterUsers(ClusterDraft cluster, SecurityCommands.AlterUsers command) {
        Set<String> seen = new HashSet<>();
        Map<String, UserRecord> stored = cluster.before().rows(USERS);
        for (UserChange change : command.changes()) {
            String name = change.getName();
            String problem = SecurityNames.passwordUserProblem(name);
            if (problem != null) {
                return invalid(cluster, problem);
            }
            problem = seen.add(name) ? problem(change) : "listed twice";
            if (problem != null) {
                return invalid(cluster, "user " + name + ": " + problem);
            }
            UserRecord user = apply(stored.getOrDefault(name, UserRecord.getDefaultInstance()), change);
            if (cluster.before().featureLevel() >= FeatureLevel.NEWEST_PASSWORD) {
                user = newestFirst(user, stored.getOrDefault(name, user), change);
            }
            store(cluster, USERS, user, user.getVerifiersCount() > 0);
        }
        return withinLimits(cluster, USERS, USERS_MAX);
    }

    private static @Nullable String problem(UserChange change) {
        List<ScramMechanism> named = new ArrayList<>(change.getRemoveList());
        for (ScramVerifier verifier : change.getSetList()) {
            String problem = ScramVerifiers.problem(verifier);
            if (problem != null) {
                return problem;
            }
            named.add(verifier.getMechanism());
        }
        return !named.isEmpty()
                        && named.stream()
                                        .filter(ScramVerifiers::isKnown)
                                        .distinct()
                                        .count()
                                == named.size()
                ? null
                : "set or remove SCRAM-SHA-256, SCRAM-SHA-512 or both, each once";
    }

    private static UserRecord apply(UserRecord before, UserChange change) {
        Map<ScramMechanism, ScramVerifier> verifiers = new TreeMap<>();
        before.getVerifiersList().forEach(kept -> verifiers.put(kept.getMechanism(), kept));
        change.getRemoveList().forEach(verifiers::remove);
        for (ScramVerifier verifier : change.getSetList()) {
            verifiers.put(
                    verifier.getMechanism(),
                    verifier.toBuilder().setUnknownFields(NO_FIELDS).build());
        }
        return UserRecord.newBuilder()
                .setName(change.getName())
                .addAllVerifiers(verifiers.values())
                .build();
    }

    /** Verifiers that are set together keep the order of their mechanisms. */
    private static UserRecord newestFirst(UserRecord user, UserRecord before, UserChange change) {
        List<ScramMechanism> set =
                change.getSetList().stream().map(ScramVerifier::getMechanism).toList();
        List<ScramVerifier> ordered = new ArrayList<>(user.getVerifiersList());
        ordered.sort(Comparator.comparingInt(verifier -> set.contains(verifier.getMechanism())
                ? -1
                : before.getVerifiersList().indexOf(verifier)));
        return user.toBuilder().clearVerifiers().addAllVerifiers(ordered).build();
    }

    static Decision alterAcls(ClusterDraft cluster, SecurityCommands.AlterAcls command) {
        command.remove().forEach(acl -> store(cluster, ACLS, acl, false));
        for (int i = 0; i < command.add().size(); i++) {
            Acl acl = command.add().get(i);
            String problem = Acls.problem(acl);
            if (problem != null) {
                return invalid(
                        cluster, "ACL " + (i + 1) + " of " + command.add().size() + ": " + problem);
            }
            cluster.put(ACLS, acl.toBuilder().setUnknownFields(NO_FIELDS).build());
        }
        return withinLimits(cluster, ACLS, ACLS_MAX);
    }

    /** Ignores the fields that a voter of level 7 ignores. */
    static Decision alterQuotas(ClusterDraft cluster, SecurityCommands.AlterQuotas command) {
        return alterQuotas(
                cluster,
                command.changes().stream()
                        .map(change -> change.toBuilder()
                                .clearClientId()
                                .clearAllUsers()
                                .clearRequestPercentage()
                                .build())
                        .toList());
    }

    static Decision alterClientQuotas(ClusterDraft cluster, SecurityCommands.AlterClientQuotas command) {
        return alterQuotas(cluster, command.changes());
    }

    private static Decision alterQuotas(ClusterDraft cluster, List<QuotaChange> changes) {
        Set<QuotaEntity> seen = new HashSet<>();
        for (QuotaChange change : changes) {
            String problem = seen.add(QuotaEntity.of(change)) ? problem(change) : "a quota is listed twice";
            if (problem != null) {
                return invalid(cluster, problem);
            }
            if (change.hasClientId()) {
                apply(cluster, ClientQuotaRules.TABLE, change);
            } else {
                apply(cluster, QUOTAS, change);
            }
        }
        Decision users = withinLimits(cluster, QUOTAS, QUOTAS_MAX);
        return users.answer().isOk() ? withinLimits(cluster, ClientQuotaRules.TABLE, QUOTAS_MAX) : users;
    }

    private static <K extends Comparable<K>> void apply(
            ClusterDraft cluster, Table<K, Quota> table, QuotaChange change) {
        Quota unlimited = QuotaEntity.of(change).newQuota().build();
        Quota.Builder quota = cluster.rows(table).getOrDefault(table.keyOf(unlimited), unlimited).toBuilder();
        if (change.hasProducerByteRate()) {
            quota.setProducerByteRate(change.getProducerByteRate());
        }
        if (change.hasConsumerByteRate()) {
            quota.setConsumerByteRate(change.getConsumerByteRate());
        }
        if (change.hasRequestPercentage()) {
            // Protobuf treats -0.0 as a value that is set.
            quota.setRequestPercentage(Math.abs(change.getRequestPercentage()));
        }
        store(cluster, table, quota.build(), !quota.build().equals(unlimited));
    }

    private static @Nullable String problem(QuotaChange change) {
        if (change.getProducerByteRate() < 0 || change.getConsumerByteRate() < 0) {
            return "a byte rate must not be negative; 0 removes it";
        }
        if (change.getRequestPercentage() < 0 || !Double.isFinite(change.getRequestPercentage())) {
            return "a request percentage must be a positive number; 0 removes it";
        }
        if (change.getAllUsers() && !(change.hasClientId() && change.getUser().isEmpty())) {
            return "a quota of all users needs a client id and no user name";
        }
        String problem = change.getUser().isEmpty() ? null : SecurityNames.problem("a user name", change.getUser());
        return problem != null || change.getClientId().isEmpty()
                ? problem
                : SecurityNames.problem("a client id", change.getClientId());
    }

    private static <K extends Comparable<K>, V extends MessageLite> void store(
            ClusterDraft cluster, Table<K, V> table, V row, boolean keep) {
        if (keep) {
            cluster.put(table, row);
        } else {
            cluster.remove(table, table.keyOf(row));
        }
    }

    private static Decision withinLimits(ClusterDraft cluster, Table<?, ?> table, int rowsMax) {
        Collection<? extends MessageLite> rows = cluster.rows(table).values();
        long bytes = rows.stream().mapToLong(MessageLite::getSerializedSize).sum();
        return rows.size() <= rowsMax && bytes <= TABLE_MAX_BYTES
                ? cluster.done()
                : invalid(
                        cluster,
                        "the cluster would have " + rows.size() + " " + table + " in " + bytes
                                + " bytes; the limits are " + rowsMax + " and " + TABLE_MAX_BYTES
                                + " bytes, so remove some first");
    }

    private static Decision invalid(ClusterDraft cluster, String problem) {
        return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, problem);
    }
}
