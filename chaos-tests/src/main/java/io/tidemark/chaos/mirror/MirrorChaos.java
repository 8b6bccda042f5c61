// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import static io.tidemark.chaos.mirror.Sites.PARTITIONS;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.ProxyNetwork;
import io.tidemark.chaos.process.Storage;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.v1.MirrorSpec;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Injects faults into a source, a target and their link at once, loses the source, and then switches back and forth.
 * Exits with 1 unless the target was always a prefix of the source's committed log, no group was ahead of its data, every
 * recovery point held, no transaction was torn, copying resumed after each fault, and no switch lost a record.
 */
@Command(name = "mirror", description = "Inject faults into two mirrored clusters, and switch between them.")
public final class MirrorChaos implements Workload {
    @Option(names = "--rounds", description = "rounds of faults; every 5 cover each kind (${DEFAULT-VALUE})")
    private int rounds = 10;

    @Option(
            names = "--switches",
            description = "switches under faults at the end; every third is a failover and failback (${DEFAULT-VALUE})")
    private int switches = 4;

    @Option(names = "--nodes", description = "nodes per cluster, 1 or 3 (${DEFAULT-VALUE})")
    private int nodes = 3;

    @Option(names = "--seconds", description = "duration of each round's faults (${DEFAULT-VALUE})")
    private int seconds = 6;

    @Option(names = "--rate", description = "records per second, in steps of 50 (${DEFAULT-VALUE})")
    private int rate = 500;

    private final PrintStream out = System.out;

    /** Those of the current run, by partition. */
    private List<MirrorHistory> histories = List.of();

    @Override
    public void validate() {
        if ((nodes != 1 && nodes != 3) || rounds < 0 || switches < 0 || seconds < 1 || rate < 1) {
            throw new IllegalArgumentException(
                    "--nodes must be 1 or 3, --rounds and --switches at least 0, and --seconds and --rate at least 1.");
        }
    }

    @Override
    public void run(Runner runner) throws IOException, InterruptedException {
        runner.run("mirror", Map.of(), this::perform);
    }

    private void perform(Run run) throws IOException {
        histories = Stream.generate(MirrorHistory::new).limit(PARTITIONS.size()).toList();
        ProcessCluster source = start(run, "source");
        ProcessCluster target = start(run, "target");
        try (Admin admin = Admin.create(target.config().with("default.api.timeout.ms", "15000"))) {
            try {
                exercise(new Sites(source, target, admin.mirrors()), new Random(run.seed()));
            } catch (IllegalStateException | TidemarkException | CompletionException e) {
                run.violation("MirrorRecoversAndSwitches", e.getMessage() + "\n" + describe(admin.mirrors()));
            }
        } finally {
            PARTITIONS.forEach(partition -> histories
                    .get(partition.partition())
                    .violations()
                    .forEach(violation -> run.violation("MirrorIsAPrefix", partition + ": " + violation)));
        }
    }

    private ProcessCluster start(Run run, String name) throws IOException {
        Path site = run.directory().resolve(name);
        Map<String, String> config =
                new TreeMap<>(ClusterSetup.threeNodes(run.home(), site).config());
        config.put("offsets.topic.replication.factor", String.valueOf(nodes));
        config.put("transaction.state.log.replication.factor", String.valueOf(nodes));
        config.put("transaction.state.log.num.partitions", "3");
        return run.start(
                new ClusterSetup(run.home(), site, nodes, Storage.PLAIN, List.of(), false, config), new ProxyNetwork());
    }

    private void exercise(Sites sites, Random random) throws IOException {
        sites.source.createTopic(Sites.TOPIC, PARTITIONS.size(), Map.of());
        sites.source.createOffsetsTopic(Sites.TOPIC, Map.of());
        String addresses = sites.source.nodes().stream().map(NodePlan::address).collect(Collectors.joining(","));
        MirrorSpec spec = MirrorSpec.newBuilder()
                .setName(Sites.LINK)
                .setSource(addresses)
                .setReplicationFactor(nodes)
                .setSyncIntervalMs(200)
                .build();
        Sites.await("the link is created", () -> sites.mirrors.create(spec).hasLink());
        sites.heal();
        sites.target.createOffsetsTopic(Sites.TOPIC, Map.of());
        Transfers transfers = new Transfers(sites);
        try (transfers;
                MirrorClients clients = new MirrorClients(sites, histories, rate)) {
            awaitCatchUp(sites);
            injectRounds(sites, random);
            Sites.await("every kind of check has run", () -> Stream.of(
                            clients.groupChecks, clients.watermarkChecks, clients.recoveryPointChecks)
                    .allMatch(count -> count.get() > 0));
            int seen = transfers.seenCount();
            Sites.await("the mirror shows further transactions", () -> transfers.seenCount() > seen);
            // The link fails first, so that the failback has unmirrored records to keep. It loses one node
            // before the rest, so that the other partitions copy parts of transactions.
            LinkFault.BLOCK_ONE_NODE.inject(sites, anyLeader(sites.source, random));
            long beforeBlock = acknowledged();
            Sites.await("the source accepts writes", () -> acknowledged() > beforeBlock + rate);
            LinkFault.BLOCK_RESPONSES.inject(sites, 0);
            long acknowledged = acknowledged();
            Sites.await("the source accepts writes without the link", () -> acknowledged() > acknowledged + 2L * rate);
            if (!LinkFault.hasBlockedTraffic(sites)) {
                throw new IllegalStateException("blocking the link had no effect");
            }
            sites.source.kill(sites.source.nodeIds());
            out.printf(
                    Locale.ROOT,
                    "source killed after %,d acknowledged records; checked %s group offsets, %s high watermarks, %s recovery points%n",
                    acknowledged(),
                    clients.groupChecks,
                    clients.watermarkChecks,
                    clients.recoveryPointChecks);
        }
        new SiteLoss(sites, histories, transfers, out).run(1 + random.nextInt(nodes));
        new Switches(sites, random, out).run(switches);
    }

    private void injectRounds(Sites sites, Random random) throws IOException {
        List<SiteFault> onSource = schedule(SiteFault.values(), random);
        List<SiteFault> onTarget = schedule(SiteFault.values(), random);
        List<LinkFault> onLink = schedule(LinkFault.values(), random);
        for (int round = 0; round < rounds; round++) {
            int sourceNode = anyLeader(sites.source, random);
            int targetNode = anyLeader(sites.target, random);
            int linkNode = anyLeader(sites.source, random);
            out.printf(
                    Locale.ROOT,
                    "round %d: source %s (node %d), target %s (node %d), link %s%n",
                    round + 1,
                    onSource.get(round),
                    sourceNode,
                    onTarget.get(round),
                    targetNode,
                    onLink.get(round));
            // In a fixed order, the first fault would stop the traffic that the others should interrupt.
            List<Integer> order = Arrays.asList(0, 1, 2);
            Collections.shuffle(order, random);
            for (int place : order) {
                switch (place) {
                    case 0 -> onSource.get(round).inject(sites.source, sourceNode);
                    case 1 -> onTarget.get(round).inject(sites.target, targetNode);
                    default -> onLink.get(round).inject(sites, linkNode);
                }
                long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds) / order.size();
                ProcessCluster.await(
                        "the fault's duration", Duration.ofSeconds(seconds), () -> System.nanoTime() - untilNanos >= 0);
            }
            sites.heal();
            awaitCatchUp(sites);
        }
    }

    /** Waits until the target's reader and group have passed the source's current end. */
    private void awaitCatchUp(Sites sites) {
        try (GroupConsumer source = GroupConsumer.create(MirrorClients.config(sites.source));
                GroupConsumer target = GroupConsumer.create(MirrorClients.config(sites.target))) {
            Map<TopicPartition, Long> ends = new TreeMap<>();
            Sites.await("the source reports its end offsets", () -> {
                ends.putAll(source.endOffsets(PARTITIONS));
                return true;
            });
            ends.forEach((partition, end) -> {
                Sites.await(
                        "the target serves offset " + end + " of " + partition,
                        () -> histories.get(partition.partition()).servedCount() > end);
                Sites.await(
                        "the target's group passes offset " + end + " of " + partition,
                        () -> target.committed(List.of(partition)).values().stream()
                                .anyMatch(offset -> offset.offset() > end));
            });
        }
    }

    private long acknowledged() {
        return histories.stream()
                .mapToLong(history -> history.acknowledgedFrom(0))
                .sum();
    }

    private <F> List<F> schedule(F[] kinds, Random random) {
        List<F> schedule = new ArrayList<>();
        while (schedule.size() < rounds) {
            Collections.shuffle(Arrays.asList(kinds), random);
            schedule.addAll(List.of(kinds));
        }
        return schedule;
    }

    private static int anyLeader(ProcessCluster cluster, Random random) {
        return Math.max(
                1,
                cluster.describe(Sites.TOPIC)
                        .getPartitions(random.nextInt(PARTITIONS.size()))
                        .getLeader());
    }

    private static String describe(MirrorAdmin mirrors) {
        try {
            return mirrors.describe(Sites.LINK).toString();
        } catch (TidemarkException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
