// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.ClassicGroup;
import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.ConsumerProtocol;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.monitor.LagQueries.Position;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.LagReading;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.OffsetGaps;
import io.tidemark.wire.RetractedOffsets;
import io.tidemark.wire.ShareStates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes consumer lag per subscription, that is, per group and topic. The first round of queries gets each partition's range
 * once, however many groups read it. The second gets record ages, only for the subscriptions that are reported. A value is absent
 * if any of its partitions is unknown, because a partial sum would look like progress.
 */
public final class GroupSamples {
    private static final int AGES_MAX = 10_000;
    private static final LagReading UNCOUNTED = LagReading.getDefaultInstance();
    private static final Comparator<Subscription> LARGEST_FIRST = Comparator.comparingLong(Subscription::lagRecords)
            .reversed()
            .thenComparing(subscription -> subscription.group().groupId())
            .thenComparing(subscription -> subscription.topic().name());

    private final ClusterImage image;
    private final Map<Position, LagReading> ranges;
    private final RetractedOffsets.Index retractions;
    private final Samples out = new Samples();

    private record Subscription(Group group, TopicImage topic, long lagRecords) {}

    private GroupSamples(ClusterImage image, Map<Position, LagReading> ranges) {
        this.image = image;
        this.ranges = ranges;
        this.retractions =
                new RetractedOffsets.Index(image.rows(Retractions.TABLE).values());
    }

    /** The gauges of the {@code detailLimit} subscriptions with the largest lag. Blocks for up to two rounds of queries. */
    public static Samples of(List<Group> groups, ClusterImage image, LagQueries.Transport transport, int detailLimit)
            throws InterruptedException {
        LagQueries leaders = new LagQueries(image, transport);
        Set<Position> partitions = new HashSet<>();
        groups.forEach(group -> group.offsets().keySet().forEach(key -> partitions.add(new Position(key))));
        groups.stream().flatMap(group -> withoutCommit(group, image)).forEach(key -> partitions.add(new Position(key)));
        GroupSamples samples = new GroupSamples(image, leaders.read(partitions));
        List<Subscription> reported = samples.largest(groups, detailLimit);
        Set<Position> unread = reported.stream()
                .flatMap(samples::unread)
                .distinct()
                .limit(AGES_MAX)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        samples.report(reported, leaders.read(unread));
        samples.addLargest(Metric.GROUP_LOST_JOBS, groups.stream().flatMap(samples::lostJobs), detailLimit);
        samples.addLargest(
                Metric.GROUP_PARTITIONS_WITHOUT_COMMIT, groups.stream().flatMap(samples::unstarted), detailLimit);
        return samples.out;
    }

    private void addLargest(Metric metric, Stream<Subscription> counts, int limit) {
        counts.sorted(LARGEST_FIRST)
                .limit(limit)
                .forEach(each -> out.add(
                        metric,
                        each.lagRecords(),
                        each.group().groupId(),
                        each.topic().name()));
    }

    /** The assigned partitions without a committed offset. A share group's offsets are not its members' to commit. */
    private static Stream<PartitionKey> withoutCommit(Group group, ClusterImage image) {
        ClassicGroup classic = group.classic();
        Stream<PartitionKey> assigned = classic.protocolType().equals(ConsumerProtocol.TYPE)
                        && group.members().isEmpty()
                ? classic.members().keySet().stream()
                        // The last assignment counts during a rebalance, which a stuck member causes again and again.
                        .map(member -> classic.assignments().getOrDefault(member, ByteString.EMPTY))
                        .flatMap(assignment -> ConsumerProtocol.partitions(assignment, image).stream())
                : group.targets().values().stream().flatMap(Set::stream);
        return group.isShare()
                ? Stream.empty()
                : assigned.distinct().filter(key -> {
                    CommittedOffset committed = group.offsets().get(key);
                    return committed == null || !committed.isPosition();
                });
    }

    /** How many of those partitions have records, by topic. Their lag is unknown, since only the member knows where it began. */
    private Stream<Subscription> unstarted(Group group) {
        List<Subscription> found = new ArrayList<>();
        withoutCommit(group, image)
                .filter(key -> lag(key, 0) > 0)
                .collect(Collectors.groupingBy(PartitionKey::topicId, Collectors.counting()))
                .forEach((topicId, count) -> {
                    TopicImage topic = image.topics().get(topicId);
                    if (topic != null && !topic.isDeleted()) {
                        found.add(new Subscription(group, topic, count));
                    }
                });
        return found.stream();
    }

    /** A share group's unfinished offsets below the log start. A leader counts them only when the group next fetches. */
    private Stream<Subscription> lostJobs(Group group) {
        Map<UUID, Long> lost = new HashMap<>();
        group.offsets().forEach((key, committed) -> {
            ShareState state = committed.share();
            LagReading range = state == null ? null : ranges.get(new Position(key));
            if (state != null && range != null && committed.isPosition()) {
                lost.merge(
                        key.topicId(),
                        ShareStates.lag(
                                committed.offset(), state, skipped(key), retracted(key), range.getLogStartOffset()),
                        Long::sum);
            }
        });
        List<Subscription> found = new ArrayList<>();
        lost.forEach((topicId, count) -> {
            TopicImage topic = image.topics().get(topicId);
            // The jobs of a mirror or a fenced source belong to the other cluster.
            if (count > 0 && topic != null && topic.state() == TopicState.TOPIC_STATE_WRITABLE) {
                found.add(new Subscription(group, topic, count));
            }
        });
        return found.stream();
    }

    private List<Subscription> largest(List<Group> groups, int limit) {
        PriorityQueue<Subscription> kept = new PriorityQueue<>(LARGEST_FIRST.reversed());
        int omitted = 0;
        for (Group group : groups) {
            Map<UUID, Double> lags = new HashMap<>();
            group.offsets().forEach((key, committed) -> {
                if (committed.isPosition()) {
                    lags.merge(key.topicId(), unfinished(key, committed, UNCOUNTED), Double::sum);
                }
            });
            lags.forEach((topicId, lag) -> {
                TopicImage topic = image.topics().get(topicId);
                if (topic != null && !topic.isDeleted() && !lag.isNaN()) {
                    kept.add(new Subscription(group, topic, lag.longValue()));
                }
            });
            for (; kept.size() > limit; omitted++) {
                kept.remove();
            }
        }
        out.add(Metric.SCRAPE_OMITTED, omitted, "subscriptions");
        return kept.stream().sorted(LARGEST_FIRST).toList();
    }

    /** NaN if unknown. */
    private double lag(PartitionKey key, long committed) {
        LagReading range = ranges.get(new Position(key));
        return range == null
                ? Double.NaN
                : (double) ShareStates.lag(
                        Math.max(committed, range.getLogStartOffset()),
                        ShareStates.EMPTY,
                        skipped(key),
                        retracted(key),
                        range.getHighWatermark());
    }

    private RetractedOffsets retracted(PartitionKey key) {
        return retractions.of(Uuids.toBytes(key.topicId()), key.partition());
    }

    private List<SkippedOffsets> skipped(PartitionKey key) {
        TopicImage topic = image.topics().get(key.topicId());
        return topic == null ? List.of() : OffsetGaps.skipped(topic.status().getGapsList(), key.partition(), 0);
    }

    /** The lag without the records that a share group has finished; NaN if unknown. */
    private double unfinished(PartitionKey key, CommittedOffset committed, LagReading count) {
        LagReading range = ranges.get(new Position(key));
        return range == null
                ? Double.NaN
                : (double) ShareStates.lag(
                        Math.max(committed.offset(), range.getLogStartOffset()),
                        stateOf(committed),
                        skipped(key),
                        retracted(key),
                        range.getHighWatermark(),
                        count);
    }

    private static ShareState stateOf(CommittedOffset committed) {
        return Objects.requireNonNullElse(committed.share(), ShareStates.EMPTY);
    }

    /** The offsets that the leader has found to be no records. An age of 0 says that of all. */
    private double unreadable(Group group, Position position, LagReading reading) {
        CommittedOffset committed = Objects.requireNonNull(group.offsets().get(position.key()));
        boolean hasNoRecord = reading.hasAgeMs() && reading.getAgeMs() == 0;
        return unfinished(position.key(), committed, UNCOUNTED)
                - (hasNoRecord ? 0 : unfinished(position.key(), committed, reading));
    }

    private Stream<Position> unread(Subscription subscription) {
        UUID topicId = subscription.topic().topicId();
        return subscription
                .group()
                .offsets()
                .subMap(new PartitionKey(topicId, 0), new PartitionKey(topicId, Integer.MAX_VALUE))
                .entrySet()
                .stream()
                .filter(entry -> entry.getValue().isPosition()
                        && lag(entry.getKey(), entry.getValue().offset()) > 0)
                .map(entry -> new Position(
                        entry.getKey(),
                        entry.getValue().offset(),
                        ShareStates.endOffset(entry.getValue().offset(), stateOf(entry.getValue()))));
    }

    private void report(List<Subscription> subscriptions, Map<Position, LagReading> ages) {
        Set<String> listed = new HashSet<>();
        for (Subscription subscription : subscriptions) {
            Group group = subscription.group();
            double seconds = unread(subscription)
                    .map(position -> ages.getOrDefault(position, LagReading.getDefaultInstance()))
                    .mapToDouble(reading -> reading.hasAgeMs() ? reading.getAgeMs() / 1e3 : Double.NaN)
                    .reduce(0, Math::max);
            double unreadable = unread(subscription)
                    .mapToDouble(position -> unreadable(group, position, ages.getOrDefault(position, UNCOUNTED)))
                    .sum();
            out.add(
                    Metric.GROUP_LAG_RECORDS,
                    Math.max(0, subscription.lagRecords() - (long) unreadable),
                    group.groupId(),
                    subscription.topic().name());
            out.add(
                    Metric.GROUP_LAG_SECONDS,
                    seconds,
                    group.groupId(),
                    subscription.topic().name());
            if (listed.add(group.groupId())) {
                out.add(
                        Metric.GROUP_MEMBERS,
                        (long) group.members().size()
                                + group.classic().members().size(),
                        group.groupId());
            }
        }
    }
}
