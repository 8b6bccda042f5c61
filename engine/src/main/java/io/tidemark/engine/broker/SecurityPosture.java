// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.internal.config.ConfigKey;
import io.tidemark.engine.broker.internal.config.ConfigType;
import io.tidemark.engine.broker.internal.config.ListenerConfig;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.CertificateExpiry;
import io.tidemark.tls.NodeTls;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.DescribeNodeSecurityResponse;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How well a node is protected: for its log at startup, and for {@code tidemark doctor}. */
final class SecurityPosture {
    private static final Logger LOG = LoggerFactory.getLogger(SecurityPosture.class);

    private final @Nullable NodeTls tls;
    private final DescribeNodeSecurityResponse settings;

    /** Resolves the host names of the listeners, which may block. */
    SecurityPosture(NodeConfig config, @Nullable NodeTls tls) {
        this.tls = tls;
        this.settings = DescribeNodeSecurityResponse.newBuilder()
                .setNodeId(config.nodeId())
                .setTlsMode(tls == null ? "off" : tls.mode().toString())
                .setPlaintextClientsAllowed(tls == null || tls.allowsPlaintextClients())
                .addAllExposedListeners(listeners(config)
                        .filter(listener -> !isLoopback(listener))
                        .map(Endpoint::toString)
                        .toList())
                .addAllPlaintextListeners(clientListeners(config)
                        .filter(listener -> ConfigKey.TLS.isEnabled(config.values())
                                && listener.protocol() != null
                                && listener.allowsPlaintext()
                                && !isLoopback(listener.bind()))
                        .map(ListenerConfig::name)
                        .toList())
                .setAnonymousAllowed(!config.get(ConfigKey.LOGIN.required)
                        || clientListeners(config).anyMatch(listener -> !listener.requiresLogin()))
                .setAclsEnforced(ConfigKey.ACCESS.mode(config.values()) == AuthorizationMode.AUTHORIZATION_MODE_ENFORCE)
                .build();
    }

    /** The listeners through which data can be read or changed. */
    private static Stream<Endpoint> listeners(NodeConfig config) {
        Optional<Endpoint> raft =
                config.voter().map(voter -> Objects.requireNonNullElse(config.raftListener(), voter.raft()));
        return Stream.of(
                        Stream.of(config.listener()),
                        raft.stream(),
                        clientListeners(config).map(ListenerConfig::bind))
                .flatMap(addresses -> addresses);
    }

    private static Stream<ListenerConfig> clientListeners(NodeConfig config) {
        return Stream.concat(
                        ConfigKey.LISTENER_ROLES.kafka(config.values()).stream(),
                        ConfigKey.LISTENER_ROLES.named(config.values()).stream())
                .filter(listener -> config.hasBrokerRole());
    }

    private static boolean isLoopback(Endpoint listener) {
        try {
            return !ConfigType.isWildcard(listener)
                    && Stream.of(InetAddress.getAllByName(listener.host())).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException unresolved) {
            return false;
        }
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

    /** The largest gap of a node that listens beyond loopback. */
    Optional<String> warning() {
        return gap().filter(gap -> settings.getExposedListenersCount() > 0)
                .map(gap -> "This node listens on " + String.join(", ", settings.getExposedListenersList()) + " " + gap
                        + ". See docs/operations/securing-a-cluster.md");
    }

    private Optional<String> gap() {
        if (tls == null) {
            return Optional.of("without TLS or authentication: anyone who can connect can read and delete all data");
        }
        if (tls.mode().acceptsPlaintext()) {
            return Optional.of("with ssl.node.mode=" + tls.mode() + ": anyone who can connect can act as a node");
        }
        if (settings.getAnonymousAllowed() && !settings.getAclsEnforced()) {
            return Optional.of(
                    "without required authentication or ACLs: anyone who can connect can read and delete all data");
        }
        return tls.allowsPlaintextClients() || settings.getPlaintextListenersCount() > 0
                ? Optional.of("and serves clients without TLS")
                : Optional.empty();
    }
}
