// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.SimSites;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The promises of a cluster with two sites, in addition to those of every cluster. */
public final class SiteInvariants {
    public static final String SURVIVES = "T1 what was committed in both sites survives the loss of either";
    public static final String NO_LOSSY_ELECTION = "T2 no election loses a record while a site has it";
    public static final String ONE_SITE_LEADS = "T3 one site leads every partition that was in sync in both";
    public static final String REPLICAS_STAY = "T4 every partition keeps half of its replicas in each site";
    public static final String RESTARTS_KEEP_BOTH = "T5 a rolling restart leaves no ISR in one site";

    /** From the last change of the network. It ends before leaders would drop their lagging followers by themselves. */
    public static final long FAILOVER_MS = 9_000;

    private static final long SAMPLE_MICROS = 50_000;

    private final Stage stage;
    private final World world;
    private final SimSites sites;
    /** The high watermark when the ISR last spanned both sites, unless a site has lost data since. */
    private final Map<PartitionKey, Long> inBothEndOffsets = new TreeMap<>();
    /** Partitions whose candidates have all lost their power or their disks. */
    private final Set<PartitionKey> exposed = new TreeSet<>();

    private final Set<PartitionKey> stayingInBoth = new TreeSet<>();
    /** Partitions whose {@code min.insync.racks} was lowered while their ISR was in a lost site, which ends the other site's eligibility. */
    private final Set<PartitionKey> stranded = new TreeSet<>();

    private long checkedIndex;
    private int networkChanges;

    /** Starts checking. */
    public SiteInvariants(Stage stage) {
        this.stage = stage;
        this.world = stage.world();
        this.sites = new SimSites(stage);
        sample();
    }

    private void sample() {
        world.after(SAMPLE_MICROS, null, World.TICK, () -> {
            while (checkedIndex < stage.quorum().image().index()) {
                ClusterImage image = stage.quorum().imageAt(++checkedIndex);
                partitions(image).forEach((key, partition) -> check(image, key, partition));
            }
            partitions().forEach((key, partition) -> {
                if (sitesOf(intact(key, partition.isr().stream())).size() == 2) {
                    inBothEndOffsets.put(key, stage.oracle().truth(key).highWatermark());
                }
            });
            sample();
        });
    }

    private void check(ClusterImage image, PartitionKey key, PartitionImage partition) {
        if (partition.lastUncleanLeaderEpoch() >= 0
                && !exposed.contains(key)
                && hasEarlierBatches(
                        stage.oracle().truth(key).originals().appended().leaderEpochs(),
                        partition.lastUncleanLeaderEpoch())) {
            world.violated(NO_LOSSY_ELECTION, key + " " + partition);
        }
        List<Integer> target = partition.target();
        boolean isPlaced =
                Sites.primary(image) != null && !image.rows(Sites.ADOPTIONS).containsKey(key);
        if (isPlaced
                && target.size() == stage.replicationFactor()
                && 2 * target.stream().filter(id -> SimSites.of(id) == 0).count() != target.size()) {
            world.violated(REPLICAS_STAY, key + " " + partition);
        }
        PartitionImage before = stage.quorum().imageAt(image.index() - 1).partition(key);
        if (before != null && isStranded(before, partition, id -> sites.connects(SimSites.of(id), SimSites.THIRD))) {
            stranded.add(key);
        }
        if (stayingInBoth.contains(key) && sitesOf(partition.isr()).size() < 2) {
            world.violated(RESTARTS_KEEP_BOTH, key + " " + partition);
        }
    }

    /** A partition that is created on dead brokers is elected uncleanly when they return, but has nothing to lose. */
    static boolean hasEarlierBatches(Set<Integer> epochsWithBatches, int uncleanEpoch) {
        return epochsWithBatches.stream().anyMatch(epoch -> epoch < uncleanEpoch);
    }

    static boolean isStranded(PartitionImage before, PartitionImage after, IntPredicate isReachable) {
        return after.minRacks() < before.minRacks()
                && Stream.concat(after.isr().stream(), after.elr().stream()).noneMatch(isReachable::test);
    }

    /** A site is about to lose its unflushed records, or all of them. */
    public void beforeDataLoss(int site) {
        partitions().forEach((key, partition) -> {
            Long endOffset = inBothEndOffsets.remove(key);
            if (endOffset != null && endOffset > 0 && !exposed.contains(key)) {
                world.reached("sites: the other site's copy is checked");
                if (sites.machines(1 - site).stream()
                        .noneMatch(machine -> holds(machine.disk().log(key), key, endOffset))) {
                    world.violated(SURVIVES, key + " below " + endOffset + " in " + partition);
                }
            }
            if (!sitesOf(candidates(key, partition)).contains(1 - site)) {
                world.reached("sites: the only site in sync loses data");
                exposed.add(key);
            }
        });
    }

    private boolean holds(@Nullable PartitionLog log, PartitionKey key, long endOffset) {
        return log != null
                && log.logEndOffset() >= endOffset
                && stage.oracle().truth(key).difference(log, 0, endOffset) == null;
    }

    /** Only graceful restarts happen until the next {@link #onNetworkChange}. */
    public void beforeRollingRestart() {
        partitions().forEach((key, partition) -> {
            if (sitesOf(partition.isr()).size() == 2) {
                stayingInBoth.add(key);
            }
        });
    }

    /** A link or a site has failed or returned. If nothing else does, the failover must be complete in time. */
    public void onNetworkChange() {
        stayingInBoth.clear();
        stranded.clear();
        int change = ++networkChanges;
        SortedMap<PartitionKey, PartitionImage> inBoth = partitions();
        inBoth.entrySet()
                .removeIf(entry ->
                        sitesOf(candidates(entry.getKey(), entry.getValue())).size() < 2);
        world.after(FAILOVER_MS * 1000, null, World.TICK, () -> {
            boolean hasQuorum =
                    sites.connects(0, 1) || sites.connects(0, SimSites.THIRD) || sites.connects(1, SimSites.THIRD);
            if (change == networkChanges && hasQuorum && !inBoth.isEmpty()) {
                checkLeaders(inBoth.keySet());
            }
        });
    }

    private void checkLeaders(Set<PartitionKey> keys) {
        SortedMap<PartitionKey, PartitionImage> partitions = partitions();
        partitions.keySet().retainAll(keys);
        partitions.keySet().removeAll(stranded);
        List<Integer> leaders = partitions.values().stream()
                .map(PartitionImage::leader)
                .distinct()
                .toList();
        int controllerSite = stage.quorum().leaderNode() - SimSites.voter(0);
        boolean allWork = leaders.stream().allMatch(id -> id >= 0 && sites.connects(SimSites.of(id), controllerSite));
        List<Integer> inSync = partitions.values().stream()
                .flatMap(partition -> partition.isr().stream())
                .toList();
        if (!allWork || (!sites.connects(0, 1) && sitesOf(inSync).size() > 1)) {
            world.violated(ONE_SITE_LEADS, "the controller is in site " + controllerSite + ", with " + partitions);
        }
        world.reached("sites: the leaders are checked " + (sites.connects(0, 1) ? "with" : "without") + " the link");
        if (!sites.connects(0, 1)
                && partitions.values().stream().allMatch(each -> each.isr().size() >= each.minIsr())) {
            world.reached("sites: one site has the minimum ISR of every partition");
        }
    }

    private List<Integer> candidates(PartitionKey key, PartitionImage partition) {
        return intact(key, Stream.concat(partition.isr().stream(), partition.elr().stream()));
    }

    private List<Integer> intact(PartitionKey key, Stream<Integer> brokers) {
        return brokers.filter(id -> !stage.machines().get(id).disk().hasUnreportedLoss(key))
                .toList();
    }

    private static Set<Integer> sitesOf(Collection<Integer> brokers) {
        return brokers.stream().map(SimSites::of).collect(Collectors.toSet());
    }

    private SortedMap<PartitionKey, PartitionImage> partitions() {
        return partitions(stage.quorum().image());
    }

    private static SortedMap<PartitionKey, PartitionImage> partitions(ClusterImage image) {
        SortedMap<PartitionKey, PartitionImage> all = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                all.put(
                        new PartitionKey(topic.topicId(), number),
                        topic.partitions().get(number));
            }
        }
        return all;
    }
}
