// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_GROUP_NOT_FOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.v1.CommittedOffset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The topics and transactions of one {@link TransactionHistory}, and the check of any copy against them. */
final class Ledger {
    /** A coordinator may raise a commit time to keep it rising. */
    private static final long ROUNDING_MS = 10;

    final TopicPartition input;
    final List<TopicPartition> outputs;
    final List<String> groups;
    private final Map<String, Attempt> attempts = new LinkedHashMap<>();

    Ledger(String prefix) {
        input = new TopicPartition(prefix + "in", 0);
        outputs = List.of(
                new TopicPartition(prefix + "a", 0),
                new TopicPartition(prefix + "a", 1),
                new TopicPartition(prefix + "b", 0));
        groups = Stream.of("x", "y", "z").map(name -> prefix + name).toList();
    }

    static ProducerRecord record(TopicPartition partition, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        return new ProducerRecord(
                partition.topic(),
                OptionalInt.of(partition.partition()),
                OptionalLong.empty(),
                bytes,
                bytes,
                List.of());
    }

    /** The applications filter out every third input. */
    static boolean hasOutput(long offset) {
        return offset % 3 != 2;
    }

    Attempt begin(String group, long position) {
        Attempt attempt = new Attempt("t" + attempts.size(), group, position);
        attempts.put(attempt.id, attempt);
        return attempt;
    }

    /** The group's position in the input. */
    long committed(Cluster cluster, String group) {
        try {
            return cluster.groups().describeGroup(group).getOffsetsList().stream()
                    .filter(offset -> offset.getTopic().equals(input.topic()))
                    .mapToLong(CommittedOffset::getOffset)
                    .max()
                    .orElse(0);
        } catch (TidemarkException e) {
            assertThat(e.code()).isEqualTo(ERROR_CODE_GROUP_NOT_FOUND);
            return 0;
        }
    }

    /**
     * A copy has whole committed transactions only, and each input before a group's position exactly once. Returns those that it
     * lacks.
     *
     * @param completeMs it must have those that had committed by this time
     * @param endMs it must lack those that committed later
     */
    List<Attempt> check(
            String subject, List<String> values, ToLongFunction<String> positions, long completeMs, long endMs) {
        assertThat(values).as(subject).doesNotHaveDuplicates();
        Map<String, Long> parts = values.stream().collect(Collectors.groupingBy(Attempt::idOf, Collectors.counting()));
        List<Attempt> missing = new ArrayList<>();
        for (Attempt attempt : attempts.values()) {
            long found = parts.getOrDefault(attempt.id, 0L);
            boolean committed = attempt.committedMs != Long.MAX_VALUE && !attempt.lost;
            if (found > 0) {
                assertThat(found)
                        .as("%s: records of %s, which must not be torn", subject, attempt)
                        .isEqualTo(attempt.parts);
                assertThat(committed && attempt.commitSentMs <= endMs)
                        .as("%s: %s had committed", subject, attempt)
                        .isTrue();
            } else if (committed) {
                assertThat(attempt.committedMs)
                        .as("%s: the commit of %s, which is missing", subject, attempt)
                        .isGreaterThan(completeMs - ROUNDING_MS);
                missing.add(attempt);
            }
        }
        for (String group : groups) {
            assertThat(attempts.values().stream()
                            .filter(attempt -> attempt.group.equals(group) && parts.containsKey(attempt.id))
                            .map(attempt -> attempt.input))
                    .as("%s: the inputs in the output of %s", subject, group)
                    .containsExactlyElementsOf(LongStream.range(0, positions.applyAsLong(group))
                            .filter(Ledger::hasOutput)
                            .boxed()
                            .toList());
        }
        return missing;
    }

    /**
     * A copy has the input that its groups have yet to transform.
     *
     * @param trimmedBefore the input that was trimmed before the copy is known to have read it
     */
    void checkInput(String subject, long startOffset, ToLongFunction<String> positions, long trimmedBefore) {
        long slowest = groups.stream().mapToLong(positions).min().orElseThrow();
        assertThat(startOffset)
                .as("%s: the start of the input, in which a group is at %d", subject, slowest)
                .isLessThanOrEqualTo(Math.max(trimmedBefore, hasOutput(slowest) ? slowest : slowest + 1));
    }
}
