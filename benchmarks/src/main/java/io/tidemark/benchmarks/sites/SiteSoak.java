// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DemotionState;
import io.tidemark.v1.PartitionRecord;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts what the controller does to a healthy cluster with distant sites. Brokers are sampled. A fencing between two samples still
 * shows as ISR changes, which are counted exactly, from the partition epochs.
 */
public final class SiteSoak {
    private static final int ROUND_TRIP_MS = 50;
    private static final long SAMPLE_MS = 200;

    private final StretchedCluster cluster;
    private final Map<Integer, BrokerDescription> brokers = new HashMap<>();
    private long fencings;
    private long demotions;

    private SiteSoak(StretchedCluster cluster) {
        this.cluster = cluster;
    }

    /** Prints a Markdown row of the totals each minute, and at the end. */
    public static void run(SystemOptions options, Duration length, PrintStream out)
            throws IOException, InterruptedException {
        try (SiteNetwork network = new SiteNetwork();
                StretchedCluster cluster = new StretchedCluster(network, options)) {
            network.connect(ROUND_TRIP_MS);
            cluster.start();
            try (SteadyWriter writer = new SteadyWriter(cluster.system().withOwnClients())) {
                cluster.awaitPrimaryLeads();
                cluster.moveController(Site.EAST);
                writer.takePauseSeconds();
                new SiteSoak(cluster).watch(writer, length, out);
            }
        }
    }

    private void watch(SteadyWriter writer, Duration length, PrintStream out) throws InterruptedException {
        out.println(
                "| Seconds | Fencings | Demotions | ISR or leader changes | Elections | Writes | Failed | Slowest, s |");
        out.println("|---|---|---|---|---|---|---|---|");
        long firstEpochs = epochs();
        long firstTerm = term();
        long startNanos = System.nanoTime();
        double slowest = 0;
        for (long seconds = 0; seconds < length.toSeconds(); ) {
            seconds = Math.min(seconds + 60, length.toSeconds());
            while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(seconds)) {
                StretchedCluster.await("a description of the brokers", this::sample);
                TimeUnit.MILLISECONDS.sleep(SAMPLE_MS);
            }
            slowest = Math.max(slowest, writer.takePauseSeconds());
            out.printf(
                    Locale.ROOT,
                    "| %d | %d | %d | %d | %d | %d | %d | %.2f |%n",
                    seconds,
                    fencings,
                    demotions,
                    epochs() - firstEpochs,
                    term() - firstTerm,
                    writer.sentCount(),
                    writer.failedCount(),
                    slowest);
        }
    }

    private boolean sample() {
        for (BrokerDescription now : cluster.admin(Site.EAST).describeCluster().getBrokersList()) {
            BrokerDescription before = brokers.getOrDefault(now.getBrokerId(), BrokerDescription.getDefaultInstance());
            fencings += now.getFenced() && !before.getFenced() ? 1 : 0;
            demotions += isDemoted(now) && !isDemoted(before) ? 1 : 0;
            brokers.put(now.getBrokerId(), now);
        }
        return true;
    }

    private static boolean isDemoted(BrokerDescription broker) {
        return broker.getDemotion() != DemotionState.DEMOTION_STATE_UNSPECIFIED;
    }

    private long epochs() {
        return cluster.partitions(Site.EAST).stream()
                .mapToLong(PartitionRecord::getPartitionEpoch)
                .sum();
    }

    private long term() {
        return cluster.admin(Site.EAST).describeQuorum().getTerm();
    }
}
