// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.SiteAdoptionRecord;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The effects of setting, changing or removing {@code primary.rack}. Every partition is reordered and led from the primary at
 * once. Only the first setting moves data: it lists the partitions that the balancer has to spread.
 */
final class SiteChange {
    private final ClusterDraft cluster;
    private final SiteLayout layout;
    private final boolean isFirst;

    private SiteChange(ClusterDraft cluster, String primary) {
        this.cluster = cluster;
        this.layout = Sites.layout(cluster.before(), primary);
        this.isFirst = Sites.primary(cluster.before()) == null;
    }

    /** Begins the change to the draft's value; null if that changes no partition. */
    static @Nullable SiteChange begin(ClusterDraft cluster) {
        String primary = cluster.clusterConfigs().get(Sites.PRIMARY_RACK);
        if (Objects.equals(primary, Sites.primary(cluster.before()))) {
            return null;
        }
        if (primary == null) {
            cluster.setClusterConfig(Sites.SECONDARY_RACK, null);
            cluster.rows(Sites.ADOPTIONS).keySet().forEach(key -> cluster.remove(Sites.ADOPTIONS, key));
            return null;
        }
        SiteRules.racks(cluster.before()).stream()
                .filter(rack -> !rack.equals(primary))
                .forEach(rack -> cluster.setClusterConfig(Sites.SECONDARY_RACK, rack));
        return new SiteChange(cluster, primary);
    }

    void apply(TopicImage topic, PartitionKey key, PartitionDraft partition) {
        if (SiteRules.isExempt(topic.name())) {
            return;
        }
        List<Integer> target = layout.ordered(BrokerIds.without(partition.replicas, partition.removing));
        partition.replicas =
                Stream.concat(target.stream(), partition.removing.stream()).toList();
        partition.adding = BrokerIds.within(partition.replicas, partition.adding);
        if (partition.hasLeader() && !layout.isPrimary(partition.leader)) {
            LeaderElection.electPreferred(cluster, partition, layout);
        }
        int factor = SiteRules.adoptedFactor(topic.name(), target.size());
        // A running move may be cancelled, and an unregistered broker may turn out to be in either site.
        boolean isSettled = partition.adding.isEmpty()
                && partition.removing.isEmpty()
                && target.stream().allMatch(id -> cluster.broker(id) != null);
        if (isFirst && !(isSettled && factor == target.size() && layout.isHalved(target))) {
            cluster.put(
                    Sites.ADOPTIONS,
                    SiteAdoptionRecord.newBuilder()
                            .setTopicId(Uuids.toBytes(key.topicId()))
                            .setPartition(key.partition())
                            .setReplicationFactor(factor)
                            .build());
        }
    }
}
