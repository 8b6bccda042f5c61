// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.console.http.Query;
import io.tidemark.console.record.RecordRoutes;
import io.tidemark.console.schema.RecordDecoder;
import io.tidemark.console.source.Cached;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.source.Topology;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.DoctorReport;
import io.tidemark.diagnostics.MirrorProgress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The JSON routes by name, and how long each result is shared. */
public final class Routes {
    private static final Duration STATUS_AGE = Duration.ofSeconds(2);

    /** The doctor's checks make one request per topic. */
    private static final Duration DOCTOR_AGE = Duration.ofSeconds(10);

    private static final Duration TRANSACTIONS_AGE = Duration.ofSeconds(1);

    private Routes() {}

    /** Every route. */
    public static Map<String, Function<Query, Object>> of(ClusterSource source) {
        var health = new Cached<>(STATUS_AGE, () -> FindingGroup.of(new Diagnostics(source.admin()).health()));
        var doctor = new Cached<>(DOCTOR_AGE, () -> report(source, List.of()));
        var quorum = new Cached<>(STATUS_AGE, () -> source.admin().checkQuorum());
        var mirrors = new Cached<>(
                STATUS_AGE, () -> MirrorProgress.ofAll(source.admin().mirrors()));
        var backups = new Cached<>(STATUS_AGE, () -> source.admin().describeBackups());
        TopicViews topics = new TopicViews(source);
        var transactions = new Cached<>(
                TRANSACTIONS_AGE, () -> OpenTransactions.read(source.admin().transactions()));
        GroupViews groups = new GroupViews(source, transactions);

        Map<String, Function<Query, Object>> routes = new TreeMap<>(ofTopology(source::topology));
        routes.put("health", query -> health.get());
        routes.put("protection", query -> ProtectionView.of(doctor.get(), query));
        routes.put("checklist", query -> report(source, List.of(query.required("name")))
                .topics());
        routes.put("disks", query -> source.usage().disks());
        routes.put("topics", topics::list);
        routes.put("topic", topics::summary);
        routes.put("partitions", topics::partitions);
        routes.put("configs", topics::configs);
        routes.put("retractions", query -> RetractionRows.of(source.retractions(query.required("name")), query));
        routes.putAll(new RecordRoutes(source, RecordDecoder.NONE).byName());
        routes.put("transactions", query -> transactions.get().page(query));
        routes.put("groups", groups::list);
        routes.put("group", groups::detail);
        routes.put("quorum", query -> QuorumStatus.of(quorum.get()));
        routes.put("mirrors", query -> MirrorsView.of(mirrors.get(), query));
        routes.put("backups", query -> BackupsView.of(source.topology(), backups.get(), query));
        return routes;
    }

    /** The routes that need only metadata, so that no slow check delays them. */
    public static Map<String, Function<Query, Object>> ofTopology(Supplier<Topology> topology) {
        return Map.of(
                "cluster",
                query -> ClusterTotals.of(topology.get()),
                "map",
                query -> MapView.of(topology.get(), query));
    }

    private static DoctorReport report(ClusterSource source, List<String> topics) {
        return new Diagnostics(source.admin()).report(topics, Diagnostics.BACKUP_MAX_AGE);
    }
}
