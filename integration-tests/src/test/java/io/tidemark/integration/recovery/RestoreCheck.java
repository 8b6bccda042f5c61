// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Compares a restore with what its cluster held at the restored time. */
final class RestoreCheck {
    private final World world;
    private final RestorePlan plan;
    private final boolean promised;
    private final List<SiteModel.Moment> later;

    /** The state that the restore must contain. A backup cannot know of writes that a rollback undid before it read them. */
    private final SiteModel.Moment before;

    /** The states on both sides of the restored time; empty if a backup may not have seen them. */
    private final List<SiteModel.Moment> around;

    private final String subject;

    RestoreCheck(World world, Archive archive, RestorePlan plan) {
        SiteModel model = world.model(archive.side);
        this.promised = archive.promises.contains(plan.timeMs());
        this.world = world;
        this.plan = plan;
        this.before = promised ? model.from(plan.timeMs()).get(0) : model.surviving(plan.timeMs());
        this.later = model.from(before.timeMs());
        List<SiteModel.Moment> nearest =
                model.from(plan.timeMs()).stream().limit(2).toList();
        this.around = promised || nearest.stream().noneMatch(model::isUndone) ? nearest : List.of();
        this.subject = "the restore of " + archive.side + " to " + plan.timeMs() + " " + plan.warnings();
    }

    /**
     * A point that a backup has reported can be restored, unless there was no topic. Before its first listing, a backup
     * knows of a topic only by its records.
     */
    void checkAccepted(long firstBackupMs) {
        List<UUID> known = before.topics().values().stream()
                .filter(topic -> plan.timeMs() >= firstBackupMs
                        || topic.logs().stream().anyMatch(log -> !log.entries().isEmpty()))
                .map(Topic::id)
                .toList();
        if (around.stream().allMatch(moment -> known.stream().anyMatch(moment.topics()::containsKey))) {
            assertThat(plan.problems())
                    .as("problems of %s, a point that was reported", subject)
                    .isEmpty();
        }
    }

    /** Checks that no topic in the backup is silently omitted. */
    void checkComplete(Catalog catalog) {
        for (Topic topic : before.topics().values()) {
            boolean known = promised || catalog.topic(topic.id()).isPresent();
            boolean hadRecords = topic.logs().stream()
                    .anyMatch(log -> log.entries().stream().anyMatch(entry -> !entry.isRemovable()));
            if (known
                    && hadRecords
                    && !around.isEmpty()
                    && around.stream().allMatch(moment -> moment.topics().containsKey(topic.id()))) {
                assertThat(plan.topics().stream()
                                        .anyMatch(each -> each.sourceId().equals(topic.id()))
                                || (!promised
                                        && plan.warnings().stream()
                                                .anyMatch(warning -> warning.contains(
                                                        topic.listing().family()))))
                        .as("%s has %s", subject, topic)
                        .isTrue();
            }
        }
    }

    void checkTopic(TopicPlan topic, List<Reading> partitions) {
        List<Topic> states = later.stream()
                .flatMap(moment -> Stream.ofNullable(moment.topics().get(topic.sourceId())))
                .toList();
        Listing listing = new Listing(topic.sourceId(), topic.sourceName(), partitions.size());
        Topic held = before.topics().getOrDefault(topic.sourceId(), new Topic(listing, List.of()));
        Family family = world.family(listing);
        for (int number = 0; number < Math.max(partitions.size(), held.logs().size()); number++) {
            int partition = number;
            Reading reading =
                    number < partitions.size() ? partitions.get(number) : new Reading(0, 0, new TreeMap<>(), -1);
            String what =
                    subject + ": " + listing + " partition " + partition + " has " + reading + ", and held " + held;
            // A copy may have grown and been deleted between two moments.
            Stream<List<Entry>> candidates = held.listing().isWritable()
                    ? states.stream().map(state -> state.log(partition).entries())
                    : Stream.of(
                                    Stream.of(List.<Entry>of()),
                                    states.stream()
                                            .map(state -> state.log(partition).entries()),
                                    family.versions(partition).stream())
                            .flatMap(logs -> logs);
            assertThat(candidates.anyMatch(
                            log -> isStateAtTheTime(reading, log, required(held, states, partition), family.compacted)))
                    .as(what)
                    .isTrue();
            assertThat(reading.committed())
                    .as("%s; its group", what)
                    .isLessThanOrEqualTo(Math.min(reading.end(), family.highestCommit(partition)));
            checkOwnCommit(held, partition, reading, what);
        }
        world.tally.add("restored topic checked");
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
        return world.rolledBack && held.listing().isMirror() && states.size() > 1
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
