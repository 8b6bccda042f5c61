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
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "abort",
        description = "Abort an open transaction as its timeout would. Its producer's commit then fails.")
final class TransactionAbort implements Callable<Integer> {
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
    public Integer call() {
        String subject = "the transaction of " + Printable.inline(transactionalId);
        boolean isAborted;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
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
            }
        }
        if (output.isJson()) {
            session.terminal().json(new Result(transactionalId, isAborted));
        } else if (isAborted) {
            session.terminal().line("Aborted " + subject + ".");
        }
        return ExitCode.OK;
    }

    private record Result(String transactionalId, boolean aborted) {}
}
