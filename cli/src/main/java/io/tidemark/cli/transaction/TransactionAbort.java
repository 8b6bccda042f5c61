// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.transaction;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "abort",
        description = "Abort an open transaction as its timeout would. Its producer's commit then fails."
                + " Waits for its markers up to the client setting default.api.timeout.ms.")
final class TransactionAbort implements Callable<Integer> {
    private static final long POLL_MS = 50;

    private final Session session;

    @Parameters(paramLabel = "ID", description = "Transactional id.")
    private String transactionalId = "";

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    TransactionAbort(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws InterruptedException {
        String subject = "the transaction of " + Printable.inline(transactionalId);
        boolean isAborted;
        ClientConfig config = cluster.clientConfig(Map.of());
        try (Admin admin = session.clients().admin(config)) {
            TransactionInfo info = admin.transactions().describe(transactionalId);
            if (info.getState() != TransactionState.TRANSACTION_STATE_ONGOING) {
                throw CommandException.failed("cannot abort " + subject + ": it is "
                        + TransactionRow.of(info).state() + ", not ongoing"
                        + (TransactionRow.UNFINISHED.contains(info.getState())
                                ? "; its outcome is final and waits for a partition, see 'tidemark cluster health'"
                                : ""));
            }
            isAborted = consent.isGiven(session.terminal(), "abort " + subject + " and discard its records");
            if (isAborted) {
                admin.transactions().abort(info);
                awaitMarkers(admin, info, subject, config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS));
            }
        }
        if (output.isJson()) {
            session.terminal().json(new Result(transactionalId, isAborted));
        } else if (isAborted) {
            session.terminal().line("Aborted " + subject + ".");
        }
        return ExitCode.OK;
    }

    /** The coordinator responds once it has stored the decision. Readers and retention wait for the markers. */
    private void awaitMarkers(Admin admin, TransactionInfo aborted, String subject, int timeoutMs)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (true) {
            TransactionInfo now = admin.transactions().describe(transactionalId);
            if (now.getState() != TransactionState.TRANSACTION_STATE_PREPARE_ABORT
                    || now.getStartTimeMs() != aborted.getStartTimeMs()) {
                return;
            }
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw CommandException.failed(subject + " can no longer commit, but has not ended after " + timeoutMs
                        + " ms: a partition or group has not stored its marker. The coordinator keeps trying; see"
                        + " 'tidemark transaction describe' and 'tidemark cluster health'");
            }
            Thread.sleep(POLL_MS);
        }
    }

    private record Result(String transactionalId, boolean aborted) {}
}
