// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.command.ClusterCommand.ElectLeaders;
import io.tidemark.metadata.command.ClusterCommand.ElectionKind;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.SetVoterRacks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link BalancedCluster} in the sites {@code e} and {@code w}. A layout such as "eeww" has one letter for each broker or replica. */
final class TwoSites {
    final BalancedCluster world;
    final TestCluster cluster;

    /** With a voter in each site and one in a third. */
    TwoSites(BalancerMode mode, String racks) {
        world = new BalancedCluster(
                mode,
                racks.replace('-', ' ')
                        .chars()
                        .mapToObj(c -> Character.toString(c).strip())
                        .toArray(String[]::new));
        cluster = world.cluster;
        voters("e", "w", "third");
    }

    static TwoSites of(String racks) {
        return new TwoSites(BalancerMode.BALANCER_MODE_OFF, racks);
    }

    void voters(String... racks) {
        SortedMap<Integer, String> voters = new TreeMap<>();
        Stream.of(racks).forEach(rack -> voters.put(100 + voters.size(), rack));
        cluster.ok(new SetVoterRacks(voters));
    }

    CommandAnswer set(String key, @Nullable String value) {
        return cluster.submit(new AlterConfigs(List.of(new ConfigChange(null, key, value))));
    }

    TwoSites primary(@Nullable String site) {
        assertThat(set(Sites.PRIMARY_RACK, site).message()).isEmpty();
        return this;
    }

    PartitionKey partition(String name, Integer... replicas) {
        return new PartitionKey(world.topic(name, 1, replicas.length, List.of(List.of(replicas))), 0);
    }

    ErrorCode reassign(PartitionKey key, boolean force, Integer... replicas) {
        return cluster.ok(new ReassignPartitions(List.of(new ReplicaChange(key, List.of(replicas), 0, force))))
                .partitions()
                .get(0)
                .error();
    }

    String sites(List<Integer> brokerIds) {
        return brokerIds.stream().map(id -> cluster.broker(id).rack()).collect(Collectors.joining());
    }

    String layout(PartitionKey key) {
        return sites(cluster.partition(key).replicas());
    }

    List<String> layouts() {
        return world.partitions().stream().map(each -> sites(each.replicas())).toList();
    }

    List<Integer> leaders() {
        return world.partitions().stream().map(PartitionImage::leader).toList();
    }

    /** What the controller does periodically. */
    void returnLeaders() {
        cluster.ok(new ElectLeaders(ElectionKind.PREFERRED, PreferredLeaders.toMove(cluster.image, 0, 1_000)));
    }
}
