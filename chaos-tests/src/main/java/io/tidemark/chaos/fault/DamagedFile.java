// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import io.tidemark.simulator.history.FaultRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Kills a node that leads a partition, corrupts one file of any of the topic's logs on it, and restarts it. */
final class DamagedFile implements Nemesis {
    private static final int MOST_LIVES = 3;

    private final String name;
    private final LogFile which;
    private final List<FileDamage> damages;

    DamagedFile(String name, LogFile which, FileDamage... damages) {
        this.name = name;
        this.which = which;
        this.damages = List.of(damages);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean suits(Battlefield field) {
        return true;
    }

    @Override
    public Injury strike(Battlefield field) throws IOException {
        // Only one copy may be lost at a time.
        field.awaitWhole();
        int nodeId = field.anyLeader();
        List<Path> files = killed(field, nodeId);
        for (int life = 1; files.isEmpty() && life < MOST_LIVES; life++) {
            // No segment has been sealed yet, and the workload fills one meanwhile.
            field.cluster().start(nodeId);
            field.awaitWhole();
            files = killed(field, nodeId);
        }
        Kill.Dead dead = new Kill.Dead(field, List.of(nodeId));
        if (files.isEmpty()) {
            return new Damaged(dead, which.word() + " of node " + nodeId + ", of which there is none", "", List.of());
        }
        Path file = files.get(field.random().nextInt(files.size()));
        FileDamage damage = damages.get(field.random().nextInt(damages.size()));
        List<FaultRecord.Damage> segment =
                LogFile.damageOf(nodeId, file, field.topic()).stream().toList();
        return new Damaged(
                dead, which.word() + " of node " + nodeId + ": " + file, damage.done(file, field.random()), segment);
    }

    private List<Path> killed(Battlefield field, int nodeId) throws IOException {
        field.cluster().kill(List.of(nodeId));
        return which.of(field.cluster().plan(nodeId).dataDirectory().resolve("topics"), field.topic());
    }

    @Override
    public Duration hold() {
        return Duration.ofMillis(500);
    }

    /** A node that stays down until the fault is healed, and then starts on the changed files. */
    private record Damaged(Kill.Dead dead, String targets, String evidence, List<FaultRecord.Damage> damages)
            implements Injury {
        @Override
        public void heal() {
            dead.heal();
        }
    }
}
