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
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Prints the records that a share group gives to this member, and accepts them once they are printed: each at least once. */
record ShareReader(Terminal terminal, RecordWriter writer, OutputStream out) {
    private static final Duration POLL = Duration.ofMillis(500);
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
        long printed = 0;
        boolean isAccepted = true;
        while (printed < recordsMax && !isStopped.getAsBoolean() && !terminal.isOutputGone()) {
            List<ShareRecord> polled = consumer.poll(POLL);
            List<ShareRecord> records = polled.subList(0, (int) Math.min(polled.size(), recordsMax - printed));
            for (ShareRecord record : records) {
                writer.write(record.record());
            }
            out.flush();
            if (!terminal.isOutputGone()) {
                records.forEach(record -> consumer.acknowledge(record, Acknowledgement.ACCEPT));
                isAccepted &= commit(consumer);
                printed += records.size();
            }
        }
        return isAccepted ? ExitCode.OK : ExitCode.UNHEALTHY;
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
