// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.SiteAdoptionRecord;
import io.tidemark.wire.SiteDefaults;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The two sites of a cluster with {@code primary.rack}. Each site is one {@code broker.rack}. Pure; any thread. */
public final class Sites {
    /** The cluster config that names the site that leads. */
    public static final String PRIMARY_RACK = SiteDefaults.PRIMARY_RACK;

    /** Describes {@link #PRIMARY_RACK} to clients. */
    public static final String DOCUMENTATION =
            "The site (broker.rack) that leads, in a cluster with half of each partition's replicas in each of two sites.";

    /** The cluster config under which the controller stores the other site, which so outlasts its brokers. Clients cannot set it. */
    public static final String SECONDARY_RACK = "secondary.rack";

    /** The partitions that the balancer has yet to spread over both sites. */
    public static final Table<PartitionKey, SiteAdoptionRecord> ADOPTIONS =
            Table.of("site-adoptions", SiteAdoptionRecord.parser(), Sites::key).ownedByTopic(row -> key(row).topicId());

    private Sites() {}

    private static PartitionKey key(SiteAdoptionRecord row) {
        return new PartitionKey(Uuids.of(row.getTopicId()), row.getPartition());
    }

    /** The rack that should lead; null unless the cluster spans two sites. */
    public static @Nullable String primary(ClusterImage image) {
        return image.clusterConfigs().get(PRIMARY_RACK);
    }

    /** Both sites, the primary first; empty unless the cluster spans two. */
    public static List<String> names(ClusterImage image) {
        String primary = primary(image);
        return primary == null
                ? List.of()
                : List.of(primary, image.clusterConfigs().getOrDefault(SECONDARY_RACK, ""));
    }

    /** The rule for replicas; null unless the cluster spans two sites. */
    public static @Nullable SiteLayout layout(ClusterImage image) {
        String primary = primary(image);
        return primary == null ? null : layout(image, primary);
    }

    /** The rule for replicas under this primary. */
    public static SiteLayout layout(ClusterImage image, String primary) {
        return new SiteLayout(primary, id -> {
            BrokerImage broker = image.brokers().get(id);
            return broker == null ? null : broker.rack();
        });
    }

    /** The partitions in {@link #ADOPTIONS} that have arrived. The balancer's next step removes their rows. */
    public static List<PartitionKey> adopted(ClusterImage image) {
        SiteLayout layout = layout(image);
        List<PartitionKey> adopted = new ArrayList<>();
        image.rows(ADOPTIONS).forEach((key, row) -> {
            PartitionImage partition = image.partition(key);
            if (layout != null
                    && partition != null
                    && !partition.isMoving()
                    && partition.replicas().size() == row.getReplicationFactor()
                    && image.brokers().keySet().containsAll(partition.replicas())
                    && layout.isHalved(partition.replicas())) {
                adopted.add(key);
            }
        });
        return adopted;
    }

    /** The replication factor for a topic whose creator names none, given the node's setting. */
    public static int defaultFactor(ClusterImage image, int configured) {
        return primary(image) == null ? configured : Math.max(SiteDefaults.REPLICATION_FACTOR, configured);
    }
}
