// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Names an absent site once, in place of a finding for each partition whose only problem is that absence. Pure. */
final class SiteHealth {
    private static final int NAMED_MAX = 3;

    private final DescribeClusterResponse cluster;
    private final BrokerSites sites;
    private final List<Finding> summaries = new ArrayList<>();
    private final Set<Resource> explained = new HashSet<>();

    private SiteHealth(DescribeClusterResponse cluster) {
        this.cluster = cluster;
        this.sites = BrokerSites.of(cluster);
    }

    /** The findings, changed only if the cluster spans two sites. */
    static List<Finding> summarize(
            List<Finding> findings, DescribeClusterResponse cluster, List<TopicDescription> topics) {
        SiteHealth health = new SiteHealth(cluster);
        health.sites.names().forEach(site -> health.check(site, topics));
        List<Finding> all = new ArrayList<>(findings);
        all.removeIf(health::isExplained);
        // The warning that the view is stale stays first.
        all.addAll(!all.isEmpty() && all.get(0).code() == FindingCode.METADATA_STALE ? 1 : 0, health.summaries);
        return all;
    }

    private boolean isExplained(Finding finding) {
        return (finding.code() == FindingCode.PARTITION_UNDER_REPLICATED
                        || finding.code() == FindingCode.PARTITION_UNDER_MIN_ISR)
                && explained.contains(finding.resource());
    }

    private void check(String site, List<TopicDescription> topics) {
        List<Resource> without = new ArrayList<>();
        List<Resource> refusing = new ArrayList<>();
        for (TopicDescription topic : topics) {
            for (PartitionRecord partition : topic.getPartitionsList()) {
                if (sites.leavesOut(site, partition)) {
                    Resource resource = Resource.partition(topic.getName(), partition.getPartition());
                    without.add(resource);
                    if (lacksOnly(site, partition)) {
                        explained.add(resource);
                        if (new PartitionHealth(partition).isUnderMinIsr()) {
                            refusing.add(resource);
                        }
                    }
                }
            }
        }
        if (isDown(site)) {
            add(
                    FindingCode.SITE_DOWN,
                    "has lost site " + site + ": its brokers are down or cut off"
                            + (without.isEmpty() ? "" : ", and " + without.size() + " partition(s) run on one site"),
                    "bring the site or its network back, and stop no other node; see docs/operations/two-sites.md");
        } else if (!without.isEmpty()) {
            add(
                    FindingCode.SITE_OUT_OF_SYNC,
                    "has no in-sync replica in site " + site + " for " + describe(without),
                    "check the link between the sites; 'tidemark topic describe --under-replicated' shows the progress");
        }
        if (!refusing.isEmpty()) {
            add(
                    FindingCode.SITE_BLOCKS_WRITES,
                    "refuses writes with acks=all without site " + site + " for " + describe(refusing),
                    "wait for the site, or lower min.insync.racks or min.insync.replicas to write on one site");
        }
    }

    /** An unregistered broker has no rack. It is taken to be of the absent site if the other has its half. */
    private boolean lacksOnly(String site, PartitionRecord partition) {
        List<Integer> settled = BrokerSites.settled(partition);
        String ofUnregistered = 2 * partition.getIsrCount() >= settled.size() ? site : "";
        return settled.stream()
                .allMatch(id -> partition.getIsrList().contains(id)
                        || site.equals(sites.racks().getOrDefault(id, ofUnregistered)));
    }

    private boolean isDown(String site) {
        return cluster.getBrokersList().stream()
                .filter(broker -> broker.getRack().equals(site))
                .allMatch(BrokerDescription::getFenced);
    }

    private static String describe(List<Resource> partitions) {
        SortedSet<String> topics = new TreeSet<>();
        partitions.forEach(partition -> topics.add(String.valueOf(partition.topic())));
        return partitions.size() + " partition(s) of " + Names.some(topics, NAMED_MAX);
    }

    private void add(FindingCode code, String message, String remedy) {
        summaries.add(new Finding(code, Resource.CLUSTER, message, remedy));
    }
}
