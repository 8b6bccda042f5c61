// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.faults;

import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Plans live changes of topic configs, for {@link Fault.Kind#CONFIG}, and the {@link Maintenance} between them. */
final class ConfigChanges {
    /** The topic number that stands for the cluster-wide defaults. */
    static final int CLUSTER = -1;

    /** Saved plans refer to positions in this list, so add to its end only. An empty value removes the config. */
    private static final List<String> SETTINGS = List.of(
            "cleanup.policy=compact",
            "min.cleanable.dirty.ratio=0.01",
            "segment.ms=300",
            "delete.retention.ms=0",
            "cleanup.policy=compact,delete",
            "cleanup.policy=delete",
            "min.cleanable.dirty.ratio=0.5",
            "segment.ms=2000",
            "delete.retention.ms=2000",
            "segment.bytes=65536",
            "segment.bytes=",
            "retention.ms=5000",
            "retention.ms=-1",
            "retention.bytes=3000",
            "retention.bytes=-1",
            "max.message.bytes=1024",
            "max.message.bytes=4096",
            "min.insync.replicas=2",
            "min.insync.replicas=",
            "durability=flushed",
            "durability=replicated",
            "unclean.leader.election.enable=true",
            "unclean.leader.election.enable=false",
            "unclean.recovery.strategy=balanced",
            "unclean.recovery.strategy=proactive",
            "unclean.recovery.strategy=manual",
            "delete.grace.ms=2000",
            "delete.grace.ms=0",
            "min.compaction.lag.ms=1000",
            "max.compaction.lag.ms=500",
            // The oracle identifies a write by its timestamp and CRC, which LogAppendTime replaces.
            "message.timestamp.type=CreateTime",
            "min.insync.racks=2",
            "min.insync.racks=");

    /** The first so many settings make compaction and tombstone expiry happen within seconds. */
    private static final int EAGER_COMPACTION = 4;

    private static final long FIRST_MS = 1_200;

    private ConfigChanges() {}

    /** The changes of one run. Four runs in ten have any, and most of those compact from the start. */
    static List<Fault> plan(long seed, SimulationConfig config) {
        Prng prng = new Prng(seed).fork("config changes");
        List<Fault> changes = new ArrayList<>();
        if (!prng.chance(0.4)) {
            return changes;
        }
        for (int setting = 0; setting < EAGER_COMPACTION; setting++) {
            if (prng.chance(0.85)) {
                changes.add(new Fault(FIRST_MS, Fault.Kind.CONFIG, CLUSTER, setting, 0));
            }
        }
        for (long left = prng.between(1, 16); left > 0; left--) {
            int topic = prng.chance(0.2) ? CLUSTER : prng.below(config.topics());
            changes.add(new Fault(
                    prng.between(FIRST_MS, config.faultsMs()),
                    Fault.Kind.CONFIG,
                    topic,
                    prng.below(SETTINGS.size()),
                    0));
        }
        for (int left = prng.below(4); left > 0; left--) {
            changes.add(new Fault(
                    prng.between(FIRST_MS, config.faultsMs()),
                    Fault.Kind.MAINTENANCE,
                    prng.below(config.topics()),
                    prng.below(Maintenance.Task.REPAIR.position()),
                    prng.between(50, 2_000)));
        }
        return changes;
    }

    /** One run in five requires two racks from the start, and has racks lose their power. */
    static List<Fault> planRacks(long seed, SimulationConfig config) {
        Prng prng = new Prng(seed).fork("racks");
        List<Fault> faults = new ArrayList<>();
        if (prng.chance(0.2)) {
            faults.add(new Fault(FIRST_MS, Fault.Kind.CONFIG, CLUSTER, SETTINGS.indexOf("min.insync.racks=2"), 0));
            for (long left = prng.between(1, 2); left > 0; left--) {
                faults.add(new Fault(
                        prng.between(2_000, config.faultsMs()),
                        Fault.Kind.POWER_RACK,
                        prng.below(config.brokers()),
                        0,
                        prng.between(50, 3_000)));
            }
        }
        return faults;
    }

    /** The change at a position of the list, for a topic or, with null, for the cluster. */
    static ConfigChange change(@Nullable UUID topicId, int position) {
        String[] setting = SETTINGS.get(position).split("=", -1);
        return new ConfigChange(topicId, setting[0], setting[1].isEmpty() ? null : setting[1]);
    }
}
