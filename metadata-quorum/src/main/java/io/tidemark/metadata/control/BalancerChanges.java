// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.DecommissionRecord;
import io.tidemark.v1.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An operator's changes to the balancer: its settings, and the brokers that it empties. */
final class BalancerChanges {
    private BalancerChanges() {}

    static Decision decide(ClusterDraft cluster, BalancerCommands.Alter command) {
        AlterBalancerRequest request = command.request();
        String invalid = problem(request.getSet());
        if (invalid != null) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_CONFIG, invalid);
        }
        BalancerSettings overrides = (request.getReset()
                        ? BalancerSettings.newBuilder()
                        : BalancerCommands.overrides(cluster.before()).toBuilder())
                .mergeFrom(request.getSet())
                .build();
        if (overrides.equals(BalancerSettings.getDefaultInstance())) {
            cluster.remove(BalancerCommands.OVERRIDES, 0);
        } else {
            cluster.put(BalancerCommands.OVERRIDES, overrides);
        }
        request.getRecommissionList().forEach(id -> cluster.remove(BalancerCommands.DECOMMISSIONS, id));
        // A voter that does not know the field must decide the same.
        if (cluster.before().featureLevel() >= FeatureLevel.CHECKED_DECOMMISSIONS) {
            request.getTierCheckedList().stream()
                    .map(cluster.rows(BalancerCommands.DECOMMISSIONS)::get)
                    .filter(Objects::nonNull)
                    .forEach(row -> cluster.put(
                            BalancerCommands.DECOMMISSIONS,
                            row.toBuilder().setTierChecked(true).build()));
        }
        String refusal = decommission(cluster, request);
        return refusal == null ? cluster.done() : cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, refusal);
    }

    private static @Nullable String problem(BalancerSettings set) {
        if (set.getMode() == BalancerMode.UNRECOGNIZED) {
            return "balancer mode " + set.getModeValue() + " is unknown; use off, repair or balance";
        }
        if (set.getLostAfterMs() < 0 || set.getThrottleBytesPerS() < 0) {
            return "the balancer's throttle and its time until a broker is lost must be positive";
        }
        int percent = set.getDiskMaxPercent();
        return percent == 0 || (percent >= 10 && percent <= 100)
                ? null
                : "the balancer's disk limit must be 10 to 100 percent, not " + percent;
    }

    /** Marks the brokers; returns why that is refused, or null. */
    private static @Nullable String decommission(ClusterDraft cluster, AlterBalancerRequest request) {
        Set<Integer> assigned = new TreeSet<>();
        cluster.forEachPartition((key, partition) -> assigned.addAll(partition.replicas()));
        Set<Integer> added = new TreeSet<>();
        for (int brokerId : request.getDecommissionList()) {
            if (cluster.broker(brokerId) == null && !assigned.contains(brokerId)) {
                if (!request.getIgnoreUnknown()) {
                    return "broker " + brokerId + " is not registered; see 'tidemark broker list'";
                }
            } else if (!cluster.rows(BalancerCommands.DECOMMISSIONS).containsKey(brokerId)) {
                added.add(brokerId);
                cluster.put(
                        BalancerCommands.DECOMMISSIONS,
                        DecommissionRecord.newBuilder().setBrokerId(brokerId).build());
            }
        }
        return added.isEmpty() ? null : shortage(cluster, added, request.getAllowFewerRacks());
    }

    private static @Nullable String shortage(ClusterDraft cluster, Set<Integer> leaving, boolean allowFewerRacks) {
        ClusterImage image = cluster.before();
        List<Integer> remaining = image.brokers().keySet().stream()
                .filter(id -> !cluster.rows(BalancerCommands.DECOMMISSIONS).containsKey(id))
                .toList();
        if (remaining.isEmpty()) {
            return "no broker would remain; add brokers first";
        }
        List<String> shrinking = Sites.names(image).stream()
                .filter(site -> leaving.stream().anyMatch(Sites.layout(image, site)::isPrimary))
                .toList();
        String smallSite = SiteRules.shortage(image, shrinking, remaining::contains);
        if (smallSite != null) {
            return "with " + Sites.PRIMARY_RACK + ", replicas stay in their site: " + smallSite;
        }
        long remainingRacks = racks(image, remaining);
        for (TopicImage topic : image.topics().values()) {
            for (PartitionImage partition : topic.isDeleted() ? List.<PartitionImage>of() : topic.partitions()) {
                List<Integer> replicas = partition.target();
                if (replicas.size() > remaining.size()) {
                    return remaining.size() + " broker(s) would remain, and topic " + topic.name() + " has "
                            + replicas.size() + " replicas; add brokers or lower its replication factor first";
                }
                if (!allowFewerRacks
                        && !Collections.disjoint(replicas, leaving)
                        && racks(image, replicas) > remainingRacks) {
                    return remainingRacks + " rack(s) would remain, and topic " + topic.name() + " is in "
                            + racks(image, replicas) + "; add a broker in another rack, or pass --allow-fewer-racks";
                }
            }
        }
        return null;
    }

    private static long racks(ClusterImage image, List<Integer> brokerIds) {
        return brokerIds.stream()
                .map(image.brokers()::get)
                .filter(Objects::nonNull)
                .map(BrokerImage::rack)
                .distinct()
                .count();
    }
}
