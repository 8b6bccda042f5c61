// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.ValueType;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.text.HostPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An entry of {@code listeners} or {@code advertised.listeners}.
 *
 * @param given its name in canonical form; empty if it has none
 */
public record ListenerAddress(String given, Endpoint address) {
    /** As in Kafka, the name of an address without a name. */
    static final String DEFAULT_NAME = "PLAINTEXT";

    static final ValueType<List<ListenerAddress>> LIST = new ValueType<>(
            "HOST:PORT, or a comma-separated list of NAME://HOST:PORT",
            text -> format(parse(text)),
            ListenerAddress::parse);

    private static final Pattern NAME = Pattern.compile("[A-Z][A-Z0-9_]{0,63}");

    String name() {
        return given.isEmpty() ? DEFAULT_NAME : given;
    }

    /** Names ignore letter case. A hyphen equals an underscore, because the name of an environment variable has none. */
    static String canonicalName(String text) {
        String name = text.strip().toUpperCase(Locale.ROOT).replace('-', '_');
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a listener's name must start with a letter and have at most 64 letters, digits, _ or -");
        }
        return name;
    }

    private static List<ListenerAddress> parse(String text) {
        List<ListenerAddress> entries = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (String part : text.replaceFirst(",\\s*$", "").split(",", -1)) {
            String[] halves = part.split("://", 2);
            HostPort address = HostPort.parseListener(halves[halves.length - 1]);
            ListenerAddress entry = new ListenerAddress(
                    halves.length == 2 ? canonicalName(halves[0]) : "", new Endpoint(address.host(), address.port()));
            if (!names.add(entry.name())) {
                throw new IllegalArgumentException(
                        "must be one HOST:PORT, or a list of NAME://HOST:PORT with different names");
            }
            entries.add(entry);
        }
        return entries;
    }

    private static String format(List<ListenerAddress> entries) {
        boolean plain = entries.size() == 1 && entries.get(0).name().equals(DEFAULT_NAME);
        return entries.stream()
                .map(entry -> (plain || entry.given.isEmpty() ? "" : entry.given + "://")
                        + new HostPort(entry.address.host(), entry.address.port()))
                .collect(Collectors.joining(","));
    }
}
