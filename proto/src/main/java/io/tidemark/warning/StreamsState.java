// SPDX-License-Identifier: Apache-2.0
package io.tidemark.warning;

import io.tidemark.v1.PlanWarning;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Kafka Streams resumes a local store at a bare changelog offset, with no cluster id, topic id or leader epoch. Only an offset gap
 * shows that the store holds updates which the log has lost, so the operations that drop records warn of what it does not repair.
 */
public final class StreamsState {
    private StreamsState() {}

    /** A topic that an operation takes back in time. */
    public record Topic(String name, boolean isCompacted, boolean hasGap) {}

    /**
     * The warnings for an operation that takes these topics back in time.
     *
     * @param groups the groups that are known to read them
     * @param isRestore whether the topics get new ids and lower leader epochs, which not every running client follows
     */
    public static List<PlanWarning> warnings(List<Topic> topics, Collection<String> groups, boolean isRestore) {
        List<PlanWarning> warnings = new ArrayList<>();
        withoutGap(names(topics, topic -> !topic.hasGap())).ifPresent(warnings::add);
        List<String> rebuilt = names(topics, topic -> topic.hasGap() && isChangelog(topic.name()));
        if (!rebuilt.isEmpty()) {
            warnings.add(ofRebuilt(rebuilt, groups));
        }
        List<String> tables = names(topics, topic -> topic.isCompacted() && !isChangelog(topic.name()));
        if (!rebuilt.isEmpty() && !tables.isEmpty()) {
            warnings.add(
                    WarningCode.STREAMS_TABLES_STALE.of(
                            tables,
                            "If Kafka Streams fills a global table, or a table without a changelog, from "
                                    + Names.brief(tables)
                                    + ", delete the state.dir of that application's instances. Such a table can keep lost updates."));
        }
        List<String> inputs = names(topics, topic -> topic.hasGap() && !isChangelog(topic.name()));
        if (!inputs.isEmpty()) {
            warnings.add(WarningCode.EXTERNAL_STATE_STALE.of(
                    inputs,
                    "Readers of " + Names.brief(inputs)
                            + " get every new record, but the state that they keep elsewhere still includes the lost ones."
                            + (isRestore
                                    ? " Restart every reader that keeps running during the restore, and those"
                                    : " Restart those")
                            + " that stop at a lost position: Kafka Streams with a global table, and consumers with"
                            + " auto.offset.reset=none, such as those of Spark."));
        }
        return warnings;
    }

    /** The error for partitions in which the old history, such as "The old source", has used the offsets of new records. */
    public static PlanWarning gapTooSmall(String oldHistory, Collection<String> partitions, Collection<String> groups) {
        return WarningCode.OFFSET_GAP_TOO_SMALL.of(
                partitions,
                oldHistory + " reached the end of the offset gap of " + Names.brief(partitions)
                        + ", so a position that was stored there may name another record here. Delete the state.dir of Kafka Streams,"
                        + (groups.isEmpty()
                                ? ""
                                : " reset the groups " + Names.brief(groups) + " to the first new offsets,")
                        + " check the offsets that other readers store, and set a larger " + OffsetGaps.CONFIG + ".");
    }

    /** The error for restored topics whose gaps could not be compared with the topics that they replaced. */
    public static PlanWarning gapUnverified(Collection<String> topics) {
        return WarningCode.OFFSET_GAP_UNVERIFIED.of(
                topics,
                "The ends of the replaced topics could not be read, so the offset gap of " + Names.brief(topics)
                        + " may be too small. Unless the replaced topics end below the first new offsets, delete the state.dir"
                        + " of Kafka Streams, and check the offsets that other readers store.");
    }

    /** An application's id is its group's, and begins the names of its changelogs. */
    private static PlanWarning ofRebuilt(List<String> changelogs, Collection<String> groups) {
        List<String> applications = groups.stream()
                .filter(group -> changelogs.stream().anyMatch(name -> name.startsWith(group + "-")))
                .toList();
        return WarningCode.STREAMS_STATE_REBUILT.of(
                Stream.concat(applications.stream(), changelogs.stream()).toList(),
                "Kafka Streams with exactly_once_v2 rebuilds the affected stores of " + Names.brief(changelogs)
                        + " by itself. If "
                        + (applications.isEmpty() ? "an application" : "one of the groups " + Names.brief(applications))
                        + " uses at_least_once, delete the state.dir of its instances, or keys that only lost records wrote remain."
                        + " Do the same if it has run against a history that this cluster does not know, such as that of another"
                        + " standby after its own failover.");
    }

    private static List<String> names(List<Topic> topics, Predicate<Topic> condition) {
        return topics.stream().filter(condition).map(Topic::name).toList();
    }

    /** Whether Kafka Streams would give a changelog this name. */
    public static boolean isChangelog(String topic) {
        return topic.endsWith("-changelog");
    }

    private static Optional<PlanWarning> withoutGap(List<String> topics) {
        return warning(
                WarningCode.STREAMS_STATE_STALE,
                topics,
                ", delete the state.dir of every instance that ran before, including standbys, before you start it again."
                        + " Its stores can hold updates that the changelog no longer has, and would give wrong results without an error.");
    }

    /** The warning for a switchover of these topics, which keeps the stores valid. Empty if none is named like a changelog. */
    public static Optional<PlanWarning> switchoverWarning(List<String> topics, boolean redirectsClients) {
        return warning(
                WarningCode.STREAMS_USES_BOTH_CLUSTERS,
                topics,
                (redirectsClients
                                ? ", it can keep running only if the mirror has all its topics and every broker of the source runs a"
                                        + " release after 0.4.0. Otherwise stop it first"
                                : ", stop every instance first")
                        + ", and start it with this cluster's addresses. An instance that uses both clusters restores its stores only"
                        + " in part, and gives wrong results without an error.");
    }

    private static Optional<PlanWarning> warning(WarningCode code, List<String> topics, String advice) {
        List<String> changelogs =
                topics.stream().filter(StreamsState::isChangelog).toList();
        return changelogs.isEmpty()
                ? Optional.empty()
                : Optional.of(code.of(changelogs, "If Kafka Streams uses " + Names.first(changelogs) + advice));
    }
}
