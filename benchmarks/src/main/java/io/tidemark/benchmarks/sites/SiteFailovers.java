// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import io.tidemark.benchmarks.peer.SystemOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Times the failover after a silent site or a cut, under Tidemark's client. */
public final class SiteFailovers {
    private static final int ROUND_TRIP_MS = 10;
    private static final List<Fault> FAULTS = List.of(
            new Fault("east is silent", Site.EAST, network -> network.silence(Site.EAST), List.of(Site.WEST)),
            new Fault("west is silent", Site.EAST, network -> network.silence(Site.WEST), List.of(Site.EAST)),
            cut(Site.EAST),
            cut(Site.WEST),
            cut(Site.THIRD));

    private SiteFailovers() {}

    private interface Injection {
        void apply(SiteNetwork network) throws IOException;
    }

    private record Fault(String name, Site controller, Injection injection, List<Site> survivors) {}

    private static Fault cut(Site controller) {
        return new Fault(
                "the link is cut", controller, network -> network.cut(Site.EAST, Site.WEST), Site.WITH_BROKERS);
    }

    /**
     * Prints a Markdown row for each fault of each round.
     *
     * @param rest how long the cluster is whole before each fault
     */
    public static void run(SystemOptions options, int rounds, Duration rest, PrintStream out)
            throws IOException, InterruptedException {
        try (SiteNetwork network = new SiteNetwork();
                StretchedCluster cluster = new StretchedCluster(network, options)) {
            network.connect(ROUND_TRIP_MS);
            cluster.start();
            try (SteadyWriter writer = new SteadyWriter(cluster.system().withOwnClients())) {
                out.println(
                        "| Round | Fault | Controller | One site leads, s | Client's pause, s | Failed writes |\n|---|---|---|---|---|---|");
                for (int round = 1; round <= rounds; round++) {
                    for (Fault fault : FAULTS) {
                        cluster.awaitPrimaryLeads();
                        TimeUnit.MILLISECONDS.sleep(rest.toMillis());
                        out.println("| " + round + " | " + measure(fault, network, cluster, writer) + " |");
                    }
                }
            }
        }
    }

    private static String measure(Fault fault, SiteNetwork network, StretchedCluster cluster, SteadyWriter writer)
            throws IOException, InterruptedException {
        cluster.moveController(fault.controller());
        writer.takePauseSeconds();
        long failedBefore = writer.failedCount();
        int controller =
                cluster.admin(Site.EAST).describeQuorum().getController().getNodeId();
        long startNanos = System.nanoTime();
        fault.injection().apply(network);
        try {
            StretchedCluster.await(
                    "one site that leads", () -> fault.survivors().stream().anyMatch(cluster::leadsAlone));
            double leadsSeconds = (System.nanoTime() - startNanos) / 1e9;
            return String.format(
                    Locale.ROOT,
                    "%s | %s | %.1f | %.1f | %d",
                    fault.name(),
                    network.machines().get(controller - 1).rack(),
                    leadsSeconds,
                    writer.takePauseSeconds(),
                    writer.failedCount() - failedBefore);
        } finally {
            network.heal();
        }
    }
}
