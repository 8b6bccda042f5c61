// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.control.RackSpread;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.BalancerWait;
import io.tidemark.v1.RestoreDrillResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Computes the cluster-wide gauges from the metadata, so they include partitions whose brokers are all down. */
public final class ClusterSamples {
    private ClusterSamples() {}

    private record Backup(String topic, BackupStatus status) {}

    /** The gauges of an image, with at most {@code detailLimit} backup ages and as many restore drills. */
    public static Samples of(ClusterImage image, long wallMs, int detailLimit) {
        Samples out = new Samples();
        List<PartitionImage> all = livePartitions(image).toList();
        out.add(Metric.CLUSTER_PARTITIONS, all.size());
        out.add(Metric.CLUSTER_PARTITIONS_LEADERLESS, count(all, each -> !each.hasLeader()));
        out.add(
                Metric.CLUSTER_PARTITIONS_UNDER_REPLICATED,
                count(
                        all,
                        each -> inSync(each)
                                < each.replicas().size() - each.adding().size()));
        out.add(Metric.CLUSTER_PARTITIONS_AT_MIN_ISR, count(all, ClusterSamples::isAtMinimum));
        out.add(Metric.CLUSTER_PARTITIONS_UNDER_MIN_ISR, count(all, each -> !acceptsWrites(each)));
        out.add(
                Metric.CLUSTER_PARTITIONS_ONE_SITE,
                Sites.primary(image) == null ? 0 : count(all, each -> isInOneSite(image, each)));
        out.add(
                Metric.CLUSTER_PARTITIONS_REASSIGNING,
                count(all, each -> !each.adding().isEmpty() || !each.removing().isEmpty()));
        out.add(Metric.PARTITIONS_RACK_BROKEN, RackSpread.broken(image).size());
        out.add(Metric.BROKERS, image.brokers().size());
        out.add(Metric.BROKERS_FENCED, count(image.brokers().values(), BrokerImage::fenced));
        out.add(Metric.BROKERS_DEMOTED, Demotion.all(image).size());
        out.add(
                Metric.BROKERS_DECOMMISSIONED,
                image.rows(BalancerCommands.DECOMMISSIONS).size());
        out.add(Metric.BALANCER_MOVES, BalancerCommands.running(image).size());
        out.add(
                Metric.BALANCER_BLOCKED,
                count(BalancerCommands.status(image).getWaitsList(), BalancerWait::getBlocked));
        addBackups(image, wallMs, detailLimit, out);
        return out;
    }

    static Stream<PartitionImage> livePartitions(ClusterImage image) {
        return image.topics().values().stream()
                .filter(topic -> !topic.isDeleted())
                .flatMap(topic -> topic.partitions().stream());
    }

    private static void addBackups(ClusterImage image, long wallMs, int detailLimit, Samples out) {
        List<Backup> backups = new ArrayList<>();
        image.rows(BackupCommands.TABLE).forEach((topicId, status) -> {
            TopicImage topic = image.topics().get(topicId);
            if (topic != null && !topic.isDeleted()) {
                backups.add(new Backup(topic.name(), status));
            }
        });
        // Each series has its own order, so that the limit hides neither the oldest backup nor a failed drill.
        List<Backup> ages = backups.stream()
                // A withdrawn backup counts from 1970, so that its alert fires.
                .filter(backup -> backup.status().getRestorableUntilMs() > 0
                        || !backup.status().getLocationId().isEmpty())
                .sorted(Comparator.comparingLong(backup -> backup.status().getRestorableUntilMs()))
                .toList();
        List<Backup> drills = backups.stream()
                .filter(backup -> backup.status().hasDrill())
                .sorted(Comparator.comparing(
                        backup -> backup.status().getDrill().getPassed()))
                .toList();
        ages.stream()
                .limit(detailLimit)
                .forEach(backup -> out.add(
                        Metric.TOPIC_BACKUP_AGE_SECONDS,
                        Ages.seconds(backup.status().getRestorableUntilMs(), wallMs),
                        backup.topic()));
        drills.stream()
                .limit(detailLimit)
                .forEach(backup -> out.add(
                        Metric.TOPIC_RESTORE_DRILL_PASSED,
                        backup.status().getDrill().getPassed(),
                        backup.topic()));
        out.add(Metric.SCRAPE_OMITTED, Math.max(0, Math.max(ages.size(), drills.size()) - detailLimit), "backups");
        if (!ages.isEmpty()) {
            out.add(Metric.RESTORE_DRILL_AGE_SECONDS, secondsSincePassed(backups, BackupStatus::getDrill, wallMs));
            out.add(Metric.PRUNE_AGE_SECONDS, secondsSincePassed(backups, BackupStatus::getPrune, wallMs));
        }
    }

    /** A job that has never succeeded counts from 1970, so that its alert fires. */
    private static double secondsSincePassed(
            List<Backup> backups, Function<BackupStatus, RestoreDrillResult> job, long wallMs) {
        long passedMs = backups.stream()
                .map(backup -> job.apply(backup.status()))
                .mapToLong(last -> last.getPassed() ? last.getTimeMs() : last.getLastPassedMs())
                .max()
                .orElse(0);
        return Ages.seconds(passedMs, wallMs);
    }

    private static boolean acceptsWrites(PartitionImage partition) {
        return partition.hasLeader() && partition.meetsMinimum(partition.isr());
    }

    private static boolean isAtMinimum(PartitionImage partition) {
        List<Integer> isr = partition.isr();
        return acceptsWrites(partition)
                && isr.stream()
                        .anyMatch(lost -> !partition.meetsMinimum(
                                isr.stream().filter(id -> !id.equals(lost)).toList()));
    }

    /** A partition that was placed in one site has lost nothing; {@link Metric#PARTITIONS_RACK_BROKEN} and the doctor cover it. */
    private static boolean isInOneSite(ClusterImage image, PartitionImage partition) {
        List<Integer> settled = partition.replicas().stream()
                .filter(id -> !partition.adding().contains(id))
                .toList();
        // The brokers of a site that is lost permanently get unregistered, and then have no rack.
        boolean wasSpread =
                sitesOf(image, settled.stream()) > 1 || !settled.stream().allMatch(image.brokers()::containsKey);
        return partition.hasLeader() && sitesOf(image, partition.isr().stream()) < 2 && wasSpread;
    }

    private static long sitesOf(ClusterImage image, Stream<Integer> brokerIds) {
        return brokerIds
                .flatMap(id -> Stream.ofNullable(image.brokers().get(id)))
                .map(BrokerImage::rack)
                .filter(rack -> !rack.isEmpty())
                .distinct()
                .count();
    }

    private static int inSync(PartitionImage partition) {
        return partition.hasLeader() ? partition.isr().size() : 0;
    }

    private static <T> long count(Collection<T> all, Predicate<T> condition) {
        return all.stream().filter(condition).count();
    }
}
