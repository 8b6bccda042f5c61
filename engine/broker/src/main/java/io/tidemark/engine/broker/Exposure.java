// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.ConfigType;
import io.tidemark.engine.broker.config.ListenerConfig;
import io.tidemark.engine.broker.config.NodeValues;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.v1.AuthorizationMode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ports through which other machines can read or change data, and the protections that each lacks. */
final class Exposure {
    private final NodeValues values;
    private final List<Port> ports = new ArrayList<>();
    private final List<Port> http;

    private record Port(Endpoint address, List<String> missing) {}

    /** Resolves the host names of the listeners, which may block. */
    Exposure(NodeConfig config) {
        values = config.values();
        boolean nodesUseTls = ConfigKey.TLS.authenticatesNodes(values);
        add(
                config.listener(),
                missing(
                        nodesUseTls && !ConfigKey.TLS.allowsPlaintextClients(values),
                        config.get(ConfigKey.LOGIN.required)));
        // With TLS, the Raft port admits only node certificates.
        config.voter()
                .ifPresent(voter -> add(
                        Objects.requireNonNullElse(config.raftListener(), voter.raft()),
                        nodesUseTls ? List.of() : List.of("TLS")));
        clientListeners(config)
                .forEach(listener ->
                        add(listener.bind(), missing(!listener.allowsPlaintext(), listener.requiresLogin())));
        // Its pages name every topic and group.
        Endpoint pages = config.metricsListener();
        http = pages == null || isLoopback(pages)
                ? List.of()
                : List.of(new Port(
                        pages, missing(ConfigKey.TLS.isEnabled(values), config.get(ConfigKey.LOGIN.required))));
    }

    private void add(Endpoint address, List<String> missing) {
        if (!isLoopback(address)) {
            ports.add(new Port(address, missing));
        }
    }

    private List<String> missing(boolean requiresTls, boolean requiresLogin) {
        List<String> missing = new ArrayList<>();
        if (!requiresTls) {
            missing.add("TLS");
        }
        if (!requiresLogin) {
            missing.add("logins");
        }
        if (ConfigKey.ACCESS.mode(values) != AuthorizationMode.AUTHORIZATION_MODE_ENFORCE) {
            missing.add("ACLs");
        }
        return missing;
    }

    static Stream<ListenerConfig> clientListeners(NodeConfig config) {
        return Stream.concat(
                        ConfigKey.LISTENER_ROLES.kafka(config.values()).stream(),
                        ConfigKey.LISTENER_ROLES.named(config.values()).stream())
                .filter(listener -> config.hasBrokerRole());
    }

    /** A name that does not resolve counts as another machine's, since it may resolve later. */
    static boolean isLoopback(Endpoint listener) {
        try {
            return !ConfigType.isWildcard(listener)
                    && Stream.of(InetAddress.getAllByName(listener.host())).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException unresolved) {
            return false;
        }
    }

    /** The addresses beyond loopback that give access to records, protected or not. */
    List<String> addresses() {
        return ports.stream().map(port -> port.address().toString()).toList();
    }

    /** Names the open ports and what they lack, as in "10.0.0.1:9092 without requiring logins or ACLs". */
    Optional<String> gap() {
        List<Port> open = Stream.concat(ports.stream(), http.stream())
                .filter(port -> !port.missing().isEmpty())
                .toList();
        if (open.isEmpty()) {
            return Optional.empty();
        }
        String missing = open.stream()
                .flatMap(port -> port.missing().stream())
                .distinct()
                .collect(Collectors.joining(", "))
                .replaceFirst(", (\\w+)$", " or $1");
        return Optional.of(open.stream().map(port -> port.address().toString()).collect(Collectors.joining(", "))
                + " without requiring " + missing);
    }

    boolean isAccepted() {
        return values.get(ConfigKey.ACCESS.insecure);
    }

    /** The two lines with which a node refuses to start; empty if it may. */
    Optional<String> refusal() {
        return gap().filter(gap -> !isAccepted())
                .map(gap -> "refusing to listen on " + gap
                        + "; secure the node as docs/operations/install.md shows, or listen on 127.0.0.1\n"
                        + "To accept that others may read and delete all data, or while you secure a running cluster,"
                        + " set insecure=true or TIDEMARK_INSECURE=true");
    }
}
