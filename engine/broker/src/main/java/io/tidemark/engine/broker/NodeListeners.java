// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.ListenerConfig;
import io.tidemark.engine.broker.config.SecurityProtocol;
import io.tidemark.engine.security.login.Authenticator;
import io.tidemark.engine.security.login.LoginSettings;
import io.tidemark.engine.transport.connection.ClientListener;
import io.tidemark.engine.transport.login.Logins;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.NodeTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Assembles a broker's listeners for clients only. */
final class NodeListeners {
    private final List<ClientListener> named = new ArrayList<>();

    /** By the names in {@link BrokerListeners}; empty on a node without TLS. */
    private final Map<String, Secured> secured = new HashMap<>();

    private final @Nullable SecurityProtocol nodeProtocol;
    private final Map<String, String> nodeKerberos;

    private record Secured(ListenerConfig config, NodeTls tls) {}

    /** Loads the listeners' certificates. */
    NodeListeners(NodeConfig config, @Nullable NodeTls tls) throws StartupException {
        nodeProtocol = ConfigKey.LISTENER_ROLES.nodeProtocol(config.values());
        nodeKerberos =
                ConfigKey.LISTENER_ROLES.ofNodes(config.values()).logins().kerberos();
        for (ListenerConfig listener : ConfigKey.LISTENER_ROLES.named(config.values())) {
            named.add(new ClientListener(
                    listener.name(),
                    socketAddress(listener.bind(), "listeners"),
                    tls == null ? null : secure(listener.name(), listener, tls)));
        }
        ListenerConfig kafka = ConfigKey.LISTENER_ROLES.kafka(config.values()).orElse(null);
        if (tls != null
                && kafka != null
                && config.hasBrokerRole()
                && (kafka.protocol() != null || config.listenersWithSettings().contains(kafka.name()))) {
            secure(BrokerListeners.KAFKA, kafka, tls);
        }
    }

    private NodeTls secure(String name, ListenerConfig listener, NodeTls node) throws StartupException {
        try {
            NodeTls own = node.addListener(listener.tls(name.equals(BrokerListeners.KAFKA)));
            secured.put(name, new Secured(listener, own));
            return own;
        } catch (IOException unusable) {
            throw new StartupException(
                    "cannot enable TLS on the listener " + listener.name() + ": " + unusable.getMessage(), unusable);
        }
    }

    /** @param setting the setting that has the address */
    static InetSocketAddress socketAddress(Endpoint address, String setting) throws StartupException {
        InetSocketAddress resolved = address.host().equals("*")
                ? new InetSocketAddress(address.port())
                : new InetSocketAddress(address.host(), address.port());
        if (resolved.isUnresolved()) {
            throw new StartupException("cannot listen on " + address + " (unknown host); check the name server, or set "
                    + setting + " to an address of this machine or to 0.0.0.0");
        }
        return resolved;
    }

    List<ClientListener> named() {
        return List.copyOf(named);
    }

    /** Adds each listener's rules to the node's logins. */
    Logins extend(Logins node) {
        Map<String, Logins> byName = new HashMap<>();
        secured.forEach((name, listener) -> byName.put(
                name,
                new Logins(
                        listener.tls(),
                        node.authenticator().with(listener.config().logins()),
                        node.unauthenticated())));
        Logins own = new Logins(node.tls(), onNodePort(node.authenticator()), node.unauthenticated());
        byName.put(ClientListener.NODE_PORT, own);
        byName.put(BrokerListeners.CLIENT_PORT, own);
        return new Logins(node.tls(), node.authenticator(), node.unauthenticated(), Map.copyOf(byName));
    }

    /** A protocol that is stated for the nodes' listener limits the credentials of users, as on any other. */
    private Authenticator onNodePort(Authenticator node) {
        LoginSettings all = node.settings();
        List<String> mechanisms = nodeProtocol == SecurityProtocol.SSL ? List.of() : all.mechanisms();
        Authenticator own = node.with(new LoginSettings(
                all.required(), all.plaintextAllowed(), mechanisms, all.rules(), all.tokens(), nodeKerberos));
        return nodeProtocol != null && nodeProtocol.usesSasl() ? own.withoutUserCertificates() : own;
    }
}
