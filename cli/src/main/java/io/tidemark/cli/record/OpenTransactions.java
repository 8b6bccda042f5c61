// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The transactions that keep a reader from the records that were written before it started. */
final class OpenTransactions {
    private static final long CHECK_MS = 100;
    private static final int PARTITIONS_SHOWN = 5;

    private final Consumer consumer;
    private final Map<TopicPartition, Long> writtenEnds;
    private final Terminal terminal;
    private final Map<TopicPartition, Long> readableEnds = new TreeMap<>();

    /** {@code writtenEnds} include the records of open transactions. */
    OpenTransactions(Consumer consumer, Map<TopicPartition, Long> writtenEnds, Terminal terminal) {
        this.consumer = consumer;
        this.writtenEnds = writtenEnds;
        this.terminal = terminal;
        check(List.copyOf(writtenEnds.keySet()));
    }

    /** How far the consumer could read at the last check; never beyond the written ends. */
    Map<TopicPartition, Long> readableEnds() {
        return new TreeMap<>(readableEnds);
    }

    boolean holdBackRecords() {
        return !heldBack().isEmpty();
    }

    /** Waits until all records are readable, but no longer than the limit. */
    void await(long limitMs) throws InterruptedIOException {
        long startNanos = System.nanoTime();
        if (holdBackRecords() && limitMs > 0) {
            terminal.news("waiting up to " + limitMs / 1_000 + " s for open transactions in " + names());
        }
        while (holdBackRecords() && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) < limitMs) {
            try {
                Thread.sleep(CHECK_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for open transactions");
            }
            check(heldBack());
        }
    }

    /** Warns if records are still held back. */
    int exitCode() {
        if (!holdBackRecords()) {
            return ExitCode.OK;
        }
        terminal.warn(
                "the output is incomplete: open transactions hold back the later records of " + names()
                        + "; see 'tidemark transaction list', and raise --transaction-wait or use --isolation-level read_uncommitted");
        return ExitCode.UNHEALTHY;
    }

    private void check(List<TopicPartition> partitions) {
        consumer.endOffsets(partitions)
                .forEach((partition, end) ->
                        readableEnds.put(partition, Math.min(end, writtenEnds.getOrDefault(partition, end))));
    }

    private List<TopicPartition> heldBack() {
        return readableEnds.entrySet().stream()
                .filter(end -> end.getValue() < writtenEnds.getOrDefault(end.getKey(), 0L))
                .map(Map.Entry::getKey)
                .toList();
    }

    private String names() {
        List<String> names = heldBack().stream().map(TopicPartition::toString).toList();
        return String.join(", ", names.subList(0, Math.min(names.size(), PARTITIONS_SHOWN)))
                + (names.size() > PARTITIONS_SHOWN ? " and " + (names.size() - PARTITIONS_SHOWN) + " more" : "");
    }
}
