// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import io.tidemark.chaos.process.Shell;
import io.tidemark.chaos.process.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Kills every node and rolls the volume of the hottest partition's leader back under the same boot id. That node restarts
 * first, with just enough others for a quorum.
 */
final class VolumeRollback implements Nemesis {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final boolean remounts;

    /**
     * @param remounts true to remount the disk image without its unwritten pages; false to put back a snapshot of the
     *     partition logs, which the node cannot detect
     */
    VolumeRollback(boolean remounts) {
        this.remounts = remounts;
    }

    @Override
    public String name() {
        return remounts ? "rollback-remount" : "rollback-snapshot";
    }

    @Override
    public boolean suits(Battlefield field) {
        return field.cluster().setup().storage() == (remounts ? Storage.IMAGE : Storage.PLAIN);
    }

    @Override
    public boolean losesRecordsUndetected() {
        return !remounts;
    }

    @Override
    public Injury strike(Battlefield field) throws IOException {
        field.awaitWhole();
        int victim = field.hotLeader();
        return new RolledBack(field, victim, remounts ? remount(field, victim) : restoreSnapshot(field, victim));
    }

    private static String remount(Battlefield field, int victim) throws IOException {
        field.cluster().kill(field.cluster().nodeIds());
        // A power cut, but the node keeps the boot id that the harness shows it.
        Path bootId = field.cluster().plan(victim).directory().resolve("boot-id");
        String before = Files.readString(bootId);
        String changed = field.cluster().cutPower(victim);
        Files.writeString(bootId, before);
        return changed;
    }

    private static String restoreSnapshot(Battlefield field, int victim) throws IOException {
        Path data = field.cluster().plan(victim).dataDirectory();
        Path logs = data.resolve("topics");
        Path snapshot = data.resolveSibling("topics-snapshot");
        field.cluster().freeze(victim);
        try {
            Shell.run("cp", "-a", "--sparse=always", logs.toString(), snapshot.toString());
        } finally {
            field.cluster().thaw(List.of(victim));
        }
        field.awaitWhole();
        // The first advance may be a sample from before the snapshot.
        boolean advanced = awaitCommit(field);
        advanced &= awaitCommit(field);
        long committed = highWatermark(field);
        field.cluster().kill(field.cluster().nodeIds());
        Shell.run("rm", "-r", logs.toString());
        Files.move(snapshot, logs);
        Files.deleteIfExists(data.resolve("high-watermarks"));
        return advanced ? "logs restored to before high watermark " + committed : "";
    }

    private static boolean awaitCommit(Battlefield field) {
        long before = highWatermark(field);
        return field.waitFor(PATIENCE, () -> highWatermark(field) > before);
    }

    private static long highWatermark(Battlefield field) {
        return field.leaderOf(0).map(sample -> sample.offsets().highWatermark()).orElse(-1L);
    }

    @Override
    public Duration hold() {
        return Duration.ofMillis(500);
    }

    private record RolledBack(Battlefield field, int victim, String evidence) implements Injury {
        @Override
        public String targets() {
            return "all nodes, and the volume of node " + victim;
        }

        @Override
        public int lostDisks() {
            return 1;
        }

        @Override
        public void heal() {
            field.cluster().start(victim);
            field.cluster().start(field.others(victim).get(0));
            field.waitFor(PATIENCE, () -> field.cluster().isReady(victim));
            field.cluster().startMissing();
        }
    }
}
