// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeReplicasResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Queries each unfenced broker and checks its clock, its free disk space and its producers' acks. */
final class BrokerCheckup {
    private static final long SKEW_MAX_MS = 1_000;

    private final List<Finding> findings = new ArrayList<>();
    private final SortedMap<Integer, Long> aheadMs = new TreeMap<>();
    private final WeakWrites weakWrites = new WeakWrites();
    private final TierCheckup tiers = new TierCheckup();
    private long slackMs;

    private BrokerCheckup() {}

    /** @param topics the topics whose producers are checked; empty for all */
    static List<Finding> run(Admin admin, DescribeClusterResponse cluster, List<String> topics) {
        BrokerCheckup checkup = new BrokerCheckup();
        for (BrokerDescription broker : cluster.getBrokersList()) {
            if (!broker.getFenced()) {
                checkup.ask(admin, cluster, broker, topics);
            }
        }
        checkup.checkClocks();
        checkup.findings.addAll(checkup.weakWrites.findings(topics));
        checkup.findings.addAll(checkup.tiers.findings(topics));
        return checkup.findings;
    }

    private void ask(Admin admin, DescribeClusterResponse cluster, BrokerDescription broker, List<String> topics) {
        long beforeMs = System.currentTimeMillis();
        DescribeReplicasResponse report;
        try {
            report = admin.describeReplicas(broker, List.of());
        } catch (TidemarkException e) {
            findings.add(new Finding(
                    FindingCode.BROKER_UNREACHABLE,
                    Resource.broker(broker.getBrokerId()),
                    "did not report its clock, disk and producers: " + e.getMessage(),
                    "check that its advertised address is reachable from this machine"));
            return;
        }
        long afterMs = System.currentTimeMillis();
        if (report.getWallTimeMs() > 0) {
            aheadMs.put(broker.getBrokerId(), report.getWallTimeMs() - (beforeMs + afterMs) / 2);
            slackMs = Math.max(slackMs, afterMs - beforeMs);
        }
        weakWrites.add(report);
        tiers.add(report);
        findings.addAll(DiskCheckup.check(admin, report, cluster));
        findings.addAll(DiskCheckup.corruptLogs(report, topics));
    }

    /** Compares the brokers with each other, not with this machine, whose clock may be the wrong one. */
    private void checkClocks() {
        if (aheadMs.size() < 2) {
            return;
        }
        long least = aheadMs.values().stream().mapToLong(Long::longValue).min().orElse(0);
        long most = aheadMs.values().stream().mapToLong(Long::longValue).max().orElse(0);
        if (most - least > SKEW_MAX_MS + slackMs) {
            StringBuilder each = new StringBuilder();
            aheadMs.forEach((brokerId, ms) -> each.append(each.isEmpty() ? "" : ", ")
                    .append(brokerId)
                    .append(": +")
                    .append(ms - least));
            findings.add(new Finding(
                    FindingCode.CLOCK_SKEW,
                    Resource.CLOCKS,
                    "of the brokers differ by " + (most - least) + " ms (" + each
                            + "): retention and timestamp lookups use the leader's clock",
                    "synchronize the brokers with NTP"));
        }
    }
}
