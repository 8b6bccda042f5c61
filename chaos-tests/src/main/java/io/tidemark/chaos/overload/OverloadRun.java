// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.MetadataStreams;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Shell;
import io.tidemark.chaos.process.Storage;
import io.tidemark.chaos.soak.FencingCount;
import io.tidemark.metadata.remote.RemoteMetadataClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A cluster with default settings and a shipped memory profile, which judges the loads applied to it. */
final class OverloadRun implements AutoCloseable {
    private final ProcessCluster cluster;

    /** The memory profiles of the distribution. */
    enum Profile {
        SMALL,
        SERVER
    }

    /**
     * The result of one load.
     *
     * @param failures empty if the load passed
     * @param slowestWrite slowest write of the canary; null if the load did not complete
     */
    record Result(
            List<String> failures,
            Duration elapsed,
            @Nullable Duration slowestWrite) {}

    OverloadRun(Path home, Path directory, int nodeCount, Profile profile) throws IOException {
        cluster = ProcessCluster.start(setup(home, directory, nodeCount, profile), new LoopbackNetwork());
    }

    static ClusterSetup setup(Path home, Path directory, int nodeCount, Profile profile) {
        Path options =
                home.toAbsolutePath().resolve("conf/jvm-" + profile.name().toLowerCase(Locale.ROOT) + ".options");
        List<String> jvmOptions = new ArrayList<>(List.of("@" + options));
        if (profile == Profile.SERVER) {
            // What the launcher chooses with 8 GiB of memory. The loads must exceed the budgets on any host.
            jvmOptions.addAll(
                    List.of("-Xms1g", "-Xmx1g", "-XX:MaxDirectMemorySize=512m", "-Dio.netty.allocator.maxOrder=11"));
        }
        return new ClusterSetup(home, directory, nodeCount, Storage.PLAIN, jvmOptions, false, Map.of());
    }

    Result apply(Load load, Scale scale) {
        long startNanos = System.nanoTime();
        int killsBefore = cluster.killCount();
        List<String> failures = new ArrayList<>();
        FencingCount fencings = new FencingCount();
        Duration slowestWrite = null;
        try (RemoteMetadataClient metadata = MetadataStreams.follow(cluster);
                Canary canary = new Canary(new Target(cluster, load.name() + "-canary", scale))) {
            metadata.addListener(fencings);
            load.action().accept(new Target(cluster, load.name(), scale));
            slowestWrite = canary.finish();
        } catch (RuntimeException e) {
            failures.add(e.toString());
        }
        cluster.endedByThemselves().forEach(node -> failures.add("node " + node + " exited"));
        long unplanned = fencings.count() - (cluster.killCount() - killsBefore);
        if (unplanned > 0) {
            failures.add("a running broker was fenced " + unplanned + " times");
        }
        return new Result(failures, Duration.ofNanos(System.nanoTime() - startNanos), slowestWrite);
    }

    /** Kills the nodes and deletes their data. Their log files stay. */
    @Override
    public void close() throws IOException {
        cluster.close();
        for (NodePlan node : cluster.nodes()) {
            Shell.run("rm", "-rf", node.dataDirectory().toString());
        }
    }
}
