// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.DrillTopics;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ReservedNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks a running cluster. Every method blocks, and throws {@link io.tidemark.client.TidemarkException} if the cluster
 * cannot be described. Thread-safe.
 */
public final class Diagnostics {
    /** The default age above which a backup is not recent: a daily backup, plus time to run it. */
    public static final Duration BACKUP_MAX_AGE = Duration.ofHours(26);

    private final Admin admin;

    /** Uses the given client, which the caller closes. */
    public Diagnostics(Admin admin) {
        this.admin = admin;
    }

    /** The current problems of the quorum, the brokers and the partitions; empty if the cluster is healthy. */
    public List<Finding> health() {
        QuorumHealth quorum = QuorumHealth.check(admin);
        DescribeClusterResponse cluster = admin.describeCluster();
        List<TopicDescription> topics = describe(quorum, cluster, List.of());
        List<Finding> findings = new ArrayList<>(ClusterHealth.problems(quorum, cluster, topics));
        findings.addAll(quorum.cutOff(cluster, admin::lacksController));
        findings.addAll(quorum.nonVoters(cluster, this::hasQuorumRole));
        findings.addAll(quorum.neededSites(BrokerSites.of(cluster)));
        findings.addAll(DiskCheckup.problems(admin, cluster));
        return SiteHealth.summarize(findings, cluster, topics);
    }

    /** A node that started without a quorum cannot list topics, which must not hide the findings about the quorum. */
    private List<TopicDescription> describe(QuorumHealth quorum, DescribeClusterResponse cluster, List<String> topics) {
        return quorum.isDown() && (cluster.getStarting() || (topics.isEmpty() && cluster.getBrokersCount() == 0))
                ? List.of()
                : admin.describeTopics(topics);
    }

    /** False for a broker that does not respond, which other checks report. */
    private boolean hasQuorumRole(NodeAddress broker) {
        try {
            return admin.hasQuorumRole(broker);
        } catch (TidemarkException e) {
            return false;
        }
    }

    /**
     * The current problems, risky settings, and the failures that the quorum and each topic tolerate.
     *
     * @param topics the topics to check; all if empty
     * @param backupMaxAge the age above which a backup is not recent
     */
    public List<Finding> doctor(List<String> topics, Duration backupMaxAge) {
        return report(topics, backupMaxAge).findings();
    }

    /** Like {@link #doctor(List, Duration)}, and evaluates the checklist for each topic. Internal topics have to be named. */
    public DoctorReport report(List<String> topics, Duration backupMaxAge) {
        QuorumHealth quorum = QuorumHealth.check(admin);
        DescribeClusterResponse cluster = admin.describeCluster();
        List<Finding> findings = nodes(quorum, cluster, topics);
        BrokerSites layout = BrokerSites.of(cluster);
        DescribeBackupsResponse recorded = admin.describeBackups();
        long nowMs = recorded.getWallTimeMs() > 0 ? recorded.getWallTimeMs() : System.currentTimeMillis();
        findings.addAll(SecurityCheckup.run(admin, cluster, quorum, nowMs));
        BackupCheckup backups = new BackupCheckup(recorded, backupMaxAge);
        boolean hasQuorum = findings.stream().noneMatch(finding -> finding.code() == FindingCode.QUORUM_NO_LEADER);
        SiteCheckup sites = SiteCheckup.of(admin, recorded, hasQuorum);
        List<TopicDescription> described = describe(quorum, cluster, topics).stream()
                .filter(topic -> !topics.isEmpty() || !DrillTopics.isDrillTopic(topic.getName()))
                .toList();
        findings.addAll(BalancerCheckup.run(admin.describeBalancer(), described));
        // Topics with equal overrides have equal effective configs, so a few requests serve thousands of topics.
        Map<List<String>, Map<String, String>> configsByOverrides = new HashMap<>();
        Function<TopicDescription, Map<String, String>> configsOf = topic ->
                configsByOverrides.computeIfAbsent(TopicCheckup.overrides(topic), unused -> configs(topic.getName()));
        List<TopicDescription> all = topics.isEmpty() ? described : describe(quorum, cluster, List.of());
        Function<TopicDescription, Optional<Finding>> groups = groupsCheck(backups, all);
        Set<Resource> fullBrokers = DiskCheckup.fullBrokers(findings);
        for (TopicDescription topic : described) {
            findings.addAll(new TopicCheckup(topic, configsOf.apply(topic), layout.racks())
                    .run(fullBrokers, layout.spansSites()));
            findings.addAll(backups.run(topic));
            groups.apply(topic).ifPresent(findings::add);
            findings.addAll(sites.run(topic, layout));
        }
        findings.addAll(recorded.getSupported() ? ErasureCheckup.run(admin, topics, nowMs) : List.of());
        TransactionCheckup.durability(described, configsOf).ifPresent(findings::add);
        // The listings would wait for a broker that does not respond.
        if (findings.stream().noneMatch(finding -> finding.code() == FindingCode.BROKER_UNREACHABLE)) {
            findings.addAll(coordinators(described, topics.isEmpty(), nowMs));
        }
        Optional<SiteSafety> twoSites = Optional.of(layout)
                .filter(BrokerSites::spansSites)
                .map(unused -> new SiteSafety(
                        layout,
                        quorum,
                        all,
                        name -> quorum.isDown() || admin.security().mayDescribeTopic(name)));
        twoSites.ifPresent(each -> findings.addAll(each.findings(described)));
        Map<Resource, List<Finding>> byResource = findings.stream().collect(Collectors.groupingBy(Finding::resource));
        ReplicaSafety replicas = new ReplicaSafety(quorum.withVoters(layout.racks()), quorum);
        List<TopicSafety> safety = described.stream()
                .filter(topic -> !topics.isEmpty() || !ReservedNames.isInternalTopic(topic.getName()))
                .sorted(Comparator.comparing(TopicDescription::getName))
                .map(topic -> new Checklist(
                        topic,
                        byResource.getOrDefault(Resource.topic(topic.getName()), List.of()),
                        backups.status(topic),
                        replicas,
                        nowMs))
                .map(checklist -> twoSites.map(checklist::answer).orElseGet(checklist::answer))
                .toList();
        List<Finding> judged = new RecoveryCheckup(backups, sites.hasMirrors(), cluster).summarize(findings, all);
        return new DoctorReport(nowMs, quorum.isDown(), SiteHealth.summarize(judged, cluster, described), safety);
    }

    private List<Finding> nodes(QuorumHealth quorum, DescribeClusterResponse cluster, List<String> topics) {
        List<Finding> findings = new ArrayList<>(QuorumCheckup.run(
                quorum.voters().size(), quorum.voters().size() - quorum.live().size()));
        findings.addAll(ClusterHealth.problems(quorum, cluster, List.of()));
        findings.addAll(quorum.cutOff(cluster, admin::lacksController));
        findings.addAll(quorum.nonVoters(cluster, this::hasQuorumRole));
        findings.addAll(BrokerCheckup.run(admin, cluster, topics));
        return findings;
    }

    private List<Finding> coordinators(List<TopicDescription> described, boolean isAll, long nowMs) {
        List<Finding> findings = new ArrayList<>();
        Set<String> names = described.stream().map(TopicDescription::getName).collect(Collectors.toSet());
        if (names.contains(ReservedNames.TRANSACTION_TOPIC)) {
            TransactionCheckup.oldTransactions(admin, nowMs).ifPresent(findings::add);
        }
        if (isAll || names.contains(ReservedNames.OFFSETS_TOPIC)) {
            findings.addAll(DeadLetterCheckup.run(admin));
        }
        return findings;
    }

    /** The reasons not to stop a node now; empty if reads, writes with acks=all, the quorum and both sites would continue. */
    public List<Finding> stopBlockers(int nodeId) {
        QuorumHealth quorum = QuorumHealth.check(admin);
        DescribeClusterResponse cluster = admin.describeCluster();
        return StopCheck.blockers(nodeId, describe(quorum, cluster, List.of()), quorum, BrokerSites.of(cluster));
    }

    /** The topic of group offsets is not listed if the cluster has had no group, or if the caller may not see it. */
    private Function<TopicDescription, Optional<Finding>> groupsCheck(
            BackupCheckup backups, List<TopicDescription> all) {
        for (TopicDescription offsets : all) {
            if (offsets.getName().equals(BackupCheckup.GROUP_OFFSETS)) {
                return topic -> backups.groups(topic, offsets);
            }
        }
        boolean isHidden = all.stream().anyMatch(backups::isRecent)
                && !admin.security().mayDescribeTopic(BackupCheckup.GROUP_OFFSETS);
        return isHidden ? backups::hiddenGroups : topic -> Optional.empty();
    }

    private Map<String, String> configs(String topic) {
        Map<String, String> configs = new TreeMap<>();
        admin.describeConfigs(topic).forEach(entry -> configs.put(entry.getName(), entry.getValue()));
        return configs;
    }
}
