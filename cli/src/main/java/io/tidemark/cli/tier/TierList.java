// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import io.tidemark.cli.backup.BackupText;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.TierClient;
import io.tidemark.metadata.image.Uuids;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "list", description = "List the topics that this or any other cluster has in this cluster's store.")
final class TierList implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** {@code own} is true for a topic of the cluster that was asked. */
    record Row(
            String name,
            String topicId,
            String clusterId,
            String tierId,
            boolean own,
            int partitions,
            long uploadedMs) {}

    TierList(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        List<Row> rows;
        try (TierClient tier = new TierClient(cluster.clientConfig(Map.of()))) {
            String ownId = tier.describe().getTierId();
            rows = tier.listTopics().stream()
                    .map(topic -> new Row(
                            topic.getName(),
                            Uuids.of(topic.getTopicId()).toString(),
                            topic.getClusterId(),
                            topic.getTierId(),
                            topic.getTierId().equals(ownId),
                            topic.getPartitionCount(),
                            topic.getUploadedMs()))
                    .sorted(Comparator.comparing(Row::name).thenComparingLong(Row::uploadedMs))
                    .toList();
        }
        ForeignObjects foreign;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            foreign = new ForeignObjects(admin);
        }
        if (output.isJson()) {
            session.terminal().json(new TreeMap<>(Map.of("topics", rows, "uses", foreign.uses())));
        } else {
            Table table = new Table("TOPIC", "TOPIC ID", "CLUSTER", "PARTITIONS", "UPLOADED");
            rows.forEach(row -> table.row(
                    row.name(),
                    row.topicId(),
                    row.own() ? "this one" : row.clusterId(),
                    row.partitions(),
                    BackupText.time(row.uploadedMs())));
            table.print(session.terminal());
            foreign.print(
                    rows.stream().filter(row -> !row.own()).map(Row::tierId).toList(), session.terminal());
        }
        return ExitCode.OK;
    }
}
