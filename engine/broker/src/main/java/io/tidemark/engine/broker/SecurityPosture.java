// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.ListenerConfig;
import io.tidemark.tls.CertificateExpiry;
import io.tidemark.tls.NodeTls;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.DescribeNodeSecurityResponse;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How well a node is protected: for its log at startup, and for {@code tidemark doctor}. */
final class SecurityPosture {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityPosture.class);

    private final @Nullable NodeTls tls;
    private final Exposure exposure;
    private final DescribeNodeSecurityResponse settings;

    /** Resolves the host names of the listeners, which may block. */
    SecurityPosture(NodeConfig config, @Nullable NodeTls tls) {
        this.tls = tls;
        this.exposure = new Exposure(config);
        this.settings = DescribeNodeSecurityResponse.newBuilder()
                .setNodeId(config.nodeId())
                .setTlsMode(tls == null ? "off" : tls.mode().toString())
                .setPlaintextClientsAllowed(tls == null || tls.allowsPlaintextClients())
                .addAllExposedListeners(exposure.addresses())
                .addAllPlaintextListeners(Exposure.clientListeners(config)
                        .filter(listener -> ConfigKey.TLS.isEnabled(config.values())
                                && listener.protocol() != null
                                && listener.allowsPlaintext()
                                && !Exposure.isLoopback(listener.bind()))
                        .map(ListenerConfig::name)
                        .toList())
                .setAnonymousAllowed(!config.get(ConfigKey.LOGIN.required)
                        || Exposure.clientListeners(config).anyMatch(listener -> !listener.requiresLogin()))
                .setAclsEnforced(ConfigKey.ACCESS.mode(config.values()) == AuthorizationMode.AUTHORIZATION_MODE_ENFORCE)
                .build();
    }

    DescribeNodeSecurityResponse describe() {
        if (tls == null) {
            return settings;
        }
        DescribeNodeSecurityResponse.Builder response = settings.toBuilder().setReloadError(tls.reloadError());
        for (CertificateExpiry expiry : tls.expiries()) {
            response.addCertificatesBuilder()
                    .setRole(expiry.role())
                    .setSubject(expiry.subject())
                    .setNotAfterMs(expiry.notAfter().toEpochMilli());
        }
        return response.build();
    }

    void log() {
        if (tls != null) {
            LOG.info(
                    "TLS is enabled with {} and ssl.node.mode={}; the certificate expires at {}",
                    tls.provider().describe(),
                    tls.mode(),
                    tls.expiries().get(0).notAfter());
        }
        warning().ifPresent(LOG::warn);
    }

    /** What {@code insecure=true} leaves open, or that it is no longer needed. */
    Optional<String> warning() {
        if (!exposure.isAccepted()) {
            return Optional.empty();
        }
        return Optional.of(exposure.gap()
                .map(gap -> "With insecure=true, this node listens on " + gap
                        + ". See docs/operations/securing-a-cluster.md")
                .orElse("This node does not need insecure=true; remove it, so that a mistake cannot open the node"));
    }
}
