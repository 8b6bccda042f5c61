// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps of one seed, with the checks after each. After its first violation it does nothing more. */
final class History implements AutoCloseable {
    private static final int STEPS_PER_ACT = Integer.getInteger("recovery.steps", 5);

    private static final int CALM_STEPS_PER_ACT = 3;
    private static final int STEPS_PER_EXTRA = 4;

    private final World world;
    private final SplittableRandom random;
    private final SplittableRandom extras;
    private final boolean racing;
    private final DataSteps data;
    private final LinkSteps links;
    private final SwitchSteps switches;
    private final BackupSteps backups;
    private @Nullable String violation;

    /** Without {@code racing}, the links catch up and all switches complete after each step, so timing decides nothing. */
    History(World world, boolean racing) {
        this.world = world;
        this.racing = racing;
        this.random = new SplittableRandom(world.seed);
        this.extras = new SplittableRandom(~world.seed);
        this.data = new DataSteps(world);
        this.links = new LinkSteps(world, data);
        this.switches = new SwitchSteps(world, links);
        this.backups = new BackupSteps(world);
    }

    long seed() {
        return world.seed;
    }

    void begin() {
        Side target = world.isKafka(Side.EAST) || world.seed % 2 == 0 ? Side.WEST : Side.EAST;
        data.createFirst(target.other(), random);
        links.create(target);
        new Checks(world).run();
        for (char topic : "ab".toCharArray()) {
            take(new Step(Step.Kind.WRITE, topic, 1 + 3 * random.nextInt(1_000)));
        }
    }

    /** A cluster that is rolled back to before a switch knows nothing of it, so no switch runs between a snapshot and its rollback. */
    void play(Act act) {
        world.note(act.toString());
        new Checks(world).run();
        for (int count = 0; count < (racing ? STEPS_PER_ACT : CALM_STEPS_PER_ACT); count++) {
            draw(act, count).withContext().forEach(this::take);
            if (racing && extras.nextInt(STEPS_PER_EXTRA) == 0) {
                Step.drawExtra(extras).withContext().forEach(this::take);
            }
        }
    }

    /** Takes the steps of a script instead of drawn ones. */
    void play(List<Step> script) {
        script.stream().flatMap(step -> step.withContext().stream()).forEach(this::take);
    }

    /** Some steps are chosen, so that an outage meets a failover and a rollback replaces records that were copied. */
    private Step draw(Act act, int count) {
        Step drawn = Step.draw(random);
        Step step = racing || drawn.kind() != Step.Kind.FOLLOW
                ? drawn
                : new Step(Step.Kind.BACKUP, drawn.topic(), drawn.seed());
        Step write = new Step(Step.Kind.WRITE, 'a', step.seed());
        return switch (act.event()) {
            case SNAPSHOT -> count == 0 ? write : step.kind().switches() ? Step.of(Step.Kind.BACKUP, random) : step;
            case UNSEEN_ROLLBACK -> count < 2 ? write : step;
            case OUTAGE ->
                count == 2 && world.links.get(0).source() == act.side() ? Step.of(Step.Kind.FAILOVER, random) : step;
            default -> step;
        };
    }

    private void take(Step step) {
        world.note(step.toString());
        String outcome =
                switch (step.kind()) {
                    case WRITE, COMMIT, CREATE, DELETE, RECREATE, GROW, TRIM, COMPACT, EXPIRE -> data.run(step);
                    case CATCH_UP, PAUSE, PAUSE_TOPIC, RESUME, FILTER, SELECT_TOPICS, SELECT_GROUPS, SPLIT, REPAIR ->
                        links.run(step);
                    case SWITCHOVER, BEGIN_SWITCHOVER, ABORT, FAILOVER, FAILBACK -> switches.run(step);
                    case BACKUP, BACKUP_PART, FOLLOW, PRUNE, RESTORE, RESTORE_PART -> backups.run(step);
                    case LIFETIME -> throw new IllegalArgumentException(step + " stands for several steps");
                };
        world.note("  " + outcome);
        world.tally.add(step.kind() + ": " + outcome);
        if (outcome.equals(DataSteps.SKIPPED)) {
            return;
        }
        if (step.seed() % 3 == 0) {
            links.wake(world.linkOf(world.name(step)));
        }
        if (!step.kind().checksItself()) {
            new Checks(world).run();
        }
        if (!racing && world.bothUp()) {
            switches.settle();
            world.links.forEach(links::catchUp);
        }
    }

    void beforeCrash() {
        Step step = Step.of(Step.Kind.BEGIN_SWITCHOVER, random);
        if (racing) {
            String outcome = switches.beginAny(step);
            world.note("before the crash, " + step + ": " + outcome);
            world.tally.add("before a crash: " + outcome);
        }
    }

    void beforeSnapshot() {
        new Checks(world).run();
        switches.settle();
    }

    void snapshotTaken(Side side) {
        world.model(side).snapshot();
    }

    void rolledBack(Side side) {
        world.rollBack(side);
    }

    /** Whatever has happened, the operator can get back to a complete mirror and a complete backup. */
    void end() {
        world.note("the end");
        switches.settle();
        for (Link link : world.links) {
            switches.failBack(link);
            links.repair(link);
        }
        backups.finish(world.isKafka(Side.EAST) ? Side.WEST : world.links.get(0).source());
    }

    /** Runs a part of the history, unless an earlier one has failed. */
    void attempt(Consumer<History> part) {
        try (world) {
            if (violation == null) {
                part.accept(this);
            }
        } catch (AssertionError | RuntimeException e) {
            String place = Stream.of(e.getStackTrace())
                    .filter(frame -> frame.getClassName().startsWith("io.tidemark"))
                    .limit(6)
                    .toList()
                    .toString();
            violation = "seed " + world.seed + ": " + e + "\n" + place + "\n" + world;
        }
    }

    Optional<String> violation() {
        return Optional.ofNullable(violation);
    }

    @Override
    public void close() {
        backups.close();
    }
}
