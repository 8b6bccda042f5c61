// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.transaction;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.wire.ReservedNames;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description =
                "List the transactional ids with the state of their latest transaction. Exits with 3 if a coordinator is offline.")
final class TransactionList implements Callable<Integer> {

    private final Session session;

    @Option(
            names = "--older-than",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description = "Only unfinished transactions that began longer ago, such as 5m; 0 for all unfinished ones.")
    private @Nullable Long olderThanMs;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    TransactionList(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ListTransactionsRequest.Builder filter = ListTransactionsRequest.newBuilder();
        if (olderThanMs != null) {
            filter.addAllStates(TransactionRow.UNFINISHED);
            if (olderThanMs > 0) {
                filter.setMinDurationMs(olderThanMs);
            }
        }
        List<TransactionRow> rows;
        long offline;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            rows = admin.transactions().list(filter.build()).stream()
                    .map(TransactionRow::of)
                    .toList();
            offline = offlineCoordinators(admin);
        }
        if (output.isJson()) {
            session.terminal().json(Map.of("transactions", rows));
        } else {
            TransactionRow.table(rows).print(session.terminal());
        }
        if (offline > 0) {
            session.terminal()
                    .warn("the list is incomplete: " + offline + " partition(s) of " + ReservedNames.TRANSACTION_TOPIC
                            + " have no leader; see 'tidemark cluster health'");
        }
        return offline > 0 ? ExitCode.UNHEALTHY : ExitCode.OK;
    }

    private static long offlineCoordinators(Admin admin) {
        try {
            return admin.describeTopics(List.of(ReservedNames.TRANSACTION_TOPIC)).get(0).getPartitionsList().stream()
                    .filter(partition -> partition.getLeader() < 0)
                    .count();
        } catch (TidemarkException e) {
            // The topic does not exist before the first transaction, and an application's user may not describe it.
            if (e.code() == ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION
                    || e.code() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                return 0;
            }
            throw e;
        }
    }
}
