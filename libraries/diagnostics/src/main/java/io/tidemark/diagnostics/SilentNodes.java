// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.WhoAmIResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Remembers a cluster's nodes while it is reachable, to report later which of them do not respond. */
public final class SilentNodes {
    private static final String NO_LEADER = "the metadata quorum has no leader";

    private final SortedMap<Integer, NodeAddress> nodes = new TreeMap<>();
    private final TreeSet<Integer> voters = new TreeSet<>();

    private SilentNodes() {}

    /** The cluster's nodes. A caller under ACLs gets only the brokers, since asking for the voters could log a denial. */
    public static SilentNodes known(Admin admin) {
        return of(
                admin.describeCluster(),
                isUnderAcls(admin) ? DescribeQuorumResponse.getDefaultInstance() : admin.describeQuorum());
    }

    /**
     * Explains why a client may be waiting; empty if the cluster reports a controller and no fenced broker. Needs no
     * earlier contact with the cluster and no ACL. Never throws {@link TidemarkException}.
     */
    public static String diagnose(Admin admin) {
        DescribeClusterResponse cluster;
        try {
            cluster = admin.describeCluster();
        } catch (TidemarkException e) {
            return CallFault.isAccessFailure(e.code())
                    ? ""
                    : "no broker responds; check the bootstrap addresses and that the brokers run";
        }
        if (cluster.getControllerId() < 0) {
            return explainNoLeader(admin, cluster);
        }
        return cluster.getBrokersList().stream()
                .filter(BrokerDescription::getFenced)
                .map(broker -> "broker " + broker.getBrokerId() + " is down or unreachable")
                .collect(Collectors.joining(", "));
    }

    private static String explainNoLeader(Admin admin, DescribeClusterResponse cluster) {
        try {
            String silent = isUnderAcls(admin)
                    ? ""
                    : of(cluster, admin.describeQuorum()).describe(admin);
            return silent.isEmpty() ? NO_LEADER : NO_LEADER + "; " + silent;
        } catch (TidemarkException e) {
            return NO_LEADER;
        }
    }

    private static boolean isUnderAcls(Admin admin) {
        try {
            WhoAmIResponse caller = admin.security().whoAmI();
            return caller.getAuthorization() != AuthorizationMode.AUTHORIZATION_MODE_OFF && !caller.getSuperUser();
        } catch (TidemarkException | UnsupportedOperationException withoutSecurity) {
            return false;
        }
    }

    static SilentNodes of(DescribeClusterResponse cluster, DescribeQuorumResponse quorum) {
        SilentNodes known = new SilentNodes();
        for (QuorumVoter voter : quorum.getVotersList()) {
            known.voters.add(voter.getNodeId());
            known.nodes.put(voter.getNodeId(), NodeAddress.parse(voter.getAddress()));
        }
        for (BrokerDescription broker : cluster.getBrokersList()) {
            known.nodes.put(broker.getBrokerId(), NodeAddress.of(broker.getEndpoint()));
        }
        return known;
    }

    /** The nodes that do not respond now, and what that means for the quorum; empty when all do. */
    public String describe(Admin admin) {
        List<String> silent = new ArrayList<>();
        TreeSet<Integer> votersLeft = new TreeSet<>(voters);
        for (var node : Probes.matching(nodes.entrySet(), each -> !answers(admin, each.getValue()))) {
            silent.add(node.getKey() + " (" + node.getValue() + ")");
            votersLeft.remove(node.getKey());
        }
        if (silent.isEmpty()) {
            return "";
        }
        String text = (silent.size() == 1 ? "node " : "nodes ") + String.join(", ", silent)
                + (silent.size() == 1 ? " does" : " do") + " not answer";
        if (silent.size() == nodes.size()) {
            // Wrong addresses look the same from here, and the quorum may be fine.
            return text + ": the cluster is down, or its advertised.listeners do not reach it from this machine";
        }
        return voters.isEmpty() || votersLeft.size() * 2 > voters.size()
                ? text
                : text + ": only " + votersLeft.size() + " of " + voters.size()
                        + " voters of the metadata quorum are left, so no leader can be elected";
    }

    static boolean answers(Admin admin, NodeAddress address) {
        try {
            return admin.answers(address);
        } catch (TidemarkException e) {
            return false;
        }
    }
}
