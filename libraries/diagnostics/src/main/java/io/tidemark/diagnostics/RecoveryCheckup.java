// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.admin.DrillTopics;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.Names;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Judges the cluster as a whole: a backup is required, and a second site is a choice. Pure. */
record RecoveryCheckup(BackupCheckup backups, boolean hasMirrors, DescribeClusterResponse cluster) {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[?(::|(0:){7})1]?");

    /**
     * The findings with that judgement. Without any mirror, it replaces the warning of each topic that has a backup.
     *
     * @param topics all topics of the cluster
     */
    List<Finding> summarize(List<Finding> findings, List<TopicDescription> topics) {
        if (!backups.isSupported()) {
            return findings;
        }
        // A standby's topics are backed up at their source.
        List<TopicDescription> own = topics.stream()
                .filter(topic ->
                        !ReservedNames.isInternalTopic(topic.getName()) && !DrillTopics.isDrillTopic(topic.getName()))
                .filter(topic -> !isCopy(topic) && topic.getStatus().getState() != TopicState.TOPIC_STATE_RESTORING)
                .toList();
        List<String> stopped = topics.stream()
                .filter(backups::hasStopped)
                .map(TopicDescription::getName)
                .toList();
        List<Finding> all = new ArrayList<>(findings);
        boolean isAlone = !hasMirrors && topics.stream().noneMatch(RecoveryCheckup::isCopy);
        if (own.isEmpty() && isAlone) {
            if (!isLocal()) {
                all.add(new Finding(
                        FindingCode.CLUSTER_NOT_BACKED_UP,
                        Resource.CLUSTER,
                        "has no topic yet, so it cannot show whether a backup runs",
                        "create a topic, and run this command again after a few seconds"));
            }
        } else if (!own.isEmpty() && own.stream().noneMatch(backups::isRecent)) {
            if (!isLocal()) {
                all.add(new Finding(
                        FindingCode.CLUSTER_NOT_BACKED_UP,
                        Resource.CLUSTER,
                        "has no recent backup of any topic, so nothing undoes a deletion or the loss of its disks",
                        "start 'tidemark backup run --follow', or read the log of the one that should run"));
            }
        } else if (!stopped.isEmpty() && !isLocal()) {
            all.add(new Finding(
                    FindingCode.CLUSTER_NOT_BACKED_UP,
                    Resource.CLUSTER,
                    "has a continuous backup that has stopped reporting, so it may lack the new records of "
                            + Names.brief(stopped),
                    "read its log, as with 'journalctl -u tidemark-backup', and start it again"));
        } else if (isAlone) {
            Set<Resource> covered = own.stream()
                    .filter(topic -> backups.isRecent(topic) && !SiteCheckup.isSetAside(topic))
                    .map(topic -> Resource.topic(topic.getName()))
                    .collect(Collectors.toSet());
            all.removeIf(finding ->
                    finding.code() == FindingCode.TOPIC_NOT_MIRRORED && covered.contains(finding.resource()));
            all.add(notMirrored());
        }
        return all;
    }

    private static boolean isCopy(TopicDescription topic) {
        return topic.getStatus().getState() == TopicState.TOPIC_STATE_MIRROR;
    }

    private static Finding notMirrored() {
        return new Finding(
                FindingCode.CLUSTER_NOT_MIRRORED,
                Resource.CLUSTER,
                "has no mirror: if it is lost, clients wait until a new cluster has restored a backup from elsewhere."
                        + " With a mirror at a second site, they would continue there after a failover",
                "to add one, run 'tidemark mirror create' on a cluster at that site");
    }

    /** A cluster on loopback is for development, where the warning of each topic is enough. */
    private boolean isLocal() {
        return cluster.getBrokersList().stream()
                .allMatch(broker ->
                        LOOPBACK.matcher(broker.getEndpoint().getHost()).matches());
    }
}
