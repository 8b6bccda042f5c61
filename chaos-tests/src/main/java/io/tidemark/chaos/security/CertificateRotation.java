// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.security;

import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Replaces one node's certificate each time that all of its ports serve the previous one. Used by one thread. */
final class CertificateRotation {
    private static final int TIMEOUT_MS = 2_000;
    /** A node that was just thawed may answer once or twice before it has read its files. */
    private static final int STALE_CHECKS_MAX = 5;

    private final ProcessCluster cluster;
    private final NodePlan node;
    private final List<String> reloads = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private @Nullable X509Certificate expected;
    private long servingPid;
    private int staleChecks;

    CertificateRotation(ProcessCluster cluster, NodePlan node) {
        this.cluster = cluster;
        this.node = node;
    }

    /** One line per certificate that a running process picked up. Those that it read at startup do not count. */
    List<String> reloads() {
        return reloads;
    }

    List<String> violations() {
        return violations;
    }

    void step() throws IOException {
        long pid = cluster.pid(node.nodeId());
        SSLSocketFactory sockets = cluster.credentials().socketsOf(node);
        Map<Integer, X509Certificate> served = new TreeMap<>();
        try {
            served.put(node.ports().broker(), handshake(sockets, node.ports().broker(), "h2"));
            served.put(node.ports().metrics(), handshake(sockets, node.ports().metrics()));
            if (cluster.setup().isVoter(node.nodeId())) {
                served.put(
                        node.ports().quorum(), handshake(sockets, node.ports().quorum(), "h2"));
            }
            if (cluster.setup().hasKafka()) {
                served.put(node.ports().kafka(), handshake(sockets, node.ports().kafka()));
            }
        } catch (IOException unreachable) {
            return; // Killed, frozen or partitioned. A node that never responds leaves the run unproven.
        }
        if (expected != null) {
            String subject = "node " + node.nodeId() + " (pid " + pid + ") ";
            String serial = expected.getSerialNumber().toString(16);
            if (!served.values().stream().allMatch(expected::equals)) {
                if (++staleChecks == STALE_CHECKS_MAX) {
                    served.values().removeIf(expected::equals);
                    violations.add(
                            subject + "still does not serve certificate " + serial + " on ports " + served.keySet());
                }
                return;
            }
            if (servingPid == cluster.pid(node.nodeId())) {
                reloads.add(Instant.now() + " " + subject + "serves certificate " + serial + " on ports "
                        + served.keySet());
            }
        }
        expected = cluster.credentials().rotate(node);
        servingPid = pid;
        staleChecks = 0;
    }

    private X509Certificate handshake(SSLSocketFactory sockets, int port, String... protocols) throws IOException {
        try (SSLSocket socket = (SSLSocket) sockets.createSocket()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(protocols);
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.connect(new InetSocketAddress(node.host(), port), TIMEOUT_MS);
            socket.startHandshake();
            // Closing would otherwise wait this long for the node's close_notify.
            socket.setSoTimeout(1);
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }
}
