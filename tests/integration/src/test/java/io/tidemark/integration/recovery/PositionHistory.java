// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.integration.recovery.ReplicatedSite.TOPIC;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.integration.Polling;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Takes a topic with an offset gap through switches and restores, and checks {@link BareOffsets} before and after the next write. */
final class PositionHistory {
    /** A history has each of these once, in the order of its seed. */
    private enum Event {
        FAILOVER_AND_FULL_FAILBACK,
        FAILOVER_AND_INCREMENTAL_FAILBACK,
        /** The only replica with the placeholder stops, and an unclean election follows. */
        FAILOVER_AND_NEW_LEADER,
        SWITCHOVER,
        /** The later restore uses this backup, whichever cluster then takes the writes. */
        BACKUP,
        RESTORE
    }

    private static final String LINK = "dr";

    private final BareOffsets readers = new BareOffsets();
    private final Random random;
    private ReplicatedSite primary;
    private ReplicatedSite standby;
    private MemoryStore repository = new MemoryStore();
    private List<Integer> backedUp = List.of();
    private long endOffset;

    PositionHistory(long seed, ReplicatedSite primary, ReplicatedSite standby) {
        this.random = new Random(seed);
        this.primary = primary;
        this.standby = standby;
    }

    void play() {
        // The largest gap needs several placeholders.
        long gap = List.of(100L, 1_000_000_000L, 5_000_000_000L).get(random.nextInt(3));
        primary.admin.createTopic(
                TOPIC, 1, 2, Map.of("fork.offset.gap", String.valueOf(gap), "unclean.leader.election.enable", "true"));
        mirrors()
                .create(MirrorSpec.newBuilder()
                        .setName(LINK)
                        .setSource(primary.cluster.bootstrapServers())
                        .addTopics(TOPIC)
                        .setSyncIntervalMs(50)
                        .build());
        write();
        backUp();
        List<Event> events = new ArrayList<>(List.of(Event.values()));
        Collections.shuffle(events, random);
        for (Event event : events) {
            System.out.println(event + " with a gap of " + gap + " after " + readers.survivors());
            awaitCopy(copy -> copy.getState() == MIRROR_PARTITION_STATE_COPYING && copy.getEndOffset() == endOffset);
            await(() -> primary.partition().getIsrCount() + standby.partition().getIsrCount() == 4);
            switch (event) {
                case SWITCHOVER -> switchOver();
                case BACKUP -> backUp();
                case RESTORE -> restore();
                default -> failOver(event);
            }
        }
    }

    private void switchOver() {
        mirrors().switchover(LINK);
        swap();
        checkAroundWrite();
    }

    private void failOver(Event event) {
        MirrorAdmin link = mirrors();
        link.pause(LINK);
        awaitCopy(copy -> copy.getState() == MIRROR_PARTITION_STATE_PAUSED);
        List<Integer> copied = readers.survivors();
        write();
        readers.keepOnly(copied);
        swap();
        if (event == Event.FAILOVER_AND_NEW_LEADER) {
            failOverAndLoseTheLeader(link);
        } else {
            link.failover(LINK);
            checkAroundWrite();
        }
        await(() -> link.describe(LINK).getLink().getSourceFenced());
        LinkSteps.retrying(() -> link.submit(SwitchMirrorRequest.newBuilder()
                .setName(LINK)
                .setKind(MIRROR_SWITCH_FAILBACK)
                .setOptions(MirrorSwitchOptions.newBuilder().setIncremental(event != Event.FAILOVER_AND_FULL_FAILBACK))
                .setExecute(true)
                .build()));
        link.awaitSwitch(LINK, MIRROR_SWITCH_FAILBACK, Duration.ofMinutes(2));
    }

    private void failOverAndLoseTheLeader(MirrorAdmin link) {
        int leader = primary.partition().getLeader();
        int follower = leader == 1 ? 2 : 1;
        primary.cluster.stop(follower);
        link.failover(LINK);
        primary.cluster.stop(leader);
        primary.cluster.start(follower);
        await(() -> primary.partition().getLeader() == follower);
        checkAroundWrite();
        primary.cluster.start(leader);
        primary.cluster.awaitReady();
    }

    private void backUp() {
        repository = new MemoryStore();
        backedUp = readers.survivors();
        try (Backup backup = Backup.create(primary.config, repository, BackupOptions.defaults())) {
            backup.runOnce();
        }
        write();
    }

    private void restore() {
        RestoreOptions options = RestoreOptions.defaults()
                .withTopics(Pattern.compile(TOPIC))
                .with(RestoreOptions.Flag.REPLACE)
                .with(RestoreOptions.Flag.RELEASE_HOLD);
        try (RestoreTarget target = RestoreTarget.connect(primary.config)) {
            Restore.prepare(Repository.open(repository, null), target, options).run();
        }
        readers.keepOnly(backedUp);
        checkAroundWrite();
        awaitLink(link -> link.getReport().getProblemsList().stream()
                .anyMatch(problem -> problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_RECREATED));
        mirrors().resync(LINK);
    }

    private void checkAroundWrite() {
        primary.check(readers);
        write();
        primary.check(readers);
    }

    private void write() {
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            long offset = primary.write(readers.nextNumber());
            readers.acknowledged(offset);
            endOffset = offset + 1;
        }
    }

    private void swap() {
        ReplicatedSite old = primary;
        primary = standby;
        standby = old;
    }

    private MirrorAdmin mirrors() {
        return standby.admin.mirrors();
    }

    private void awaitCopy(Predicate<MirrorPartitionStatus> condition) {
        awaitLink(link -> link.getPartitionsList().stream()
                .filter(copy -> copy.getTopic().equals(TOPIC))
                .anyMatch(condition));
    }

    private void awaitLink(Predicate<MirrorDescription> condition) {
        Polling.await()
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .until(() -> mirrors().describe(LINK), condition);
    }

    private static void await(Callable<Boolean> condition) {
        Polling.await().pollInterval(Duration.ofMillis(50)).ignoreExceptions().until(condition);
    }
}
