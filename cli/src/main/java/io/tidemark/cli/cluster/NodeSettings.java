// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The settings that {@code --set} saves in the configuration of every node.
 *
 * @param values by name
 */
public record NodeSettings(Map<String, String> values) {
    /** These differ between nodes, or the cluster's directory depends on them. */
    private static final Set<String> LAYOUT = Set.of(
            "advertised.listeners",
            "broker.id",
            "cluster.id",
            "controller.listener",
            "controller.quorum.voters",
            "kafka.advertised.listener",
            "kafka.listener",
            "listeners",
            "log.dir",
            "log.dirs",
            "metrics.listener",
            "node.id",
            "process.roles");

    /** Whether a setting places a node in its cluster, so that {@code --set} cannot change it. */
    public static boolean isOfLayout(String name) {
        return LAYOUT.contains(name);
    }

    /** Returns the text of a node's configuration with these settings. An invalid result is a usage error. */
    String applyTo(String config) throws IOException {
        if (values.isEmpty()) {
            return config;
        }
        for (String name : values.keySet()) {
            if (isOfLayout(name)) {
                throw CommandException.usage("--set cannot change " + name + ", which is part of the cluster's layout:"
                        + " use --base-port, --kafka-port or --dir, or edit each node's node.properties");
            }
        }
        Map<String, String> merged = parse(config);
        merged.putAll(values);
        try {
            NodeConfig.load(null, Map.of(), merged);
        } catch (ConfigException invalid) {
            throw CommandException.usage(String.valueOf(invalid.getMessage()));
        }

        String replaced = config.lines()
                        .filter(line -> values.keySet().stream().noneMatch(name -> line.startsWith(name + "=")))
                        .collect(Collectors.joining("\n", "", "\n"))
                + PropertiesText.of(values);
        // Continued lines defeat the replacement. Of two entries for a name, the last one counts.
        return parse(replaced).equals(merged) ? replaced : config + "\n\n" + PropertiesText.of(values);
    }

    /** Saves the settings for existing nodes. Changes nothing if they are invalid or a running node would miss them. */
    void saveIn(List<LocalNode> nodes) throws IOException {
        Map<Path, String> changed = new LinkedHashMap<>();
        for (LocalNode node : values.isEmpty() ? List.<LocalNode>of() : nodes) {
            String before = TextFiles.read(node.configFile());
            String after = applyTo(before);
            if (parse(after).equals(parse(before))) {
                continue;
            }
            if (NodeProcess.find(node).isPresent()) {
                throw CommandException.usage("node " + node.nodeId()
                        + " is running with other settings: run 'tidemark cluster stop', then repeat this command");
            }
            changed.put(node.configFile(), after);
        }
        for (Map.Entry<Path, String> file : changed.entrySet()) {
            Path draft = file.getKey().resolveSibling("node.properties.new");
            Files.copy(file.getKey(), draft, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
            Files.writeString(draft, file.getValue());
            Files.move(draft, file.getKey(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** The entries in the text of a configuration. */
    public static Map<String, String> parse(String config) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(config));
        } catch (IllegalArgumentException malformed) {
            throw CommandException.failed(
                    "a node.properties has a malformed Unicode escape; write a backslash as \\\\");
        }
        Map<String, String> entries = new TreeMap<>();
        properties.forEach((key, value) -> entries.put(key.toString(), value.toString()));
        return entries;
    }
}
