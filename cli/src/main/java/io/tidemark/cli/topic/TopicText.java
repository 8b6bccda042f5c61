// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.diagnostics.ReplicaReasons;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ErrorMessages;
import io.tidemark.wire.TopicStates;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The forms in which topics are printed. */
public final class TopicText {
    private TopicText() {}

    /** One line for each partition, in the words of Kafka's tools. */
    public static List<String> lines(TopicDescription topic) {
        return topic.getPartitionsList().stream()
                .map(partition -> line(topic.getName(), partition) + racks(topic, partition))
                .toList();
    }

    /** The same, with why replicas are not in sync, and when {@code isWide} with what decisions go by. */
    static List<String> lines(
            TopicDescription topic, ReplicaReasons why, Map<TopicPartition, TierUse> tiers, boolean isWide) {
        return topic.getPartitionsList().stream()
                .map(partition -> line(topic.getName(), partition)
                        + (isWide ? wide(partition) : "")
                        + status(topic.getStatus())
                        + racks(topic, partition)
                        + tier(tiers.get(new TopicPartition(topic.getName(), partition.getPartition())))
                        + behind(why.of(topic.getName(), partition)))
                .toList();
    }

    /** One line for each config that has no effect or exceeds a limit. */
    static List<String> configNotes(TopicDescription topic) {
        return topic.getConfigNotesList().stream()
                .map(note -> "Topic: " + topic.getName() + "  Config: " + Printable.inline(note))
                .toList();
    }

    private static String status(TopicStatus status) {
        String text = status.getCleanupHeld() ? "  Cleanup: held" : "";
        if (status.getState() == TopicState.TOPIC_STATE_UNSPECIFIED) {
            return text;
        }
        String owner = status.getOwner().isEmpty() ? "" : "  Owner: " + Printable.inline(status.getOwner());
        return "  State: " + TopicStates.label(status.getState()) + owner + text;
    }

    private static String tier(@Nullable TierUse use) {
        return use == null ? "" : use.text();
    }

    private static String wide(PartitionRecord partition) {
        return "  MinIsr: " + partition.getMinIsr()
                + (partition.getMinRacks() > 1 ? "  MinRacks: " + partition.getMinRacks() : "")
                + "  LeaderEpoch: " + partition.getLeaderEpoch()
                + "  PartitionEpoch: " + partition.getPartitionEpoch()
                + "  LastKnownElr: " + commas(partition.getLastKnownElrList())
                + "  Adding: " + commas(partition.getAddingList())
                + "  Removing: " + commas(partition.getRemovingList());
    }

    private static String behind(Map<Integer, String> reasons) {
        return reasons.isEmpty()
                ? ""
                : reasons.entrySet().stream()
                        .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
                        .collect(Collectors.joining(", ", "  Behind: ", ""));
    }

    /** The one topic that was asked for by name, which must be there. */
    public static TopicDescription requireFound(List<TopicDescription> topics) {
        topics.forEach(TopicText::requireFound);
        if (topics.size() != 1) {
            throw CommandException.failed("the cluster described " + topics.size() + " topics instead of one");
        }
        return topics.get(0);
    }

    /** The partition with this number, or a failure that says which there are. */
    public static PartitionRecord requirePartition(TopicDescription topic, int partition) {
        if (partition < 0 || partition >= topic.getPartitionsCount()) {
            throw CommandException.failed("topic " + topic.getName() + " has no partition " + partition + ", only 0 to "
                    + (topic.getPartitionsCount() - 1));
        }
        return topic.getPartitions(partition);
    }

    /** False also if the caller may not know. */
    static boolean isAbsent(Admin admin, String name) {
        return admin.describeTopics(List.of(name)).stream()
                .anyMatch(topic -> topic.getError() == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);
    }

    /** The outcome of {@code --if-exists} without a topic. Returns the exit code. */
    static int printAbsent(Terminal terminal, OutputOptions output, String name) {
        if (output.isJson()) {
            terminal.json(Map.of("absent", name));
        } else {
            terminal.line("There is no topic " + name + "; nothing was changed.");
        }
        return ExitCode.OK;
    }

    static void requireFound(TopicDescription topic) {
        if (topic.getError() == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION) {
            throw CommandException.failed("there is no topic " + topic.getName() + ": see 'tidemark topic list'");
        }
        if (topic.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            throw CommandException.failed(
                    "cannot describe topic " + topic.getName() + ": " + ErrorMessages.of(topic.getError()));
        }
    }

    private static String line(String topic, PartitionRecord partition) {
        String text = "Topic: " + topic
                + "  Partition: " + partition.getPartition()
                + "  Leader: " + (partition.getLeader() < 0 ? "none" : partition.getLeader())
                + "  Replicas: " + commas(partition.getReplicasList())
                + "  Isr: " + commas(partition.getIsrList())
                + "  Elr: " + commas(partition.getElrList());
        return text.stripTrailing();
    }

    /** Says so when the replicas lie in fewer racks than they could. */
    static String racks(TopicDescription topic, PartitionRecord partition) {
        return topic.getRackBrokenList().contains(partition.getPartition()) ? "  Racks: too few" : "";
    }

    private static String commas(List<Integer> brokerIds) {
        return brokerIds.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
