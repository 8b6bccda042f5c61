// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.offset;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.cli.terminal.TimeArgument;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * A position in every partition of a topic.
 *
 * @param kind how the position is given
 * @param number the offset, or the time in milliseconds since the epoch
 */
public record Position(Kind kind, long number) {
    /** The ways to give a position. */
    public enum Kind {
        EARLIEST,
        LATEST,
        OFFSET,
        TIME
    }

    /** Parses {@code earliest}, {@code latest}, an offset or a time. {@code option} names the source in the error. */
    public static Position parse(String option, String text) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        try {
            return switch (word) {
                case "earliest" -> new Position(Kind.EARLIEST, 0);
                case "latest" -> new Position(Kind.LATEST, 0);
                default ->
                    word.matches("\\+?\\d+")
                            ? new Position(Kind.OFFSET, Long.parseLong(word))
                            : new Position(
                                    Kind.TIME, Math.max(0, TimeArgument.parse(text, System.currentTimeMillis())));
            };
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(
                    option + " must be earliest, latest, an offset or a time such as 2026-01-31T12:00:00Z or -1h, not '"
                            + text + "'");
        }
    }

    /** Returns an offset within the log of each partition. */
    public Map<TopicPartition, Long> resolve(Consumer consumer, List<TopicPartition> partitions, Terminal terminal) {
        return switch (kind) {
            case EARLIEST -> consumer.beginningOffsets(partitions);
            case LATEST -> consumer.endOffsets(partitions);
            case OFFSET -> LogRanges.of(consumer, partitions).clamp(partition -> number, terminal);
            case TIME -> {
                Map<TopicPartition, Long> offsets = new TreeMap<>(consumer.endOffsets(partitions));
                offsets.replaceAll((partition, end) ->
                        consumer.offsetForTime(partition, number).orElse(end));
                yield offsets;
            }
        };
    }
}
