// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.fault.Nemeses;
import io.tidemark.chaos.fault.Nemesis;
import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.Storage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A row of the fault matrix: a group of faults and the cluster setup that they need.
 *
 * @param name name in summaries
 * @param nemeses name prefixes of the faults
 * @param isNamespaced whether nodes live in network namespaces
 * @param storage the storage that backs the data directories
 * @param extraBrokers number of nodes in addition to the three voters
 * @param topicConfig config overrides of the topic
 */
record Mix(
        String name,
        List<String> nemeses,
        boolean isNamespaced,
        Storage storage,
        int extraBrokers,
        Map<String, String> topicConfig) {
    private static final String KILL = "kill-leader";

    /** On plain directories, without network namespaces. */
    static Mix of(String name, String... nemeses) {
        return new Mix(name, List.of(nemeses), false, Storage.PLAIN, 0, Map.of());
    }

    Mix on(Storage other) {
        return new Mix(name, nemeses, isNamespaced, other, extraBrokers, topicConfig);
    }

    Mix inNamespaces() {
        return new Mix(name, nemeses, true, storage, extraBrokers, topicConfig);
    }

    Mix withExtraBroker() {
        return new Mix(name, nemeses, isNamespaced, storage, 1, topicConfig);
    }

    Mix unflushed() {
        Map<String, String> config = Map.of("durability", "replicated");
        return new Mix(name, nemeses, isNamespaced, storage, extraBrokers, config);
    }

    /** Gives the logs sealed segments, whose files some faults damage. */
    Mix withShortSegments() {
        return new Mix(name, nemeses, isNamespaced, storage, extraBrokers, Map.of("segment.ms", "2000"));
    }

    /** The rows of the matrix. Those that need root come last. */
    static List<Mix> matrix() {
        return List.of(
                Mix.of(
                        "kill",
                        "kill-leader",
                        "kill-controller",
                        "kill-coordinator",
                        "kill-any",
                        "kill-follower",
                        "kill-majority",
                        "kill-all"),
                Mix.of("freeze", "freeze"),
                Mix.of("partition", "partition", "slow-links"),
                Mix.of(
                        "overlap",
                        "two-at-once",
                        "kill-successor",
                        "kill-in",
                        "kill-last",
                        "kill-elr",
                        "kill-beside",
                        "kill-at",
                        "freeze",
                        "partition"),
                Mix.of("restart", "rolling", "kill-any", "kill-controller"),
                Mix.of("damage", "bit-flip", "truncated", "damaged", KILL).withShortSegments(),
                Mix.of("clock", "clock", KILL),
                Mix.of("slow-disk", "slow-disk", KILL),
                Mix.of("disk-error", "disk-error", KILL),
                Mix.of("gray", "hung-disk", "half-open", KILL),
                Mix.of("moves", "moved-replicas", KILL).withExtraBroker(),
                Mix.of("voters", "voter-away", KILL),
                Mix.of("rollback", "rollback-snapshot", KILL),
                Mix.of("namespaces", "partition", KILL).inNamespaces(),
                Mix.of("disk-full", "full-disk", KILL).on(Storage.MEMORY).withExtraBroker(),
                Mix.of("power", "power-cut", "rollback-remount", KILL, "partition-isolated-leader")
                        .on(Storage.IMAGE)
                        .unflushed(),
                Mix.of("outage", "outage", "kill-all", KILL).on(Storage.IMAGE));
    }

    /** The cluster that its faults need. */
    ClusterSetup setup(Path home, Path directory) {
        boolean hasSeams = faults().stream().anyMatch(Nemesis::usesSeams);
        return ClusterSetup.threeNodes(home, directory).on(storage).having(extraBrokers, hasSeams);
    }

    boolean needsRoot() {
        return isNamespaced || storage != Storage.PLAIN;
    }

    List<Nemesis> faults() {
        return Nemeses.named(nemeses);
    }
}
