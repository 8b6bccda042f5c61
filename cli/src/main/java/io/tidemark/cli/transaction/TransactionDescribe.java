// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.transaction;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.TransactionInfo;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = "Show an id's latest transaction, and the partitions and groups that wait for its outcome.")
final class TransactionDescribe implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "ID", description = "Transactional id.")
    private String transactionalId = "";

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    TransactionDescribe(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        TransactionInfo info;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            info = admin.transactions().describe(transactionalId);
        }
        TransactionRow row = TransactionRow.of(info);
        List<TopicPartition> partitions = info.getPartitionsList().stream()
                .flatMap(topic ->
                        topic.getPartitionsList().stream().map(number -> new TopicPartition(topic.getTopic(), number)))
                .sorted()
                .toList();
        if (output.isJson()) {
            session.terminal().json(new Description(row, partitions, info.getGroupsList()));
        } else {
            TransactionRow.table(List.of(row)).print(session.terminal());
            print("Partitions", partitions);
            print("Groups", info.getGroupsList());
        }
        return ExitCode.OK;
    }

    private record Description(
            @Json.Inline TransactionRow transaction, List<TopicPartition> partitions, List<String> groups) {}

    private void print(String label, List<?> names) {
        if (!names.isEmpty()) {
            session.terminal()
                    .line(label + ": "
                            + Printable.inline(
                                    names.stream().map(String::valueOf).collect(Collectors.joining(", "))));
        }
    }
}
