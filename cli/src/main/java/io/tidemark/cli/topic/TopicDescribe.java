// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.diagnostics.ReplicaReasons;
import io.tidemark.diagnostics.ReplicaReports;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description =
                "Print each partition's leader, replicas, in-sync replicas and eligible leader replicas, and why others"
                        + " are not in sync: down, fenced, disk failed, catching up with rate and time left, slow. With"
                        + " filters, prints only partitions that match at least one. A tiered partition also has its local and remote"
                        + " sizes and the bytes that are not uploaded yet.",
        footer = {"", "Use -o wide to see epochs and -o json to see configs."})
final class TopicDescribe implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "NAME", arity = "0..*", description = "Topics. Default: all.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private PartitionFilter filter = new PartitionFilter();

    @Option(
            names = "--measure",
            paramLabel = "MS",
            converter = Units.Millis.class,
            defaultValue = "1000",
            description = "How long to sample lagging replicas to measure their catch-up rate; 0 to skip."
                    + " Default: ${DEFAULT-VALUE}.")
    private long measureMs;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    TopicDescribe(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            List<TopicDescription> all = admin.describeTopics(names);
            all.forEach(TopicText::requireFound);
            List<TopicDescription> topics = filter.apply(all);
            ReplicaReasons why = reasons(admin, topics);
            Map<TopicPartition, TierUse> tiers = TierUse.query(admin, topics, session.terminal());
            if (output.isJson()) {
                List<TopicJson> described = topics.stream()
                        .map(topic -> TopicJson.of(topic, why, tiers))
                        .toList();
                session.terminal().json(Map.of("topics", described));
            } else {
                for (TopicDescription topic : topics) {
                    TopicText.lines(topic, why, tiers, output.isWide()).forEach(session.terminal()::line);
                    TopicText.configNotes(topic).forEach(session.terminal()::line);
                }
            }
        }
        return ExitCode.OK;
    }

    private ReplicaReasons reasons(Admin admin, List<TopicDescription> topics) {
        DescribeClusterResponse brokers = admin.describeCluster();
        ReplicaReports first = ReplicaReports.ask(admin, brokers, topics);
        if (measureMs <= 0 || !first.isAnyBehind()) {
            return new ReplicaReasons(brokers, first, first);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(measureMs));
        return new ReplicaReasons(brokers, first, ReplicaReports.ask(admin, brokers, topics));
    }
}
