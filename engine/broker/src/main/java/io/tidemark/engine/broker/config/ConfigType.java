// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.ValueType;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.text.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The value types that only node settings use. */
public final class ConfigType {
    static final ValueType<Endpoint> LISTENER = new ValueType<>(
            "HOST:PORT",
            text -> HostPort.parseListener(text).toString(),
            text -> endpoint(HostPort.parseListener(text)));
    static final ValueType<Endpoint> ADVERTISED = LISTENER.map(ConfigType::requireReachable);
    static final ValueType<Set<String>> ROLES = new ValueType<>(
                    "", text -> text.toLowerCase(Locale.ROOT).replace("controller", "quorum"), ConfigType::parseRoles)
            .describedAs("broker, quorum or broker,quorum");
    static final ValueType<List<VoterAddress>> VOTERS =
            ValueType.of("a comma-separated list of ID@HOST:QUORUM_PORT:PORT", ConfigType::parseVoters);
    static final ValueType<Path> DIRECTORY = ValueType.of("one directory", ConfigType::parseDirectory);

    private ConfigType() {}

    public static boolean isWildcard(Endpoint address) {
        return new HostPort(address.host(), address.port()).isWildcard();
    }

    private static Endpoint endpoint(HostPort address) {
        return new Endpoint(address.host(), address.port());
    }

    private static Endpoint requireReachable(Endpoint address) {
        require(!isWildcard(address), "must name a host that clients can connect to, not a wildcard address");
        return address;
    }

    static List<ListenerAddress> requireAllReachable(List<ListenerAddress> entries) {
        entries.forEach(entry -> requireReachable(entry.address()));
        return entries;
    }

    private static Set<String> parseRoles(String text) {
        Set<String> roles = Stream.of(text.split(",", -1)).map(String::strip).collect(Collectors.toSet());
        require(List.of("broker", "quorum").containsAll(roles), "unknown role");
        return roles;
    }

    private static List<VoterAddress> parseVoters(String text) {
        require(
                !text.matches("\\d+@[^:,]+:\\d+(,.*)?"),
                "must be ID@HOST:QUORUM_PORT:PORT; append each voter's client port, as in 1@host:9093:9092");
        List<VoterAddress> voters = VoterAddress.parse(text);
        Set<Integer> ids = new HashSet<>();
        Set<HostPort> addresses = new HashSet<>();
        for (VoterAddress voter : voters) {
            require(ids.add(voter.nodeId()), "voter " + voter.nodeId() + " is listed twice");
            require(!voter.raft().host().contains("://"), "must be ID@HOST:QUORUM_PORT:PORT, without a scheme");
            for (Endpoint endpoint : List.of(voter.raft(), voter.grpc())) {
                HostPort address = HostPort.parse(endpoint.host() + ":" + endpoint.port());
                require(addresses.add(address), "the address " + address + " is listed twice");
            }
        }
        return voters;
    }

    private static Path parseDirectory(String text) {
        Path path = Path.of(text);
        // However odd its name, an existing directory may hold data and must keep opening.
        if (!Files.isDirectory(path)) {
            require(!text.contains(","), "must be one directory; combine several disks with RAID or LVM");
            require(
                    !text.startsWith("~") && !text.startsWith("$") && !text.contains("${"),
                    "~ and variables are not expanded; write the full path");
            require(!text.matches("(?s)[\"'].*|.*( #|://|\\p{Cc}).*"), "must be a plain path");
        }
        return path;
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw new IllegalArgumentException(reason);
        }
    }
}
