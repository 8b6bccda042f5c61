// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Compares a restore with what its cluster held at the restored time. */
final class RestoreCheck {
    private final World world;
    private final Archive archive;
    private final RestorePlan plan;
    private final boolean promised;
    private final List<SiteModel.Moment> later;

    /** The state that the restore must contain. */
    private final SiteModel.Moment before;

    /** The states on both sides of the restored time; empty if a backup may not have seen them. */
    private final List<SiteModel.Moment> around;

    private final String subject;

    RestoreCheck(World world, Archive archive, RestorePlan plan) {
        this(world, archive, plan, archive.promises.contains(plan.timeMs()));
    }

    /** Unless the restore is {@code promised} to be exact, it needs only what has survived every rollback. */
    private RestoreCheck(World world, Archive archive, RestorePlan plan, boolean promised) {
        SiteModel model = world.model(archive.side);
        this.promised = promised;
        this.world = world;
        this.archive = archive;
        this.plan = plan;
        this.before = promised ? model.from(plan.timeMs()).get(0) : model.surviving(plan.timeMs());
        this.later = model.from(before.timeMs());
        List<SiteModel.Moment> nearest =
                model.from(plan.timeMs()).stream().limit(2).toList();
        this.around = promised || nearest.stream().noneMatch(model::isUndone) ? nearest : List.of();
        this.subject = "the restore of " + archive.side + " to " + plan.timeMs() + " " + plan.warnings();
    }

    /** Checks what a plan claims, and returns whether it can run. */
    boolean checkPlan(RestoreOptions options) {
        List<Topic> wanted = before.topics().values().stream()
                .filter(topic -> options.selects(topic.name()) && archive.selects(topic.listing(), plan.timeMs()))
                .filter(topic -> around.stream().allMatch(moment -> isUnchanged(topic, moment, options)))
                .toList();
        if (promised && !around.isEmpty()) {
            checkAccepted(wanted);
        }
        boolean runs = plan.problems().isEmpty();
        if (runs) {
            assertThat(plan.topics())
                    .as("the topics of %s", subject)
                    .allMatch(topic -> options.selects(topic.sourceName()));
            (around.isEmpty() ? wantedDespiteRollback(options) : wanted).forEach(this::checkHeldOrNamed);
            errors(WarningCode.TOPIC_NEVER_READ).forEach(this::checkExisted);
        }
        world.tally.add(
                !runs ? "point not restorable" : plan.omissions().isEmpty() ? "point restored" : "point inexact");
        return runs;
    }

    /** The cluster's terms show every rollback. So a plan that restores a topic written here, and names none, has all such topics. */
    private List<Topic> wantedDespiteRollback(RestoreOptions options) {
        List<SiteModel.Moment> nearest =
                world.model(archive.side).from(plan.timeMs()).stream().limit(2).toList();
        List<Topic> writable = nearest.get(0).topics().values().stream()
                .filter(topic -> archive.selects(topic.listing(), plan.timeMs()))
                .filter(topic -> nearest.stream()
                        .allMatch(moment -> isUnchanged(topic, moment, options)
                                && moment.topics().get(topic.id()).listing().isWritable()))
                .toList();
        boolean namesRollback = Stream.of(WarningCode.CLUSTER_NOT_RUNNING, WarningCode.LOST_IN_ROLLBACK)
                .flatMap(this::errors)
                .findAny()
                .isPresent();
        return namesRollback || writable.stream().noneMatch(this::isRestored) ? List.of() : writable;
    }

    private boolean isRestored(Topic topic) {
        return plan.topics().stream().anyMatch(each -> each.sourceId().equals(topic.id()));
    }

    private static boolean isUnchanged(Topic topic, SiteModel.Moment moment, RestoreOptions options) {
        Topic same = moment.topics().get(topic.id());
        return same != null && options.selects(same.name());
    }

    /** A point that a backup has reported can be restored, unless the backup has none of its topics. */
    private void checkAccepted(List<Topic> wanted) {
        if (!wanted.stream().allMatch(this::isNamedAsMissing)) {
            assertThat(plan.problems())
                    .as("problems of %s, a point that was reported", subject)
                    .isEmpty();
        }
    }

    private void checkHeldOrNamed(Topic topic) {
        if (!isRestored(topic)) {
            assertThat(isNamedAsMissing(topic)
                            || isNamed(WarningCode.TOPIC_REPLACED, topic.name())
                            || isNamed(WarningCode.TOPIC_NOT_IN_BACKUP, topic.name()))
                    .as("%s has or names %s", subject, topic)
                    .isTrue();
            world.tally.add("missing topic named");
        }
    }

    private boolean isNamedAsMissing(Topic topic) {
        return isNamed(WarningCode.TOPIC_NEVER_READ, topic.name());
    }

    private boolean isNamed(WarningCode code, String name) {
        return errors(code).anyMatch(error -> error.getSubjectsList().contains(name));
    }

    /** Only an error excuses anything, because only that changes the exit code. */
    private Stream<PlanWarning> errors(WarningCode code) {
        return Warnings.errors(plan.findings()).stream().filter(code::isCodeOf);
    }

    /** A topic that is named as missing existed around that time. */
    private void checkExisted(PlanWarning missing) {
        if (!around.isEmpty()) {
            String family = new Listing(new UUID(0, 0), missing.getSubjects(0), 1).family();
            assertThat(around.stream().flatMap(moment -> moment.topics().values().stream()))
                    .as("topics around the time of %s", subject)
                    .anyMatch(topic -> topic.listing().family().equals(family));
        }
    }

    void checkTopic(UUID id, String name, List<Reading> partitions) {
        Listing listing = new Listing(id, name, partitions.size());
        RestoreCheck exact = promised || isInDoubt(id, name) ? this : new RestoreCheck(world, archive, plan, true);
        int held = exact.before
                .topics()
                .getOrDefault(id, new Topic(listing, List.of()))
                .logs()
                .size();
        for (int number = 0; number < Math.max(partitions.size(), held); number++) {
            Reading reading =
                    number < partitions.size() ? partitions.get(number) : new Reading(0, 0, new TreeMap<>(), -1);
            // The partition must still have all that survived the rollback.
            boolean isNamed = isNamedAsRolledBack(name + "-" + number)
                    || (wasAddedInLostHistory(id, number) && isNamedAsRolledBack(name + "-0"));
            RestoreCheck check = isNamed ? new RestoreCheck(world, archive, plan, false) : exact;
            check.checkLog(listing, number, reading);
        }
        world.tally.add("restored topic checked");
    }

    /** A link copies again what its target has lost. */
    private boolean isInDoubt(UUID id, String name) {
        Topic surviving = before.topics().get(id);
        return (surviving != null && surviving.listing().isMirror()) || isNamed(WarningCode.CLUSTER_NOT_RUNNING, name);
    }

    /** No backup can name a partition that a rollback has taken as a whole. */
    private boolean wasAddedInLostHistory(UUID id, int partition) {
        Topic surviving =
                world.model(archive.side).surviving(plan.timeMs()).topics().get(id);
        return surviving != null && partition >= surviving.logs().size();
    }

    private boolean isNamedAsRolledBack(String partition) {
        boolean isNamed = isNamed(WarningCode.LOST_IN_ROLLBACK, partition);
        if (isNamed) {
            world.tally.add("rolled back partition named");
        }
        return isNamed;
    }

    private void checkLog(Listing listing, int partition, Reading reading) {
        // The log may then be the one that replaced the tail.
        boolean truncated = isNamed(WarningCode.TRUNCATED_BY_FAILBACK, listing.name());
        List<Topic> states = later.stream()
                .flatMap(moment -> Stream.ofNullable(moment.topics().get(listing.id())))
                .toList();
        Topic held = before.topics().getOrDefault(listing.id(), new Topic(listing, List.of()));
        Family family = world.family(listing);
        String what = subject + ": " + listing + " partition " + partition + " has " + reading + ", and held " + held;
        // A copy may have grown and been deleted between two moments.
        Stream<List<Entry>> candidates = held.listing().isWritable() && !truncated
                ? states.stream().map(state -> state.log(partition).entries())
                : Stream.of(
                                Stream.of(List.<Entry>of()),
                                states.stream()
                                        .map(state -> state.log(partition).entries()),
                                family.versions(partition).stream())
                        .flatMap(logs -> logs);
        Log required = truncated ? Log.EMPTY : required(held, states, partition);
        assertThat(candidates.anyMatch(
                        log -> isStateAtTheTime(reading, log, required, world.causes.isCompacted(listing))))
                .as(what)
                .isTrue();
        if (!isStartedAtOldest(reading)) {
            assertThat(reading.committed())
                    .as("%s; its group", what)
                    .isLessThanOrEqualTo(Math.min(reading.end(), family.highestCommit(partition)));
        }
        checkOwnCommit(held, partition, reading, what);
    }

    /** A group that had not committed yet gets the log's start, which retention may have moved beyond all its later commits. */
    private boolean isStartedAtOldest(Reading reading) {
        return reading.committed() == reading.start()
                && plan.findings().stream()
                        .filter(WarningCode.GROUP_STARTS_AT_BEGINNING::isCodeOf)
                        .anyMatch(finding -> finding.getSubjectsList().contains(world.group));
    }

    /** The model sees that a failback has truncated a tail only at its next moment. */
    private Log required(Topic held, List<Topic> states, int partition) {
        Log log = held.log(partition);
        int common = states.stream()
                .filter(state -> state.listing().truncatedMs() != held.listing().truncatedMs())
                .filter(state -> state.listing().truncatedMs() <= plan.timeMs())
                .flatMapToInt(state -> state.log(partition).lacks(log, 0))
                .min()
                .orElse(log.end());
        Log kept = new Log(log.entries().subList(0, common), -1, false);
        // A mirror follows a trim by offset, even if a rollback has put other records at those offsets in its source.
        return world.causes.lostFrom(held.listing(), partition) < log.end()
                        && held.listing().isMirror()
                        && states.size() > 1
                ? kept.withRemovalsOf(states.get(1).log(partition), plan.timeMs())
                : kept;
    }

    /** It has what the partition held then, and nothing that was written later. */
    private boolean isStateAtTheTime(Reading reading, List<Entry> log, Log held, boolean compacted) {
        if (reading.mismatch(log, plan.timeMs(), compacted).isPresent()) {
            return false;
        }
        Log restored = new Log(log.subList(0, reading.end()), -1, false);
        return restored.lacks(held, plan.timeMs()).findAny().isEmpty()
                && restored.entries().stream().allMatch(entry -> entry.sentMs <= plan.timeMs());
    }

    private void checkOwnCommit(Topic held, int partition, Reading reading, String what) {
        long committed = held.log(partition).committed();
        boolean unchanged = !around.isEmpty()
                && around.stream()
                        .map(moment -> moment.topics().get(held.id()))
                        .allMatch(topic -> topic != null
                                && topic.log(partition).ownCommit()
                                && topic.log(partition).committed() == committed);
        if (unchanged && reading.end() > 0) {
            assertThat(reading.committed()).as("%s; its group", what).isEqualTo(Math.min(committed, reading.end()));
            world.tally.add("restored group checked");
        }
    }
}
