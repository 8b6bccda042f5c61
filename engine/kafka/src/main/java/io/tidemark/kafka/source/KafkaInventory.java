// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.mirror.source.Inventory;
import io.tidemark.mirror.source.Inventory.GroupKind;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.v1.Acl;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;

/** Reads the {@link Inventory} of a Kafka cluster once. It sends no request that the cluster would deny and audit. */
final class KafkaInventory {
    private static final String UNSTARTED = "Share partitions without a start offset";

    /** Each takes two requests. */
    private static final int SHARE_GROUPS_MAX = 100;

    private final KafkaSource source;
    private final Admin admin;
    private final @Nullable Set<AclOperation> allowed;
    private final Map<String, String> notes = new TreeMap<>();

    KafkaInventory(KafkaSource source) {
        this.source = source;
        this.admin = source.admin();
        this.allowed = source.get(admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                .authorizedOperations());
    }

    /** A classic group can commit offsets whatever its protocol is. */
    static boolean mayHaveOffsets(GroupListing group) {
        GroupKind kind = kindOf(group);
        return kind == null || kind == GroupKind.STREAMS;
    }

    /** Null for a group that is carried in full. */
    private static @Nullable GroupKind kindOf(GroupListing group) {
        return switch (group.type().orElse(GroupType.CLASSIC)) {
            case CLASSIC, CONSUMER -> null;
            case SHARE -> GroupKind.SHARE;
            case STREAMS -> GroupKind.STREAMS;
            case UNKNOWN -> GroupKind.UNKNOWN;
        };
    }

    Inventory read(KafkaGroups positions) {
        Map<GroupKind, List<String>> groups = new EnumMap<>(GroupKind.class);
        for (GroupListing group : source.get(admin.listGroups().all())) {
            GroupKind kind = kindOf(group);
            if (kind != null) {
                groups.computeIfAbsent(kind, absent -> new ArrayList<>()).add(group.groupId());
            }
        }
        groups.put(
                GroupKind.CONFIGURED,
                list(GroupKind.CONFIGURED.subject(), AclOperation.DESCRIBE_CONFIGS, this::configuredGroups));
        noteUnstarted(positions, groups.getOrDefault(GroupKind.SHARE, List.of()));
        notes.put(Inventory.HIDDEN, Inventory.MAY_HIDE);
        return new Inventory(
                List.of(),
                groups,
                list(
                        "Users",
                        AclOperation.DESCRIBE,
                        () -> source.get(admin.describeUserScramCredentials().users())),
                list("Quotas", AclOperation.DESCRIBE_CONFIGS, this::quotas),
                list("ACLs", AclOperation.DESCRIBE, this::acls),
                notes);
    }

    /** Kafka may also report no start offset for a partition with unfinished jobs, so starting at its end could skip some. */
    private void noteUnstarted(KafkaGroups positions, List<String> shareGroups) {
        List<String> unstarted = new ArrayList<>();
        for (int i = 0; i < shareGroups.size(); i++) {
            String unchecked = shareGroups.get(i) + " (not checked)";
            try {
                unstarted.addAll(
                        i < SHARE_GROUPS_MAX ? positions.unstartedPartitions(shareGroups.get(i)) : List.of(unchecked));
            } catch (SourceException failure) {
                unstarted.add(unchecked);
            }
        }
        if (!unstarted.isEmpty()) {
            notes.put(
                    UNSTARTED,
                    "read from their beginning after a switch, even with latest; to skip their records, run"
                            + " 'tidemark group reset' before the workers start: " + Names.brief(unstarted));
        }
    }

    private List<String> configuredGroups() {
        return source.groupConfigs().getHiddenGroupIdsList();
    }

    private List<String> quotas() {
        return source.get(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()).keySet().stream()
                .map(ClientQuotaEntity::entries)
                .map(entity -> entity.containsKey(ClientQuotaEntity.IP)
                        ? "address " + Objects.requireNonNullElse(entity.get(ClientQuotaEntity.IP), "default")
                        : KafkaQuotas.entity(entity).toString())
                .toList();
    }

    private List<Acl> acls() {
        try {
            return source.acls();
        } catch (SourceException failure) {
            if (!(failure.getCause() instanceof SecurityDisabledException)) {
                throw failure;
            }
            // Without an authorizer, nothing is hidden.
            notes.remove(Inventory.HIDDEN);
            return List.of();
        }
    }

    /** A cluster that does not know the request has none of the things. */
    private <T> List<T> list(String subject, AclOperation needed, Supplier<List<T>> request) {
        if (allowed != null && !allowed.contains(needed)) {
            notes.put(subject, Inventory.denied(needed == AclOperation.DESCRIBE ? "Describe" : "DescribeConfigs"));
            return List.of();
        }
        try {
            return request.get();
        } catch (SourceException failure) {
            if (failure.getCause() instanceof RetriableException) {
                throw failure;
            } else if (!(failure.getCause() instanceof UnsupportedVersionException)) {
                notes.put(subject, "could not be checked, because the source refuses to list them");
            }
            return List.of();
        }
    }
}
