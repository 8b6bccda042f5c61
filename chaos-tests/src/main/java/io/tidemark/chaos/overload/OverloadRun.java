// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.MetadataStreams;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.soak.FencingCount;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A cluster with default settings and a shipped memory profile, which judges the loads applied to it. */
final class OverloadRun {
    private final Run run;
    private final ProcessCluster cluster;

    /** The memory profiles of the distribution. */
    enum Profile {
        SMALL,
        SERVER
    }

    OverloadRun(Run run, int nodeCount, Profile profile) throws IOException {
        this.run = run;
        this.cluster = run.start(setup(run, nodeCount, profile), new LoopbackNetwork());
    }

    static ClusterSetup setup(Run run, int nodeCount, Profile profile) {
        Path options = run.home().resolve("conf/jvm-" + profile.name().toLowerCase(Locale.ROOT) + ".options");
        List<String> jvmOptions = new ArrayList<>(List.of("@" + options));
        if (profile == Profile.SERVER) {
            // What the launcher chooses with 8 GiB of memory. The loads must exceed the budgets on any host.
            jvmOptions.addAll(
                    List.of("-Xms1g", "-Xmx1g", "-XX:MaxDirectMemorySize=512m", "-Dio.netty.allocator.maxOrder=11"));
        }
        return run.setup(nodeCount).with(jvmOptions);
    }

    void apply(Load load, Scale scale) {
        long startNanos = System.nanoTime();
        int killsBefore = cluster.killCount();
        FencingCount fencings = new FencingCount();
        try (RemoteMetadataClient metadata = MetadataStreams.follow(cluster);
                Canary canary = new Canary(new Target(cluster, load.name() + "-canary", scale))) {
            metadata.addListener(fencings);
            load.action().accept(new Target(cluster, load.name(), scale));
            long slowestMs = canary.finish().toMillis();
            long tookMs = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
            System.out.println(load.name() + ": " + tookMs + " ms; slowest canary write " + slowestMs + " ms");
        } catch (RuntimeException e) {
            run.violation("WellBehavedClientsFinish", load.name() + ": " + e);
        }
        run.checkNodes();
        long unplanned = fencings.count() - (cluster.killCount() - killsBefore);
        if (unplanned > 0) {
            run.violation("NoBrokerIsFenced", load.name() + ": a running broker was fenced " + unplanned + " times");
        }
    }
}
