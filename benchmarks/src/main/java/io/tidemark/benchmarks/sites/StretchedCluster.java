// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.Waiting;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.peer.Systems;
import io.tidemark.benchmarks.peer.TidemarkSystem;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.ChangeQuorumRequest;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Tidemark on a {@link SiteNetwork}, with east as the primary site. One thread at a time. */
final class StretchedCluster implements AutoCloseable {
    private static final int REPLICAS = 4;

    private final TidemarkSystem system;
    private final Map<Site, Admin> admins = new EnumMap<>(Site.class);
    private final Map<Site, Admin> views = new EnumMap<>(Site.class);

    /** Formats the nodes without starting them. */
    StretchedCluster(SiteNetwork network, SystemOptions options) throws IOException, InterruptedException {
        system = (TidemarkSystem) Systems.open("tidemark-kafka", options, network.machines());
    }

    void start() throws IOException, InterruptedException {
        system.start();
        await("primary.rack", () -> {
            admin(Site.EAST).alterConfigs("", Map.of("primary.rack", Site.EAST.rack()), List.of());
            return true;
        });
    }

    /** Under Kafka's clients. */
    TidemarkSystem system() {
        return system;
    }

    /** Asks a broker of this site first. */
    Admin admin(Site site) {
        return admins.computeIfAbsent(site, this::connect);
    }

    private Admin connect(Site site) {
        return Admin.create(
                ClientConfig.of(system.address(site.nodes().get(1))).with("default.api.timeout.ms", "2000"));
    }

    /** Those of all topics, as a site knows them. Its client makes no other call, so it learns of no other broker. */
    List<PartitionRecord> partitions(Site site) {
        return views.computeIfAbsent(site, this::connect).describeTopics(List.of()).stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .toList();
    }

    boolean allPartitions(Site site, Predicate<PartitionRecord> condition) {
        List<PartitionRecord> partitions = partitions(site);
        return !partitions.isEmpty() && partitions.stream().allMatch(condition);
    }

    /** Whether a site leads every partition, and waits for no replica in the other. */
    boolean leadsAlone(Site site) {
        return allPartitions(
                site,
                each -> site.nodes().contains(each.getLeader()) && site.nodes().containsAll(each.getIsrList()));
    }

    /** Waits until both sites know that all replicas are in sync. */
    void awaitInSync() throws InterruptedException {
        await("a full ISR everywhere", () -> Site.WITH_BROKERS.stream()
                .allMatch(
                        site -> allPartitions(site, each -> each.getLeader() >= 0 && each.getIsrCount() == REPLICAS)));
    }

    /** Waits until all replicas are in sync and east leads again, without waiting for the periodic election. */
    void awaitPrimaryLeads() throws InterruptedException {
        awaitInSync();
        await("the return of the leaders", () -> {
            if (allPartitions(Site.EAST, each -> Site.EAST.nodes().contains(each.getLeader()))) {
                return true;
            }
            for (TopicDescription topic : admin(Site.EAST).describeTopics(List.of())) {
                admin(Site.EAST).electLeaders(ElectionKind.ELECTION_KIND_PREFERRED, topic.getName(), List.of());
            }
            return false;
        });
    }

    /** The cluster undoes a move out of the primary site after a few seconds. */
    void moveController(Site site) throws InterruptedException {
        await("a controller in " + site.rack(), () -> {
            if (admin(Site.EAST).describeQuorum().getController().getNodeId() == site.voter()) {
                return true;
            }
            admin(Site.EAST)
                    .changeQuorum(ChangeQuorumRequest.newBuilder()
                            .setTransfer(site.voter())
                            .build());
            return false;
        });
    }

    static void await(String what, Waiting.Attempt condition) throws InterruptedException {
        Waiting.until(what, RunTimes.LIMIT, condition);
    }

    @Override
    public void close() {
        admins.values().forEach(Admin::close);
        views.values().forEach(Admin::close);
        system.close();
    }
}
