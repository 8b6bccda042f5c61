// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeNodeSecurityResponse;
import io.tidemark.v1.NodeCertificate;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.ShareRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks the certificates and security settings that each broker and voter reports about itself. */
final class SecurityCheckup {
    private static final Duration EXPIRY_NOTICE = Duration.ofDays(30);

    private final DescribeNodeSecurityResponse node;
    private final Resource resource;
    private final List<Finding> findings = new ArrayList<>();

    private SecurityCheckup(DescribeNodeSecurityResponse node, Resource resource) {
        this.node = node;
        this.resource = resource;
    }

    static List<Finding> run(Admin admin, DescribeClusterResponse cluster, QuorumHealth quorum, long nowMs) {
        List<Finding> findings = new ArrayList<>();
        Set<Integer> brokers = new HashSet<>();
        // Nodes that seem to be down are asked too: an expired certificate may be the cause.
        for (BrokerDescription broker : cluster.getBrokersList()) {
            brokers.add(broker.getBrokerId());
            findings.addAll(
                    query(admin, NodeAddress.of(broker.getEndpoint()), Resource.broker(broker.getBrokerId()), nowMs));
        }
        for (QuorumVoter voter : quorum.voters()) {
            if (!brokers.contains(voter.getNodeId())) {
                findings.addAll(
                        query(admin, NodeAddress.parse(voter.getAddress()), Resource.voter(voter.getNodeId()), nowMs));
            }
        }
        return findings;
    }

    private static List<Finding> query(Admin admin, NodeAddress address, Resource resource, long nowMs) {
        try {
            return admin.describeNodeSecurity(address)
                    .map(node -> check(node, resource, nowMs))
                    .orElse(List.of());
        } catch (TidemarkException e) {
            return List.of(new Finding(
                    FindingCode.NODE_SECURITY_UNKNOWN,
                    resource,
                    "did not report its security settings: " + e.getMessage(),
                    "check that it runs, is reachable from this machine and has a valid certificate"));
        }
    }

    static List<Finding> check(DescribeNodeSecurityResponse node, Resource resource, long nowMs) {
        SecurityCheckup checkup = new SecurityCheckup(node, resource);
        node.getCertificatesList().forEach(certificate -> checkup.checkExpiry(certificate, nowMs));
        if (!node.getReloadError().isEmpty()) {
            checkup.add(
                    FindingCode.CERTIFICATE_RELOAD_FAILED,
                    "still uses its previous certificates: " + node.getReloadError(),
                    "repair the files before the node restarts");
        }
        for (ShareRefusal refusal : node.getShareRefusalsList()) {
            checkup.add(
                    FindingCode.USER_SHARE_EXHAUSTED,
                    "recently refused User:" + refusal.getUser() + " at its fair share of the " + refusal.getLimit(),
                    "correct that user's clients, or give the node more memory");
        }
        for (String listener : node.getPlaintextListenersList()) {
            checkup.add(
                    FindingCode.NODE_UNSECURED,
                    "serves the listener " + listener
                            + " without TLS: anyone on its network can read and alter the traffic",
                    "map it to SSL or SASL_SSL in listener.security.protocol.map, or bind it to loopback");
        }
        checkup.checkSettings();
        return checkup.findings;
    }

    private void checkExpiry(NodeCertificate certificate, long nowMs) {
        String name = "has a " + certificate.getRole().replaceFirst("_ca$", " CA") + " certificate ("
                + certificate.getSubject() + ") that ";
        Instant end = Instant.ofEpochMilli(certificate.getNotAfterMs());
        String remedy = "replace the file, which the node reloads without a restart; see 'tidemark cert --help'";
        if (certificate.getNotAfterMs() < nowMs) {
            add(FindingCode.CERTIFICATE_EXPIRED, name + "expired at " + end, remedy);
        } else if (certificate.getNotAfterMs() - nowMs < EXPIRY_NOTICE.toMillis()) {
            add(FindingCode.CERTIFICATE_EXPIRING, name + "expires at " + end, remedy);
        }
    }

    /** Names only the next step of a migration, because their order matters. */
    private void checkSettings() {
        boolean exposed = node.getExposedListenersCount() > 0;
        String listens = "listens on " + String.join(", ", node.getExposedListenersList());
        if (node.getTlsMode().equals("off")) {
            if (exposed) {
                add(
                        FindingCode.NODE_UNSECURED,
                        listens + " without TLS: anyone who reaches it can read and delete all data",
                        "set up TLS, authentication and ACLs, or listen on loopback only");
            }
        } else if (!node.getTlsMode().equals("require")) {
            unfinished(
                    "still accepts other nodes without TLS",
                    "ssl.node.mode=" + (node.getTlsMode().equals("accept") ? "prefer" : "require"));
        } else if (node.getPlaintextClientsAllowed()) {
            unfinished("still accepts clients without TLS", "ssl.allow.plaintext.clients=false");
        } else if (exposed && !node.getAclsEnforced()) {
            add(
                    FindingCode.NODE_UNSECURED,
                    listens + " without ACLs: " + (node.getAnonymousAllowed() ? "anyone who reaches it" : "every user")
                            + " can read and delete all data",
                    "create ACLs, then set authorizer.mode=enforce");
        }
    }

    private void unfinished(String message, String setting) {
        add(
                FindingCode.SECURITY_MIGRATION_UNFINISHED,
                message,
                "once every node has reached this step, set " + setting + " in a rolling restart");
    }

    private void add(FindingCode code, String message, String remedy) {
        findings.add(new Finding(code, resource, message, remedy));
    }
}
