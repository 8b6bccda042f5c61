// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.warning.WarningCode;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Compares what a link reports with the model, which {@link ContentCheck} has just compared with the clusters. */
final class MirrorCheck {
    /** A batch can be stamped just after the clock of its acknowledgement. */
    static final int ROUNDING_MS = 2;

    private final World world;

    MirrorCheck(World world) {
        this.world = world;
    }

    /** Each copy has every record that its source acknowledged before the recovery point. */
    void checkRecoveryPoints(Link link, MirrorDescription description, long describedMs) {
        for (MirrorPartitionStatus status : description.getPartitionsList()) {
            Topic copy = world.model(link.target).topics.get(Uuids.of(status.getTopicId()));
            Topic source = copy == null
                    ? null
                    : world.model(link.source()).topics.get(copy.listing().origin());
            if (copy != null && source != null && status.getRecoveryPointMs() >= 0) {
                Log log = source.log(status.getPartition());
                long completeMs = describedMs - status.getRecoveryPointMs() - ROUNDING_MS;
                assertThat(copy.log(status.getPartition())
                                .lacks(log)
                                .filter(offset -> log.entries().get(offset).acknowledgedMs < completeMs))
                        .as("offsets that were acknowledged before the recovery point and are not copied: %s", status)
                        .isEmpty();
                world.tally.add("recovery point checked");
            }
        }
    }

    /** Throws {@link NotYet} until each selected topic is copied, or the link has a true reason why not. */
    void requireCaughtUp(Link link) {
        for (Topic source : world.model(link.source()).topics.values()) {
            if (!source.listing().isWritable()
                    || !link.selects(source.name())
                    || link.row().getPaused()) {
                continue;
            }
            Topic copy = world.model(link.target)
                    .named(source.name())
                    .orElseThrow(() -> new NotYet(source.name() + " has no copy"));
            if (!copy.listing().isMirror()) {
                NotYet.unless(link.reports(copy.name(), MIRROR_PROBLEM_KIND_NAME_CLASH), copy + " is no mirror");
            } else if (!source.id().equals(copy.listing().origin())) {
                NotYet.unless(
                        link.reports(copy.name(), MIRROR_PROBLEM_KIND_SOURCE_RECREATED), copy + " has another origin");
            } else {
                for (int partition = 0;
                        partition < Math.max(source.logs().size(), copy.logs().size());
                        partition++) {
                    requireCaughtUp(link, source, copy, partition);
                }
            }
        }
        if (!link.row().getPaused()) {
            requireOmissions(link);
        }
    }

    private void requireCaughtUp(Link link, Topic source, Topic copy, int partition) {
        Optional<MirrorPartitionStatus> reason = link.stop(copy, partition);
        if (reason.isPresent()) {
            NotYet.unless(
                    isTrue(WarningCode.valueOf(reason.get().getStopCode()), link, source, copy, partition),
                    "partition " + partition + " of " + copy + " has stopped without a cause: " + reason.get());
        } else if (!link.isPaused(copy) && partition < source.logs().size()) {
            Log wanted = source.log(partition);
            Log found = copy.log(partition);
            NotYet.unless(
                    partition < copy.logs().size()
                            && found.end() == wanted.end()
                            && found.lacks(wanted).findAny().isEmpty()
                            && hasCommit(link, wanted, found),
                    copy + " differs from its source " + source);
        }
    }

    /** Whether the history has the cause that a stopped partition gives. */
    private boolean isTrue(WarningCode reason, Link link, Topic source, Topic copy, int partition) {
        int lostFrom = world.causes.lostFrom(source.listing(), partition);
        if (partition >= source.logs().size()) {
            return lostFrom == 0;
        } else if (reason == WarningCode.SOURCE_TRUNCATED) {
            return lostFrom < copy.log(partition).end();
        } else if (reason == WarningCode.SOURCE_STARTS_EARLIER) {
            return world.causes.mayBeUntrimmed(source.listing(), partition);
        }
        // Kafka does not mark expired tombstones, so any record that compaction has removed may have been one.
        return reason == WarningCode.TOMBSTONES_EXPIRED
                && world.causes.expiresTombstones(source.listing())
                && source.log(partition).entries().stream()
                        .skip(copy.log(partition).end())
                        .anyMatch(entry -> entry.content.value() == null || world.isKafka(link.source()));
    }

    /** The link reports a filter that matches nothing, and lists exactly the deleted topics that it never copied. */
    private void requireOmissions(Link link) {
        MirrorSpec spec = link.row().getSpec();
        List<Topic> writable = world.model(link.source()).topics.values().stream()
                .filter(topic -> topic.listing().isWritable())
                .toList();
        boolean hasGroup =
                writable.stream().flatMap(topic -> topic.logs().stream()).anyMatch(log -> log.committed() >= 0);
        requireUnmatched(
                link,
                "Topic filters",
                spec.getTopicsList(),
                writable.stream().map(Topic::name).toList());
        requireUnmatched(link, "Group filters", spec.getGroupsList(), hasGroup ? List.of(world.group) : List.of());
        SiteModel target = world.model(link.target);
        List<UUID> copied = Stream.concat(
                        target.topics.values().stream(), target.deleted.stream().map(SiteModel.Deletion::topic))
                .flatMap(topic -> Stream.ofNullable(topic.listing().origin()))
                .toList();
        List<UUID> named = link.description.getReport().getUnseen().getTopicsList().stream()
                .map(topic -> Uuids.of(topic.getTopicId()))
                .toList();
        NotYet.unless(named.stream().noneMatch(copied::contains), link + " names a topic that it has copied");
        for (SiteModel.Deletion deletion : world.model(link.source()).deleted) {
            Topic topic = deletion.topic();
            if (!world.isKafka(link.source())
                    && deletion.timeMs() > link.sinceMs
                    && topic.listing().isWritable()
                    && link.selects(topic.name())
                    && !copied.contains(topic.id())) {
                NotYet.unless(
                        named.contains(topic.id()) && link.omits("Deleted topics"),
                        topic + " came and went, and " + link + " does not name it");
                world.tally.add("uncopied deleted topic named");
            }
        }
    }

    /** The source has at least these names, and never one that matches {@link LinkSteps#NOTHING}. */
    private void requireUnmatched(Link link, String subject, List<String> filters, List<String> names) {
        NotYet.unless(
                link.omits(subject)
                        ? filters.stream().anyMatch(filter -> names.stream().noneMatch(name -> name.matches(filter)))
                        : !filters.contains(world.prefix + LinkSteps.NOTHING),
                subject + " of " + link + " are misreported");
    }

    private boolean hasCommit(Link link, Log wanted, Log found) {
        return !link.selectsGroup(world.group)
                || wanted.committed() < 0
                || found.committed() == wanted.committed()
                || keepsOwnCommit(wanted, found);
    }

    /** A commit that a client made in this cluster yields to any client's commit in the source, but not to an older copy. */
    private static boolean keepsOwnCommit(Log wanted, Log found) {
        return found.ownCommit()
                && (!wanted.ownCommit() || wanted.mayBeCopy())
                && found.committed() > wanted.committed();
    }

    /** A switchover has moved every selected topic with all its records and offsets, except one that appeared too late. */
    void checkSwitchover(Link link) {
        for (Topic old : selectedOriginals(link)) {
            if (link.writableAtStart.containsKey(old.id())) {
                Topic moved = world.model(link.target)
                        .named(old.name())
                        .orElseThrow(() -> new AssertionError(old + " was not moved"));
                assertThat(moved.listing().isWritable())
                        .as("%s is writable", moved)
                        .isTrue();
                for (int partition = 0; partition < old.logs().size(); partition++) {
                    if (!isListedAsLate(link, old, partition)) {
                        assertThat(moved.log(partition).lacks(old.log(partition)))
                                .as("offsets that %s has lost of %s", moved, old)
                                .isEmpty();
                        assertThat(hasCommit(link, old.log(partition), moved.log(partition)))
                                .as("%s has the group of %s", moved, old)
                                .isTrue();
                    }
                }
            }
        }
    }

    /** A partition that is added and written during the drain is not copied if the promotion comes first. */
    private static boolean isListedAsLate(Link link, Topic old, int partition) {
        return partition >= link.writableAtStart.getOrDefault(old.id(), 0)
                && link.row().getTailsList().stream()
                        .anyMatch(tail -> tail.getTopic().equals(old.name()) && tail.getPartition() == partition);
    }

    /** After a reversal, each record of the old source is on the new one, or is kept and listed. */
    void checkReversal(Link link) {
        for (Topic old : selectedOriginals(link)) {
            Topic now = world.model(link.source()).topics.get(old.id());
            if (now != null && now.listing().isWritable() && !link.writableAtStart.containsKey(old.id())) {
                // It was created after the reversal.
                continue;
            }
            Optional<Topic> taken = world.model(link.target).named(old.name());
            for (int partition = 0; partition < old.logs().size(); partition++) {
                int number = partition;
                taken.map(topic -> topic.log(number))
                        .orElse(Log.EMPTY)
                        .lacks(old.log(number))
                        .forEach(offset -> checkKept(link, old, number, offset));
            }
            world.model(link.source()).originals.remove(old.id());
        }
    }

    private void checkKept(Link link, Topic old, int partition, int offset) {
        Entry entry = old.log(partition).entries().get(offset);
        Topic same = world.model(link.source()).topics.get(old.id());
        if (same != null && same.log(partition).has(offset, entry) && isReportedAsRecreated(link, same)) {
            world.tally.add("copy of a recreated topic kept");
            return;
        }
        List<String> keepers = world.model(link.source()).topics.values().stream()
                .filter(topic ->
                        topic.listing().isDiverged() && topic.log(partition).has(offset, entry))
                .map(Topic::name)
                .toList();
        assertThat(keepers)
                .as("topics that keep offset %d of partition %d of %s", offset, partition, old)
                .isNotEmpty();
        assertThat(link.row().getTailsList())
                .as("the tail with offset %d of partition %d of %s", offset, partition, old)
                .anyMatch(tail -> keepers.contains(tail.getKeptAs())
                        && tail.getPartition() == partition
                        && tail.getForkOffset() <= offset
                        && offset < tail.getEndOffset());
        world.tally.add("unmirrored record kept");
    }

    /** A switchover can have reversed a topic before a failover replaced it. That copy stops when its new source is recreated. */
    private static boolean isReportedAsRecreated(Link link, Topic copy) {
        return copy.listing().isMirror()
                && link.row().getReversalProblemsList().stream()
                        .anyMatch(problem -> problem.startsWith(copy.name() + ": the source topic was recreated"));
    }

    private List<Topic> selectedOriginals(Link link) {
        return world.model(link.source()).originals.values().stream()
                .filter(topic -> link.selects(topic.name()))
                .toList();
    }

    /** After a failover, no topic of the link is a mirror any more. */
    void checkFailover(Link link) {
        assertThat(world.model(link.target).topics.values())
                .filteredOn(topic -> link.description.getTopicsList().contains(topic.name())
                        || (topic.listing().isMirror()
                                && world.linkOf(topic.name()).equals(link)))
                .as("topics after the failover")
                .allMatch(topic -> topic.listing().isWritable());
    }

    /** After an abort, the source takes writes as before. */
    void checkAbort(Link link) {
        assertThat(world.model(link.source()).topics.values())
                .filteredOn(topic -> link.writableAtStart.containsKey(topic.id()) && link.selects(topic.name()))
                .as("topics after the abort")
                .allMatch(topic -> topic.listing().isWritable());
    }
}
