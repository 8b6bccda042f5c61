// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListGroupConfigsResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Prints the records that a share group gives to this member, and accepts them once they are printed: each at least once. A record
 * that it does not print uses up no delivery.
 */
record ShareReader(Terminal terminal, RecordWriter writer, OutputStream out) {
    private static final Duration POLL = Duration.ofMillis(500);

    /** Well within the shortest lock that a group can have. */
    private static final long RENEW_MS = 300;

    private static final String RESET = "share.auto.offset.reset";

    /** Unlike every other way to consume, a new share group prints none of the existing records by default. */
    void explainStart(GroupAdmin admin, String groupId) {
        try {
            admin.describeGroup(groupId);
        } catch (TidemarkException e) {
            if (e.code() == ErrorCode.ERROR_CODE_GROUP_NOT_FOUND && hasDefaultStart(admin, groupId)) {
                terminal.news(
                        "share group " + Printable.inline(groupId) + " is new, so it starts at the end of the topic;"
                                + " to read earlier records, stop it and use 'tidemark group reset'");
            }
        }
    }

    private static boolean hasDefaultStart(GroupAdmin admin, String groupId) {
        ListGroupConfigsResponse configs = admin.listGroupConfigs();
        return configs.getSupported()
                && !configs.getHiddenGroupIdsList().contains(groupId)
                && configs.getGroupsList().stream()
                        .noneMatch(group -> group.getGroupId().equals(groupId) && group.containsConfigs(RESET));
    }

    /** Runs until {@code recordsMax} records are printed, it is stopped or the output fails. Returns the exit code. */
    int copy(ShareConsumer consumer, String topic, long recordsMax, BooleanSupplier isStopped) throws IOException {
        consumer.subscribe(List.of(topic));
        ExecutorService printer = Executors.newSingleThreadExecutor(task -> {
            Thread thread = new Thread(task, "tidemark-share-output");
            thread.setDaemon(true);
            return thread;
        });
        long printed = 0;
        boolean isAccepted = true;
        try {
            while (printed < recordsMax && !isStopped.getAsBoolean() && !terminal.isOutputGone()) {
                List<ShareRecord> polled = consumer.poll(POLL);
                List<ShareRecord> records = polled.subList(0, (int) Math.min(polled.size(), recordsMax - printed));
                polled.subList(records.size(), polled.size()).forEach(consumer::giveBack);
                boolean isPrinted = false;
                try {
                    isPrinted = await(printer.submit(() -> print(records)), consumer, records, isStopped);
                } finally {
                    if (!isPrinted) {
                        records.forEach(consumer::giveBack);
                    }
                }
                if (isPrinted) {
                    records.forEach(record -> consumer.acknowledge(record, Acknowledgement.ACCEPT));
                    isAccepted &= commit(consumer);
                    printed += records.size();
                }
            }
        } finally {
            printer.shutdown();
        }
        return isAccepted ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    /** Returns whether the output has taken the records. */
    private boolean print(List<ShareRecord> records) throws IOException {
        for (ShareRecord record : records) {
            writer.write(record.record());
        }
        out.flush();
        return !terminal.isOutputGone();
    }

    /** Renews the locks while a slow reader blocks the output. Returns whether the records are printed. */
    private boolean await(
            Future<Boolean> printing, ShareConsumer consumer, List<ShareRecord> records, BooleanSupplier isStopped)
            throws IOException {
        boolean renews = true;
        while (true) {
            try {
                return printing.get(RENEW_MS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException blocked) {
                if (isStopped.getAsBoolean()) {
                    return false;
                } else if (renews) {
                    records.forEach(record -> consumer.acknowledge(record, Acknowledgement.RENEW));
                    renews = commit(consumer);
                }
            } catch (ExecutionException failed) {
                if (failed.getCause() instanceof RuntimeException cause) {
                    throw cause;
                }
                throw new IOException("print a record: " + failed.getCause(), failed);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while printing");
            }
        }
    }

    /** A leader change must not end a worker. */
    private boolean commit(ShareConsumer consumer) {
        try {
            consumer.commitSync();
            return true;
        } catch (TidemarkException e) {
            terminal.warn("failed to " + e.getMessage());
            return false;
        }
    }
}
