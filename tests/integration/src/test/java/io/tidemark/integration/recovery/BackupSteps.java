// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Backs up and prunes either side, and sometimes kills the command. Each step returns its outcome. */
final class BackupSteps implements AutoCloseable {
    private static final int CRASH_RANGE = 90;
    private static final Duration BRIEF = Duration.ofSeconds(5);
    private static final Duration PATIENT = Duration.ofSeconds(60);

    private record Following(Backup backup, CompletableFuture<BackupProgress> result) {}

    private final World world;
    private final RestoreSteps restores;
    private final Map<Side, Archive> archives = new EnumMap<>(Side.class);
    private final Map<Side, Following> following = new EnumMap<>(Side.class);

    BackupSteps(World world) {
        this.world = world;
        this.restores = new RestoreSteps(world);
    }

    String run(Step step) {
        SplittableRandom random = new SplittableRandom(step.seed());
        List<Side> sides =
                world.up().stream().filter(side -> !world.isKafka(side)).toList();
        // Most steps use the same side, so that its repository gets a long history.
        Side side = (world.seed / 2 % 2 == 0) == (random.nextInt(4) > 0) && !world.isKafka(Side.EAST)
                ? Side.EAST
                : Side.WEST;
        boolean needsCluster = Set.of(Step.Kind.BACKUP, Step.Kind.BACKUP_PART, Step.Kind.FOLLOW)
                .contains(step.kind());
        if (sides.isEmpty() || (needsCluster && !world.isUp(side))) {
            return DataSteps.SKIPPED;
        }
        Archive archive = archive(side);
        if (step.kind() == Step.Kind.RESTORE) {
            return restores.restore(archive, sides.get(random.nextInt(2) % sides.size()), random);
        }
        if (step.kind() == Step.Kind.RESTORE_PART) {
            return following.containsKey(side) ? DataSteps.SKIPPED : restores.checkParts(archive, random);
        }
        Fuse fuse = random.nextInt(4) == 0 ? new Fuse(random.nextInt(CRASH_RANGE)) : Fuse.never();
        String outcome =
                switch (step.kind()) {
                    case BACKUP -> backUp(archive, fuse, false);
                    case BACKUP_PART -> backUpPart(archive, random);
                    case FOLLOW -> follow(archive);
                    case PRUNE -> prune(archive, fuse, random);
                    default -> throw new IllegalArgumentException(step.toString());
                };
        check(archive, random);
        return outcome;
    }

    /** At the end of a history, a backup of the side that takes the writes must succeed. */
    void finish(Side side) {
        List.copyOf(following.keySet()).forEach(each -> stopFollowing(archive(each)));
        NotYet.await(() ->
                NotYet.unless(backUp(archive(side), Fuse.never(), true).equals("done"), "the last backup stalls"));
        archives.values().forEach(archive -> check(archive, new SplittableRandom(world.seed)));
    }

    private void check(Archive archive, SplittableRandom random) {
        // The model must have seen whatever the backup has.
        new Checks(world).run();
        if (!following.containsKey(archive.side)) {
            restores.check(archive, random);
        }
    }

    private Archive archive(Side side) {
        return archives.computeIfAbsent(side, absent -> new Archive(side, world.prefix + side));
    }

    private Backup create(Archive archive, Fuse fuse, BackupOptions options) {
        return Backup.create(
                world.cluster(archive.side).config(),
                archive.store(fuse),
                options.withTakeOver(true).withInterval(Duration.ofMillis(500)));
    }

    private BackupOptions everything() {
        return BackupOptions.defaults().withTopics(Pattern.compile(world.prefix + ".*"));
    }

    private String backUp(Archive archive, Fuse fuse, boolean patient) {
        stopFollowing(archive);
        if (mayMatchNothing(world.model(archive.side).topics.values())) {
            return patient ? "done" : DataSteps.SKIPPED;
        }
        String outcome = backUp(archive, fuse, everything());
        if (outcome.equals("done")) {
            archive.onComplete(archive.promises.last());
        }
        return outcome;
    }

    /** A filter that matches nothing is refused. Beside one that selects the topic {@code a}, it is an omission. */
    private String backUpPart(Archive archive, SplittableRandom random) {
        stopFollowing(archive);
        Pattern nothing = Pattern.compile(world.prefix + LinkSteps.NOTHING);
        Pattern part = Pattern.compile(world.prefix + "a.*");
        if (random.nextInt(4) == 0
                || mayMatchNothing(world.model(archive.side).topics.values().stream()
                        .filter(topic -> part.matcher(topic.name()).matches())
                        .toList())) {
            assertThatThrownBy(() -> backUp(
                            archive, Fuse.never(), BackupOptions.defaults().withTopics(nothing)))
                    .isInstanceOfSatisfying(
                            BackupException.class, e -> assertThat(e.subjects()).containsExactly(nothing.pattern()));
            return "refused";
        }
        List<String> omissions = new ArrayList<>();
        List<PlanWarning> findings = new ArrayList<>();
        archive.onPartial();
        String outcome = backUp(
                archive,
                Fuse.never(),
                BackupOptions.defaults().withAnyTopicOf(List.of(part, nothing)).withListener(new BackupListener() {
                    @Override
                    public void onFinding(PlanWarning finding) {
                        findings.add(finding);
                        BackupListener.super.onFinding(finding);
                    }

                    @Override
                    public void onOmission(String message) {
                        omissions.add(message);
                    }
                }));
        assertThat(omissions).hasSize(1);
        assertThat(Warnings.errors(findings))
                .filteredOn(WarningCode.FILTER_MATCHES_NOTHING::isCodeOf)
                .flatMap(PlanWarning::getSubjectsList)
                .containsExactly(nothing.pattern());
        return outcome;
    }

    private boolean mayMatchNothing(Collection<Topic> topics) {
        return topics.isEmpty()
                || (world.isSwitching()
                        && topics.stream().noneMatch(topic -> topic.listing().isWritable()));
    }

    private String backUp(Archive archive, Fuse fuse, BackupOptions given) {
        // The operator gives up the topics that a rollback has lost. Any other refusal is a fault.
        BackupOptions options = given.withRollback(world.rolledBack.contains(archive.side));
        boolean mayStall = world.links.stream()
                .anyMatch(link -> link.pending != null || (link.target == archive.side && link.isSteady()));
        return backUp(archive, fuse, options, mayStall ? BRIEF : PATIENT);
    }

    /** A busy machine can miss the brief timeout, so only the patient one shows a stall that nothing explains. */
    private String backUp(Archive archive, Fuse fuse, BackupOptions options, Duration timeout) {
        long startMs = System.currentTimeMillis();
        try (Backup backup = create(archive, fuse, options.withTimeout(timeout))) {
            if (!fuse.survives(backup::runOnce)) {
                promise(archive, backup.status());
                return "killed";
            }
            assertThat(backup.status().lastRestorableMs())
                    .as("the point that a complete backup reports")
                    .isGreaterThanOrEqualTo(startMs);
            promise(archive, backup.status());
            return "done";
        } catch (BackupException e) {
            boolean isExplained = explainsStall(world, archive.side, e.subjects());
            if (e.kind() != BackupException.Kind.UNAVAILABLE || (!isExplained && timeout.equals(PATIENT))) {
                throw e;
            }
            world.note(String.valueOf(e.getMessage()));
            return isExplained ? "stalled" : backUp(archive, fuse, options, PATIENT);
        }
    }

    /** A copy is complete only as far as its link has got, so a backup may wait for it, or for a topic that a switch is changing. */
    static boolean explainsStall(World world, Side side, List<String> partitions) {
        if (partitions.isEmpty() || !partitions.get(0).startsWith(world.prefix)) {
            return false;
        }
        // A renamed topic keeps the letter of its family.
        String name = partitions.get(0).substring(0, world.prefix.length() + 1);
        Link link = world.linkOf(name);
        // The link may have created the copy since the model's last check.
        return link.pending != null
                || (link.target == side
                        && link.isSteady()
                        && link.selects(name)
                        && world.model(side)
                                .named(name)
                                .filter(topic -> topic.listing().isWritable())
                                .isEmpty());
    }

    private void promise(Archive archive, BackupProgress progress) {
        if (progress.lastRestorableMs() >= 0) {
            archive.promises.add(progress.lastRestorableMs());
            world.note(archive.side + " is restorable to " + progress.lastRestorableMs());
        }
    }

    /** It runs through all steps, crashes and rollbacks until the next single backup. */
    private String follow(Archive archive) {
        if (following.containsKey(archive.side)) {
            return DataSteps.SKIPPED;
        }
        Backup backup = create(archive, Fuse.never(), everything().withRollback(true));
        following.put(
                archive.side, new Following(backup, CompletableFuture.supplyAsync(backup::follow, task -> new Thread(
                                task, world.prefix + "backup")
                        .start())));
        return "begun";
    }

    private void stopFollowing(Archive archive) {
        Following running = following.remove(archive.side);
        if (running != null) {
            try (Backup backup = running.backup()) {
                NotYet.await(() -> NotYet.unless(
                        running.result().isDone() || backup.status().commits() > 0, "the backup has not begun"));
                backup.stop();
                promise(archive, running.result().join());
            }
        }
    }

    private String prune(Archive archive, Fuse fuse, SplittableRandom random) {
        if (archive.open().isEmpty()) {
            return DataSteps.SKIPPED;
        }
        long beforeMs = restores.anyTime(archive, random);
        // Whatever the cutoff, the last restorable point stays.
        long lastMs = following.containsKey(archive.side)
                ? beforeMs
                : archive.open().orElseThrow().catalog().lastRestorableMs().orElse(0);
        archive.promises.headSet(Math.min(beforeMs, lastMs)).clear();
        world.note(archive.side + " is pruned before " + beforeMs);
        return fuse.survives(() -> Prune.run(Repository.open(archive.store(fuse), null), beforeMs, Duration.ZERO))
                ? "done"
                : "killed";
    }

    @Override
    public void close() {
        following.values().forEach(running -> running.backup().close());
        following.values().forEach(running -> running.result()
                .exceptionally(failure -> null)
                .join());
    }
}
