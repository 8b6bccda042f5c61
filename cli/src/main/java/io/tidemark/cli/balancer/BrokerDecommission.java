// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.balancer;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerBroker;
import io.tidemark.v1.BalancerWait;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeBalancerResponse;
import io.tidemark.v1.DescribeReplicasResponse;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.RemovedTierReplica;
import io.tidemark.v1.ReplicaDescription;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "decommission",
        description =
                "Have the controller move every replica off brokers. They get no new replica, even after a restart,"
                        + " until this is cancelled or they are unregistered. Refused if too few brokers or racks would remain.",
        footer = {
            "",
            "Examples:",
            "  tidemark broker decommission 4 5 --wait",
            "  tidemark broker decommission 4 5 --wait --unregister",
            "  tidemark broker decommission 4 5 --cancel"
        })
final class BrokerDecommission implements Callable<Integer> {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Session session;
    /** The brokers that have no log whose uploaded records the tier's store has yet to confirm. */
    private final Set<Integer> confirmedIds = new HashSet<>();

    /** The brokers that an earlier run has emptied, and may have confirmed. They matter where the cluster does not record that. */
    private final Set<Integer> presumedIds = new HashSet<>();

    @Parameters(paramLabel = "ID", arity = "1..*", description = "Broker ids.")
    private List<Integer> brokerIds = new ArrayList<>();

    @Option(
            names = "--wait",
            description =
                    "Wait until the brokers are empty. Exits with 3 and prints why if they are not, or if they could not check their records in the tier.")
    private boolean wait;

    @Option(
            names = "--unregister",
            description = "With --wait: also wait until the empty brokers have stopped, and unregister them.")
    private boolean unregister;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            converter = Units.SecondsAsMillis.class,
            defaultValue = "3600",
            description =
                    "Time limit for --wait, such as 90 or 10m; the moves continue after it. Default: ${DEFAULT-VALUE}.")
    private long timeoutMs;

    @Option(names = "--cancel", description = "Keep the brokers, and cancel the moves that are still running.")
    private boolean cancel;

    @Option(names = "--allow-fewer-racks", description = "Proceed although partitions will be in fewer racks.")
    private boolean allowFewerRacks;

    @Option(names = "--ignore-unknown", description = "Skip ids that the cluster does not know.")
    private boolean ignoreUnknown;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** @param state decommissioning, empty, unregistered or cancelled */
    private record Result(List<Integer> brokers, String state) {}

    BrokerDecommission(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        checkOptions();
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            if (cancel) {
                admin.alterBalancer(AlterBalancerRequest.newBuilder()
                        .addAllRecommission(brokerIds)
                        .build());
                return done("cancelled", "are not decommissioned.");
            }
            if (unregister) {
                admin.describeCluster().getBrokersList().stream()
                        .filter(BrokerDescription::getDecommissioned)
                        .forEach(broker -> presumedIds.add(broker.getBrokerId()));
            }
            long index = admin.alterBalancer(AlterBalancerRequest.newBuilder()
                    .addAllDecommission(brokerIds)
                    .setAllowFewerRacks(allowFewerRacks)
                    .setIgnoreUnknown(ignoreUnknown)
                    .build());
            return wait
                    ? await(admin, index)
                    : done("decommissioning", "will be emptied; see 'tidemark balancer status'.");
        }
    }

    private void checkOptions() {
        if (cancel && (wait || unregister || allowFewerRacks)) {
            throw CommandException.usage(
                    "--cancel cannot be combined with --wait, --unregister or --allow-fewer-racks");
        }
        if (unregister && !wait) {
            throw CommandException.usage("--unregister requires --wait");
        }
        if (timeoutMs < 1) {
            throw CommandException.usage("--timeout must be positive");
        }
    }

    private int await(Admin admin, long index) {
        long startNs = System.nanoTime();
        String reported = "";
        while (true) {
            DescribeBalancerResponse status = admin.describeBalancer();
            // A broker that has not seen the request may show a state from before it.
            String left = status.getMetadataIndex() < index ? "waiting for current metadata" : left(admin, status);
            if (left.isEmpty()) {
                return finish(admin, status);
            }
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) >= timeoutMs) {
                return timedOut(BalancerReport.of(status), left);
            }
            if (!left.equals(reported)) {
                session.terminal().news(left);
                reported = left;
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /** What remains to be done; empty if nothing does. */
    private String left(Admin admin, DescribeBalancerResponse status) {
        List<String> left = new ArrayList<>();
        for (BalancerBroker broker : named(status)) {
            if (!broker.getDecommissioned()) {
                throw CommandException.failed("broker " + broker.getBrokerId()
                        + " is no longer decommissioned: it was cancelled, or the broker has registered again");
            }
            if (broker.getReplicas() > 0) {
                doubt(broker.getBrokerId());
                left.add("broker " + broker.getBrokerId() + " has " + broker.getReplicas() + " replica(s)");
            } else if (!broker.getDown()) {
                String unconfirmed = unconfirmedLogs(admin, broker.getBrokerId());
                if (!unconfirmed.isEmpty() || unregister) {
                    left.add("broker " + broker.getBrokerId()
                            + (unconfirmed.isEmpty() ? " is empty and still running" : unconfirmed));
                }
            }
        }
        if (!left.isEmpty()) {
            status.getWaitsList().stream()
                    .filter(BalancerWait::getBlocked)
                    .map(BalancerWait::getReason)
                    .forEach(left::add);
        }
        return String.join("; ", left);
    }

    /** The successors of tiered replicas have not copied what is uploaded, so the broker may have the last copy of lost objects. */
    private String unconfirmedLogs(Admin admin, int brokerId) {
        for (BrokerDescription broker : admin.describeCluster().getBrokersList()) {
            if (broker.getBrokerId() != brokerId) {
                continue;
            }
            DescribeReplicasResponse report;
            try {
                report = admin.describeReplicas(broker, List.of());
            } catch (TidemarkException e) {
                return hasTier(admin) ? " has not reported its tiered logs: " + e.getMessage() : "";
            }
            // An outage is no sign of a loss, and must not keep a broker in the cluster.
            long unreachable = report.getRemovedTierReplicasList().stream()
                    .filter(RemovedTierReplica::getStoreUnavailable)
                    .count();
            // Its metadata may not show the last moves yet.
            long count = report.getRemovedTierReplicasCount()
                    - unreachable
                    + report.getReplicasList().stream()
                            .filter(ReplicaDescription::hasTier)
                            .count();
            if (count + unreachable == 0) {
                confirmedIds.add(brokerId);
            } else {
                doubt(brokerId);
            }
            String cause = report.getRemovedTierReplicasList().stream()
                    .filter(log -> !log.getError().isEmpty())
                    .map(log -> " (" + log.getTopic() + "-" + log.getPartition() + ": " + log.getError() + ")")
                    .findFirst()
                    .orElse("");
            return count == 0 ? "" : " is checking that the tier has the records of " + count + " log(s)" + cause;
        }
        return "";
    }

    private void doubt(int brokerId) {
        confirmedIds.remove(brokerId);
        presumedIds.remove(brokerId);
    }

    private boolean isConfirmed(BalancerBroker broker) {
        return confirmedIds.contains(broker.getBrokerId())
                || (broker.hasTierChecked() ? broker.getTierChecked() : presumedIds.contains(broker.getBrokerId()));
    }

    private static boolean hasTier(Admin admin) {
        return admin.describeTopics(List.of()).stream().anyMatch(topic -> topic.getTiersCount() > 0);
    }

    private List<BalancerBroker> named(DescribeBalancerResponse status) {
        return status.getBrokersList().stream()
                .filter(broker -> brokerIds.contains(broker.getBrokerId()))
                .toList();
    }

    private int finish(Admin admin, DescribeBalancerResponse status) {
        List<Integer> voters = admin.describeQuorum().getVotersList().stream()
                .map(QuorumVoter::getNodeId)
                .filter(brokerIds::contains)
                .toList();
        if (!voters.isEmpty()) {
            session.terminal()
                    .warn("nodes " + voters + " still vote, so the metadata quorum may fail without them;"
                            + " run 'tidemark quorum remove' for each");
        }
        List<Integer> unconfirmed = named(status).stream()
                .filter(broker -> !isConfirmed(broker))
                .map(BalancerBroker::getBrokerId)
                .toList();
        boolean isSafe = unconfirmed.isEmpty() || !hasTier(admin);
        if (unregister) {
            named(status).forEach(broker -> admin.unregisterBroker(broker.getBrokerId()));
            done("unregistered", "are empty and unregistered.");
        } else {
            if (!confirmedIds.isEmpty()) {
                // A later run cannot ask a broker that has stopped.
                admin.alterBalancer(AlterBalancerRequest.newBuilder()
                        .addAllTierChecked(confirmedIds)
                        .build());
            }
            done("empty", voters.isEmpty() && isSafe ? "are empty and can be stopped." : "are empty.");
        }
        if (!isSafe) {
            session.terminal()
                    .warn("brokers " + unconfirmed + " have not checked that the tier's store has their records,"
                            + " because they are down or cannot reach it; keep their disks until 'tidemark tier verify'"
                            + " passes");
        }
        return isSafe ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    private int timedOut(BalancerReport report, String left) {
        if (output.isJson()) {
            session.terminal().json(new Result(brokerIds, "decommissioning"));
        } else {
            report.printProgress(session.terminal());
        }
        session.terminal().error("the decommission did not finish in time and continues: " + left);
        return ExitCode.UNHEALTHY;
    }

    private int done(String state, String predicate) {
        if (output.isJson()) {
            session.terminal().json(new Result(brokerIds, state));
        } else {
            session.terminal().line("Brokers " + brokerIds + " " + predicate);
        }
        return ExitCode.OK;
    }
}
