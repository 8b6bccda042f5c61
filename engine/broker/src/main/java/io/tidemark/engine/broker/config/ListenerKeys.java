// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Kafka's settings that give the entries of {@code listeners} their roles: one for nodes, one for Raft, the rest for clients. */
public final class ListenerKeys {
    private static final int NAMED_MAX = 8;

    private final Setting<Optional<Map<String, SecurityProtocol>>> protocols;
    private final Setting<Optional<String>> nodeName;
    private final Setting<List<String>> raftNames;

    ListenerKeys(Settings all) {
        protocols = all.define(
                "listener.security.protocol.map",
                "",
                ValueType.of("a comma-separated list of NAME:PROTOCOL", ListenerKeys::parseProtocols)
                        .optional(),
                "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL for each named listener. If empty, they have the node's security.");
        nodeName = all.define(
                "inter.broker.listener.name",
                "",
                ValueType.of("a name", ListenerAddress::canonicalName).optional(),
                "The entry of listeners that other nodes connect to. Defaults to the only one, or to the one without a name.");
        raftNames = all.define(
                "controller.listener.names",
                "CONTROLLER",
                ValueType.of("a comma-separated list of names", text -> Stream.of(text.split(",", -1))
                        .map(ListenerAddress::canonicalName)
                        .toList()),
                "An entry of listeners with such a name stands for controller.listener.");
        all.hint(ListenerOverrides.hint(), ListenerOverrides.PREFIX);
    }

    private static Map<String, SecurityProtocol> parseProtocols(String text) {
        Map<String, SecurityProtocol> byName = new TreeMap<>();
        for (String entry : text.replaceFirst(",\\s*$", "").split(",", -1)) {
            String[] halves = entry.split(":", 2);
            SecurityProtocol protocol = halves.length < 2 ? null : protocolNamed(halves[1]);
            if (protocol == null || byName.put(ListenerAddress.canonicalName(halves[0]), protocol) != null) {
                throw new IllegalArgumentException(
                        "must list each name once as NAME:PROTOCOL, with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
            }
        }
        return byName;
    }

    private static @Nullable SecurityProtocol protocolNamed(String text) {
        return Stream.of(SecurityProtocol.values())
                .filter(protocol -> protocol.name().equals(text.strip().toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElse(null);
    }

    /** The entry for Raft, if there is one. */
    public Optional<ListenerAddress> raft(NodeValues config) {
        return config.get(ConfigKey.LISTENERS).stream()
                .filter(entry -> config.get(raftNames).contains(entry.name()))
                .findFirst();
    }

    private List<ListenerAddress> withoutRaft(NodeValues config) {
        return config.get(ConfigKey.LISTENERS).stream()
                .filter(entry -> !config.get(raftNames).contains(entry.name()))
                .toList();
    }

    /** The entry that nodes and clients share; present in every checked configuration. */
    Optional<ListenerAddress> node(NodeValues config) {
        List<ListenerAddress> entries = withoutRaft(config);
        String name =
                config.get(nodeName).orElse(entries.size() == 1 ? entries.get(0).name() : ListenerAddress.DEFAULT_NAME);
        return entries.stream().filter(entry -> entry.name().equals(name)).findFirst();
    }

    /** The protocol that is stated for the entry of {@link #node}; null if none is. */
    public @Nullable SecurityProtocol nodeProtocol(NodeValues config) {
        String name = node(config).orElseThrow().name();
        // PLAINTEXT:// alone has always been a mere spelling, also on a node with TLS.
        return mapped(config).containsKey(name) || name.equals(ListenerAddress.DEFAULT_NAME)
                ? mapped(config).get(name)
                : protocolNamed(name);
    }

    Endpoint advertised(NodeValues config, ListenerAddress bound) {
        return advertised(config).stream()
                .filter(entry -> entry.name().equals(bound.name()))
                .findFirst()
                .orElse(bound)
                .address();
    }

    private static List<ListenerAddress> advertised(NodeValues config) {
        return config.get(ConfigKey.ADVERTISED_LISTENERS).orElse(List.of());
    }

    /** The named listeners for clients. */
    public List<ListenerConfig> named(NodeValues config) {
        ListenerAddress node = node(config).orElseThrow();
        return withoutRaft(config).stream()
                .filter(entry -> !entry.equals(node))
                .map(entry -> listener(config, entry.name(), entry.address(), advertised(config, entry)))
                .toList();
    }

    /** The entry of {@link #node} as Kafka's clients see it. */
    public ListenerConfig ofNodes(NodeValues config) {
        ListenerAddress node = node(config).orElseThrow();
        return new ListenerConfig(
                node.name(),
                node.address(),
                advertised(config, node),
                nodeProtocol(config),
                config.forListener(node.name()));
    }

    /** {@code kafka.listener}, if it is set. */
    public Optional<ListenerConfig> kafka(NodeValues config) {
        return config.get(ConfigKey.KAFKA_LISTENER)
                .map(bind -> listener(
                        config,
                        ListenerConfig.KAFKA,
                        bind,
                        config.get(ConfigKey.KAFKA_ADVERTISED_LISTENER).orElse(bind)));
    }

    private ListenerConfig listener(NodeValues config, String name, Endpoint bind, Endpoint advertised) {
        SecurityProtocol protocol = mapped(config).get(name);
        return new ListenerConfig(
                name, bind, advertised, protocol == null ? protocolNamed(name) : protocol, config.forListener(name));
    }

    private Map<String, SecurityProtocol> mapped(NodeValues config) {
        return config.get(protocols).orElse(Map.of());
    }

    /** Checks what {@link NodeValues#listener} needs. Call it before any other check. */
    public void checkRoles(NodeValues config) throws InvalidConfig {
        List<ListenerAddress> entries = withoutRaft(config);
        require(!entries.isEmpty(), "listeners has only the Raft port; add a port for gRPC, which every node needs");
        require(
                entries.size() + 1 >= config.get(ConfigKey.LISTENERS).size(),
                "listeners has several entries of controller.listener.names; a node has one Raft port");
        ListenerAddress node = node(config)
                .orElseThrow(() -> new InvalidConfig(
                        "set inter.broker.listener.name to the listener that other nodes connect to, one of "
                                + entries.stream().map(ListenerAddress::name).toList()));
        require(
                entries.stream()
                        .allMatch(entry -> entry.equals(node) || !entry.given().isEmpty()),
                "only the listener for nodes may lack a name; write the others in listeners as NAME://HOST:PORT");
        require(entries.size() <= NAMED_MAX + 1, "listeners has more than " + NAMED_MAX + " entries for clients only");
        require(
                entries.size() == 1 || config.hasBrokerRole(),
                "named listeners serve the clients of a broker; remove them from listeners, or add the broker role");
    }

    public void check(NodeValues config) throws InvalidConfig {
        ListenerAddress node = node(config).orElseThrow();
        checkAdvertised(config);
        checkNodeSecurity(config, node);
        List<ListenerConfig> clients = new ArrayList<>(named(config));
        checkPorts(config, clients);
        for (ListenerConfig listener : clients) {
            require(
                    !ConfigType.isWildcard(listener.advertised()),
                    "advertised.listeners needs " + listener.name()
                            + "://HOST:PORT, because that listener binds a wildcard address");
        }
        kafka(config).ifPresent(clients::add);
        Set<String> withSettings = config.listenersWithSettings();
        Set<String> names = new HashSet<>();
        for (ListenerConfig listener : clients) {
            require(
                    names.add(listener.name()),
                    "the name KAFKA stands for kafka.listener; rename that entry of listeners");
            // A misspelled name in the map must not leave a listener unprotected.
            require(
                    listener.protocol() != null || mapped(config).isEmpty(),
                    "listener.security.protocol.map has no protocol for the listener " + listener.name() + "; add one");
            listener.check(withSettings.contains(listener.name()));
        }
        for (String name : withSettings) {
            require(
                    names.contains(name)
                            || (name.equals(node.name()) && ListenerOverrides.hasOnlyKerberos(config.explicit(), name)),
                    ListenerOverrides.key(name, "*")
                            + (name.equals(node.name())
                                    ? " is set for the listener of nodes, which uses the node's settings; remove the prefix"
                                    : " is set, but listeners has no listener " + name
                                            + " for clients; correct the name"));
        }
    }

    private void checkAdvertised(NodeValues config) throws InvalidConfig {
        for (ListenerAddress entry : advertised(config)) {
            if (config.get(raftNames).contains(entry.name())) {
                require(
                        config.voter().map(VoterAddress::raft).equals(Optional.of(entry.address())),
                        "the Raft port is advertised by controller.quorum.voters, which does not list "
                                + entry.address() + " for this node; remove " + entry.name()
                                + " from advertised.listeners");
            } else {
                require(
                        withoutRaft(config).stream()
                                .anyMatch(bound -> bound.name().equals(entry.name())),
                        "advertised.listeners has " + entry.address() + " for the listener " + entry.name()
                                + ", which listeners lacks; use the same NAME:// in both");
            }
        }
        Optional<Endpoint> raft = config.get(ConfigKey.CONTROLLER_LISTENER);
        require(
                raft.isEmpty()
                        || raft(config).isEmpty()
                        || raft(config).map(ListenerAddress::address).equals(raft),
                "the Raft entry of listeners conflicts with controller.listener; remove one of them");
    }

    /** The node's own ports follow the ssl.* settings. A protocol that is stated for them must agree. */
    private void checkNodeSecurity(NodeValues config, ListenerAddress node) throws InvalidConfig {
        for (String name : config.get(raftNames)) {
            SecurityProtocol raft = mapped(config).getOrDefault(name, SecurityProtocol.PLAINTEXT);
            require(
                    raft == SecurityProtocol.PLAINTEXT || ConfigKey.TLS.authenticatesNodes(config),
                    "the listener " + name + " is " + raft
                            + ", which needs ssl.certificate.location and ssl.node.mode=require");
        }
        SecurityProtocol stated = nodeProtocol(config);
        require(
                stated != null
                        || node.name().equals(ListenerAddress.DEFAULT_NAME)
                        || mapped(config).isEmpty(),
                "listener.security.protocol.map has no protocol for the listener " + node.name() + "; add one");
        if (stated != null) {
            String subject = "in listeners, " + node.name() + " serves the nodes and is " + stated;
            require(
                    stated.isEncrypted() != ConfigKey.TLS.allowsPlaintextClients(config),
                    subject
                            + (stated.isEncrypted()
                                    ? ", which needs ssl.certificate.location and ssl.allow.plaintext.clients=false"
                                    : ", but this node requires TLS; map it to SSL"));
            require(
                    !stated.usesSasl() || config.get(ConfigKey.LOGIN.required),
                    subject + ", which needs authentication.required=true");
        }
    }

    /** A connection's port identifies its listener, so ports differ even on different interfaces. */
    private static void checkPorts(NodeValues config, List<ListenerConfig> named) throws InvalidConfig {
        Map<Integer, String> taken = new HashMap<>();
        taken.put(config.listener().port(), "the listener for nodes");
        config.get(ConfigKey.KAFKA_LISTENER).ifPresent(bind -> taken.put(bind.port(), "kafka.listener"));
        for (ListenerConfig listener : named) {
            String other = taken.put(listener.bind().port(), "the listener " + listener.name());
            require(
                    other == null,
                    "the listener " + listener.name() + " has the port of " + other + "; give each its own");
        }
    }

    private static void require(boolean condition, String fault) throws InvalidConfig {
        if (!condition) {
            throw new InvalidConfig(fault);
        }
    }
}
