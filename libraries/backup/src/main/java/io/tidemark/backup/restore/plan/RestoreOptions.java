// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.client.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What to restore. Immutable; each {@code with} method returns a changed copy. */
public final class RestoreOptions {
    /** Which time of a record is compared with the requested time. */
    public enum TimeBasis {
        /** When it reached the partition's leader. The result is what the cluster held at that time. */
        ARRIVAL_TIME,
        /** The timestamp that its producer set. The result can be a state that never existed. */
        RECORD_TIME
    }

    /** Behaviour that is off by default. */
    public enum Flag {
        /** Renames an existing topic aside and makes it read-only once its replacement is verified. */
        REPLACE,
        /** With {@link #REPLACE}, also replaces a topic that the same restore has finished and that was written since. */
        AGAIN,
        /** Restores what the backup has, even if records of the requested time are missing. */
        ALLOW_GAPS,
        /** Allows {@link TimeBasis#RECORD_TIME} on compacted topics, where it can lose keys or revive deleted ones. */
        FILTER_COMPACTED,
        /** Restores no consumer group offsets. */
        SKIP_GROUPS,
        /** Lets retention and compaction start as soon as the restore completes. */
        RELEASE_HOLD,
        /** Accepts that transactions may be restored in part. That is then a warning instead of an omission. */
        ALLOW_PARTIAL_TRANSACTIONS,
        /** Accepts a backup of a mirror or a failed-over source, which may lack what the other site had. */
        ALLOW_MIRROR,
        /** Takes over the objects that a lost cluster left in the target's tiered storage, and copies only the later records. */
        FROM_TIER,
        /** With {@link #FROM_TIER}, confirms that the old cluster is gone, whatever listens at its addresses, so that its objects may be deleted. */
        OLD_CLUSTER_STOPPED
    }

    private OptionalLong timeMs = OptionalLong.empty();
    private TimeBasis basis = TimeBasis.ARRIVAL_TIME;
    private Optional<Pattern> topics = Optional.empty();
    private List<Pattern> filters = List.of();
    private int replicationFactor;
    private String scratchPrefix = "";
    private final SortedMap<String, String> renames = new TreeMap<>();
    private final SortedMap<TopicPartition, Long> endOffsets = new TreeMap<>();
    private final Set<Flag> flags = new TreeSet<>();

    private RestoreOptions() {}

    /** All topics and their groups, under their own names, as of the last restorable point. */
    public static RestoreOptions defaults() {
        return new RestoreOptions();
    }

    /** Restores up to and including this time, in epoch milliseconds. */
    public RestoreOptions withTime(long epochMs) {
        return withTime(epochMs, TimeBasis.ARRIVAL_TIME);
    }

    /** Like {@link #withTime(long)}, with a choice of what the time is compared with. */
    public RestoreOptions withTime(long epochMs, TimeBasis by) {
        require(epochMs >= 0, "the time to restore to must not be before 1970");
        RestoreOptions copy = copy();
        copy.timeMs = OptionalLong.of(epochMs);
        copy.basis = by;
        return copy;
    }

    /** Restores only the topics whose whole name matched at the requested time. */
    public RestoreOptions withTopics(Pattern pattern) {
        RestoreOptions copy = copy();
        copy.topics = Optional.of(pattern);
        copy.filters = List.of(pattern);
        return copy;
    }

    /** Restores the topics that match any of these patterns, or all if there is none. One without a match is an omission. */
    public RestoreOptions withAnyTopicOf(List<Pattern> patterns) {
        RestoreOptions copy = copy();
        copy.topics = patterns.stream().reduce((one, other) -> Pattern.compile("(?:" + one + ")|(?:" + other + ")"));
        copy.filters = List.copyOf(patterns);
        return copy;
    }

    /** Restores a topic under another name. */
    public RestoreOptions withRename(String name, String newName) {
        require(!renames.containsKey(name), "topic " + name + " is renamed twice");
        require(
                TopicNames.isValid(newName),
                "\"" + newName + "\" is not a valid topic name: use 1 to 249 letters, digits, '.', '_' and '-'");
        require(!newName.equals(TopicSettings.GROUP_OFFSETS), newName + " is reserved for consumer groups");
        RestoreOptions copy = copy();
        copy.renames.put(name, newName);
        return copy;
    }

    /** Leaves out a partition's records from this offset on. The partition has its name in the backup. */
    public RestoreOptions withEndOffset(TopicPartition partition, long endOffset) {
        require(endOffset >= 0, "the end offset of " + partition + " must not be negative");
        require(!endOffsets.containsKey(partition), partition + " has two end offsets");
        RestoreOptions copy = copy();
        copy.endOffsets.put(partition, endOffset);
        return copy;
    }

    /** Replaces the default, which is each topic's own replication factor, capped at the number of brokers. */
    public RestoreOptions withReplicationFactor(int factor) {
        require(factor >= 1, "the replication factor must be at least 1");
        RestoreOptions copy = copy();
        copy.replicationFactor = factor;
        return copy;
    }

    /** Prefixes the names of all topics and groups. Deleting such a topic frees its space without a grace period. */
    public RestoreOptions withScratchPrefix(String prefix) {
        require(TopicNames.isValid(prefix), "\"" + prefix + "\" is not a valid prefix for topic names");
        RestoreOptions copy = copy();
        copy.scratchPrefix = prefix;
        return copy;
    }

    /** Turns a flag on. */
    public RestoreOptions with(Flag flag) {
        RestoreOptions copy = copy();
        copy.flags.add(flag);
        return copy;
    }

    /** Whether a flag is on. */
    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    /** Whether the topic filter includes this name. It never includes the topic of group offsets. */
    public boolean selects(String name) {
        return !name.equals(TopicSettings.GROUP_OFFSETS)
                && (filters.isEmpty()
                        || filters.stream()
                                .anyMatch(pattern -> pattern.matcher(name).matches()));
    }

    /** The time to restore; empty for the last restorable point. */
    public OptionalLong timeMs() {
        return timeMs;
    }

    boolean byRecordTime() {
        return basis == TimeBasis.RECORD_TIME;
    }

    /** Whether the plan depends on how far the backup has got. */
    boolean usesLatestPoint() {
        return timeMs.isEmpty() || byRecordTime();
    }

    Optional<Pattern> topics() {
        return topics;
    }

    List<Pattern> filters() {
        return filters;
    }

    int replicationFactor() {
        return replicationFactor;
    }

    /** What the names of restored topics and groups begin with; empty unless this is a drill. */
    public String scratchPrefix() {
        return scratchPrefix;
    }

    Map<String, String> renames() {
        return renames;
    }

    Map<TopicPartition, Long> endOffsets() {
        return endOffsets;
    }

    private RestoreOptions copy() {
        RestoreOptions copy = new RestoreOptions();
        copy.timeMs = timeMs;
        copy.basis = basis;
        copy.topics = topics;
        copy.filters = filters;
        copy.replicationFactor = replicationFactor;
        copy.scratchPrefix = scratchPrefix;
        copy.renames.putAll(renames);
        copy.endOffsets.putAll(endOffsets);
        copy.flags.addAll(flags);
        return copy;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
