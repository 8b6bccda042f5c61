// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.switches;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;

import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.v1.MirrorLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the clients of two sites were told, and the invariants of a switch. */
final class SwitchOracle {
    private static final String LOST = "S2 no acknowledged record is lost";

    private final Site first;
    private final Site second;
    /** The site, partition and fork of each promotion that has been checked. */
    private final Set<List<Object>> promotions = new HashSet<>();

    private final List<Acknowledged> acknowledged = new ArrayList<>();
    /** The values that a failover may have left behind on its source. */
    private final Set<Long> unmirrored = new HashSet<>();

    private final Set<Long> processed = new HashSet<>();
    /** By partition, the highest offset that the group has committed where the topic was writable. A failover voids them. */
    private final Map<Integer, Long> floors = new TreeMap<>();

    /** By partition, the offset from which the group has last continued where the topic was writable. */
    private final Map<Integer, Long> resumed = new TreeMap<>();

    private @Nullable Site lastWritten;
    private @Nullable Site lastCommitted;
    private boolean hasFailedOver;
    private boolean awaitsFailback;
    private boolean isFenceLost;

    private record Acknowledged(Site site, int partition, Seen record) {}

    SwitchOracle(Site first, Site second) {
        this.first = first;
        this.second = second;
    }

    void onAcknowledged(Site site, int partition, Seen record, boolean followsRedirects) {
        acknowledged.add(new Acknowledged(site, partition, record));
        lastWritten = followsRedirects ? site : lastWritten;
    }

    void onProcessed(List<Seen> records) {
        records.forEach(record -> processed.add(record.value()));
    }

    void onCommitted(Site site, int partition, long offset) {
        lastCommitted = site;
        if (site.isWritable(partition) && !awaitsFailback) {
            floors.merge(partition, offset, Math::max);
        }
    }

    /** A deposed coordinator may respond with an old offset in any cluster. */
    void onResumed(Site site, SimBroker coordinator, int partition, long offset) {
        if (site.isWritable(partition)) {
            resumed.put(partition, offset);
        }
        long floor = floors.getOrDefault(partition, 0L);
        boolean isCurrent = Wire.leaderOf(site.image(), OffsetsTopic.NAME, 0) == coordinator.node();
        if (isCurrent && site.isWritable(partition) && offset < floor) {
            violated(
                    "S4 a switchover keeps the group's offsets",
                    "partition " + partition + " resumes at " + offset + ", but had committed " + floor);
        }
    }

    void onFailover() {
        hasFailedOver = true;
        awaitsFailback = true;
        floors.clear();
    }

    /** The source has started from metadata without its fence. */
    void onFenceLost() {
        isFenceLost = true;
    }

    /** Excuses what the first site has acknowledged from the forks on. It must keep those records in another topic. */
    void onFailedBack() {
        awaitsFailback = false;
        TopicImage promoted = Objects.requireNonNull(second.image().topic(Site.TOPIC));
        acknowledged.stream()
                .filter(ack -> ack.site() == first && ack.record().offset() >= promoted.forkOffset(ack.partition()))
                .forEach(ack -> unmirrored.add(ack.record().value()));
        if (!unmirrored.isEmpty()) {
            first.stage().world().reached("switch keeps unmirrored records");
        }
    }

    /** Whether a producer and a consumer that follow redirects have last been served there. */
    boolean haveArrived(Site site) {
        return lastWritten == site && lastCommitted == site;
    }

    void checkWriters() {
        first.partitions().forEach(number -> {
            checkPromotion(first, number);
            checkPromotion(second, number);
        });
        boolean hasTwo = first.partitions().anyMatch(number -> first.isWritable(number) && second.isWritable(number));
        isFenceLost = isFenceLost && hasTwo;
        MirrorLink link = second.link();
        boolean awaitsFence = !link.getSourceFenced()
                && List.of(MIRROR_PHASE_FAILING_OVER, MIRROR_PHASE_FAILED_OVER, MIRROR_PHASE_FAILING_BACK)
                        .contains(link.getPhase());
        if (hasTwo && !awaitsFence && !isFenceLost) {
            violated("S1 one copy is writable", "both are, and the second site's link is " + link.getPhase());
        }
    }

    /** A partition that a switchover has just made writable has everything that was acknowledged. */
    private void checkPromotion(Site site, int partition) {
        TopicImage topic = site.image().topic(Site.TOPIC);
        long fork = topic == null || !site.isWritable(partition) ? -1 : topic.forkOffset(partition);
        if (fork >= 0 && promotions.add(List.of(site, partition, fork)) && !awaitsFailback) {
            acknowledged.stream()
                    .filter(ack -> ack.site() != site
                            && ack.partition() == partition
                            && ack.record().offset() >= fork)
                    .filter(ack -> !unmirrored.contains(ack.record().value()))
                    .forEach(ack ->
                            violated(LOST, ack.record() + " of partition " + partition + " is after the fork " + fork));
        }
    }

    /** Whether the group has reached the end of every partition. */
    boolean isConsumed(Site active) {
        return active.partitions().allMatch(number -> {
            List<Seen> records = active.records(number);
            return !records.isEmpty()
                    && resumed.getOrDefault(number, 0L)
                            > records.get(records.size() - 1).offset();
        });
    }

    /** For clusters at rest. */
    void checkRecords(Site active) {
        Set<Long> kept = new HashSet<>();
        first.image().topics().values().stream()
                .filter(topic -> topic.status().getOwner().equals(MirrorLinks.DIVERGED_OWNER))
                .forEach(topic -> first.partitions()
                        .forEach(number -> first.records(topic, number).forEach(record -> kept.add(record.value()))));
        if (!hasFailedOver && !kept.isEmpty()) {
            violated(
                    "S6 a switchover sets no topic aside",
                    "the first site has " + first.image().topicIds().keySet());
        }
        List<Set<Seen>> logs = active.partitions()
                .<Set<Seen>>mapToObj(number -> new LinkedHashSet<>(active.records(number)))
                .toList();
        for (Acknowledged ack : acknowledged) {
            long value = ack.record().value();
            if (unmirrored.contains(value)
                    ? !kept.contains(value)
                    : !logs.get(ack.partition()).contains(ack.record())) {
                violated(LOST, ack.record() + " of partition " + ack.partition());
            }
        }
        logs.stream()
                .flatMap(Set::stream)
                .filter(record -> !processed.contains(record.value()))
                .forEach(record -> violated("S3 no group skips a record", record + " was never processed"));
    }

    void violated(String invariant, String detail) {
        first.stage().world().violated(invariant, detail);
    }
}
