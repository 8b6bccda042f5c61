// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fills in what differs between nodes that share one configuration: {@code node.id=hostname}, then {@code {id}},
 * {@code {id+N}} and {@code {hostname}} in advertised addresses and TLS paths, then {@code @FILE} in advertised addresses.
 */
public final class Placeholders {
    private static final Set<String> ADVERTISED =
            Set.of(ConfigKey.ADVERTISED_LISTENERS.name(), ConfigKey.KAFKA_ADVERTISED_LISTENER.name());
    private static final Pattern TLS_PATH = Pattern.compile("(.*\\.)?ssl\\..*\\.(location|file)");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(hostname|id(?:\\+(\\d{1,5}))?)}");
    private static final Pattern ORDINAL = Pattern.compile("[^.]*?(\\d+)(\\..*)?");
    private static final Pattern FROM_FILE = Pattern.compile("\\s*([\\w-]+://)?@(.+)");

    private final Map<String, String> values;
    private final Map<String, String> environment;

    private Placeholders(Map<String, String> values, Map<String, String> environment) {
        this.values = values;
        this.environment = environment;
    }

    /** Replaces the placeholders in {@code values}. */
    public static void expand(Map<String, String> values, Map<String, String> environment) throws InvalidConfig {
        Placeholders placeholders = new Placeholders(values, environment);
        if ("hostname".equalsIgnoreCase(values.get(ConfigKey.NODE_ID.name()))) {
            values.put(ConfigKey.NODE_ID.name(), placeholders.ordinal());
        }
        for (Map.Entry<String, String> setting : values.entrySet()) {
            if (ADVERTISED.contains(setting.getKey())) {
                setting.setValue(readFiles(placeholders.substitute(setting)));
            } else if (TLS_PATH.matcher(setting.getKey()).matches()) {
                setting.setValue(placeholders.substitute(setting));
            }
        }
    }

    private String ordinal() throws InvalidConfig {
        Matcher name = ORDINAL.matcher(hostname());
        // The first number of an IP address is the same on every node.
        if (!name.matches() || name.group().matches("[\\d.]+")) {
            throw new InvalidConfig(
                    "node.id=hostname needs a host name that ends in a number, such as broker-2, but it is "
                            + hostname() + "; set node.id to a number");
        }
        return name.group(1);
    }

    private String hostname() throws InvalidConfig {
        String name = environment.getOrDefault("HOSTNAME", "").strip();
        try {
            return name.isEmpty() ? InetAddress.getLocalHost().getHostName() : name;
        } catch (UnknownHostException unresolved) {
            throw new InvalidConfig(
                    "cannot determine the host name (" + unresolved.getMessage() + "); set the variable HOSTNAME");
        }
    }

    private String substitute(Map.Entry<String, String> setting) throws InvalidConfig {
        Matcher found = PLACEHOLDER.matcher(setting.getValue());
        StringBuilder result = new StringBuilder();
        while (found.find()) {
            int added = found.group(2) == null ? 0 : Integer.parseInt(found.group(2));
            String text = found.group(1).equals("hostname") ? hostname() : Long.toString(id(setting.getKey()) + added);
            found.appendReplacement(result, Matcher.quoteReplacement(text));
        }
        return found.appendTail(result).toString();
    }

    private long id(String neededBy) throws InvalidConfig {
        try {
            return ConfigKey.NODE_ID.parse(values.getOrDefault(ConfigKey.NODE_ID.name(), ""));
        } catch (IllegalArgumentException invalid) {
            throw new InvalidConfig(neededBy + " uses {id}, which needs a valid node.id: " + invalid.getMessage());
        }
    }

    private static String readFiles(String addresses) throws InvalidConfig {
        List<String> entries = new ArrayList<>();
        for (String entry : addresses.split(",", -1)) {
            Matcher reference = FROM_FILE.matcher(entry);
            if (reference.matches()) {
                String name = reference.group(1) == null ? "" : reference.group(1);
                entries.add(name + read(reference.group(2).strip()));
            } else {
                entries.add(entry);
            }
        }
        return String.join(",", entries);
    }

    /** The line break shows that the writer has finished, so that a partly written port is never advertised. */
    private static String read(String file) throws InvalidConfig {
        try {
            String text = Files.notExists(Path.of(file)) ? "" : TextFiles.read(Path.of(file));
            if (!text.contains("\n")) {
                InvalidConfig incomplete = new InvalidConfig(
                        "the advertised address is not in " + file + " yet; write HOST:PORT and a line break to it");
                incomplete.initCause(new NotWritten());
                throw incomplete;
            }
            return text.strip();
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new InvalidConfig("cannot read an advertised address: " + unreadable.getMessage());
        }
    }

    /** The cause of a {@link InvalidConfig} that ends when a file has been written. */
    public static final class NotWritten extends Exception {
        private static final long serialVersionUID = 1L;
    }
}
