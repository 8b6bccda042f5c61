// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.NodePages;
import io.tidemark.chaos.runner.Run;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.QuotaChange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/** Runs cases on one cluster and judges them. */
public final class ShareRun implements AutoCloseable {
    private static final Duration WINDOW = Duration.ofSeconds(4);
    private static final Duration BASELINE = Duration.ofSeconds(2);
    private static final Duration SCRAPE_INTERVAL = Duration.ofMillis(300);

    private final Run run;
    private final SharedCluster cluster;
    private final int scale;
    private final Map<Protocol, Tenant> tenants = new EnumMap<>(Protocol.class);
    private boolean prepared;

    private record Tenant(TenantClients clients, TenantTraffic traffic, double baseline) {}

    /**
     * The result of one case.
     *
     * @param failures empty unless the case failed
     * @param reachedLimit false if the node's metrics never showed the limit, so that the case proves nothing about it
     * @param keptPercent the tenant's throughput relative to that on the quiet cluster
     * @param requests those of the greedy caller
     * @param disturbedNodes whether further cases need a new cluster, as after a node was fenced
     */
    record Result(
            List<String> failures, boolean reachedLimit, long keptPercent, long requests, boolean disturbedNodes) {}

    /** Starts the cluster. {@code scale} is the memory of its nodes in multiples of the small profile's. */
    public ShareRun(Run run, ClusterSetup setup, int scale) throws IOException {
        this.run = run;
        this.cluster = new SharedCluster(run, setup);
        this.scale = scale;
    }

    /** The cases that a protocol has, in the order in which to run them. */
    public static List<String> names(Protocol protocol) {
        return ShareCase.all(1).stream()
                .filter(load -> load.requests().in(protocol) != null)
                .map(ShareCase::name)
                .toList();
    }

    /**
     * Floods until the limit is reached or {@code fillTime} has passed, and then for four more seconds in which the tenant
     * is measured. Returns whether the cluster is fit for another case.
     */
    public boolean apply(String name, Protocol protocol, Duration fillTime) throws IOException {
        Result result = measure(name, protocol, fillTime);
        report(name + " over " + protocol, result);
        return !result.disturbedNodes();
    }

    Result measure(String name, Protocol protocol, Duration fillTime) throws IOException {
        if (!prepared) {
            prepared = true;
            cluster.prepare();
        }
        ShareCase load = ShareCase.all(scale).stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        try {
            return apply(load, protocol, fillTime);
        } catch (RuntimeException failed) {
            return new Result(List.of(failed.toString()), false, 0, 0, true);
        }
    }

    private void report(String name, Result result) {
        String verdict = "passed";
        if (!result.failures().isEmpty()) {
            verdict = "FAILED: " + String.join("; ", result.failures());
            run.violation("TenantKeepsItsShare", name + " " + verdict);
        } else if (!result.reachedLimit()) {
            verdict = "INCONCLUSIVE: the limit was not reached; raise --fill-time";
            run.unproven(name + " " + verdict);
        }
        System.out.printf(
                Locale.ROOT,
                "%-30s %6d requests; tenant kept %3d %%; %s%n",
                name,
                result.requests(),
                result.keptPercent(),
                verdict);
    }

    private Result apply(ShareCase load, Protocol protocol, Duration fillTime) throws IOException {
        Tenant tenant = tenants.computeIfAbsent(protocol, this::warmUp);
        QuotaChange quota = load.quota();
        if (quota != null) {
            cluster.admin().security().alterQuotas(List.of(quota));
        }
        Result result = flood(load, protocol, tenant, fillTime);
        if (quota != null && !result.disturbedNodes()) {
            cluster.admin()
                    .security()
                    .alterQuotas(
                            List.of(quota.toBuilder().setRequestPercentage(0).build()));
        }
        return result;
    }

    private Tenant warmUp(Protocol protocol) {
        TenantClients clients = cluster.tenantClients(protocol);
        TenantTraffic traffic = new TenantTraffic(clients);
        CompletableFuture<Void> group = inBackground(() -> clients.startGroup(newName()));
        do {
            traffic.run(BASELINE);
        } while (!group.isDone());
        group.join();
        return new Tenant(clients, traffic, traffic.run(BASELINE));
    }

    private Result flood(ShareCase load, Protocol protocol, Tenant tenant, Duration fillTime) throws IOException {
        List<String> failures = new ArrayList<>();
        String before = NodePages.metrics(cluster.target());
        boolean reached = false;
        long keptPercent = 0;
        long requests;
        try (GreedyCaller greedy = cluster.flood(load, protocol)) {
            for (long startNanos = System.nanoTime();
                    !reached && System.nanoTime() - startNanos < fillTime.toNanos(); ) {
                LockSupport.parkNanos(SCRAPE_INTERVAL.toNanos());
                reached = shows(load, before);
            }
            var probes = Map.of(
                    "the administrator's command", inBackground(cluster::administer),
                    "the tenant's new client", inBackground(() -> startApplication(load, tenant)));
            try {
                keptPercent = Math.round(100 * tenant.traffic().run(WINDOW) / tenant.baseline());
            } catch (RuntimeException failed) {
                failures.add(failed.toString());
            }
            probes.forEach((what, probe) -> {
                try {
                    probe.join();
                } catch (CompletionException failed) {
                    failures.add(what + " failed: " + failed.getCause());
                }
            });
            reached = reached || shows(load, before);
            requests = greedy.sent();
        }
        if (tenant.baseline() == 0) {
            failures.add("the tenant had no throughput on the quiet cluster");
        } else if (keptPercent < load.keptMinPercent(protocol)) {
            failures.add("the tenant kept less than " + load.keptMinPercent(protocol) + " % of its throughput");
        }
        List<String> ofNodes = cluster.nodeFailures();
        failures.addAll(ofNodes);
        return new Result(failures, reached, keptPercent, requests, !ofNodes.isEmpty());
    }

    private boolean shows(ShareCase load, String before) {
        return !before.isEmpty() && load.evidence().shows(before, NodePages.metrics(cluster.target()));
    }

    private void startApplication(ShareCase load, Tenant tenant) {
        if (load.name().equals(ShareCase.PARTITIONS)) {
            try (Admin admin = Admin.create(cluster.tenant())) {
                admin.createTopic(newName(), 3, 3, Map.of());
            }
        }
        tenant.clients().startGroup(newName());
    }

    private static String newName() {
        return SharedCluster.TENANT + "-" + UUID.randomUUID();
    }

    private static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, started -> new Thread(started, "overload-probe").start());
    }

    @Override
    public void close() {
        try {
            tenants.values().forEach(tenant -> tenant.clients().close());
        } finally {
            cluster.close();
        }
    }
}
