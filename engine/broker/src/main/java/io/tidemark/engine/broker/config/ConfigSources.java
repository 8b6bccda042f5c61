// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.metadata.control.ForgottenUnits;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Merges a node's file, environment and overrides, and reports all their problems together. */
public final class ConfigSources {
    private static final int PROBLEMS_SHOWN_MAX = 100;

    /** Kubernetes leaves {@code $(NAME)} as it is if it cannot resolve it, and Docker's files of variables expand nothing. */
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^}]+}|\\$\\(\\w+\\)|^\\$[A-Z_][A-Z0-9_]*$");

    private final Map<String, String> values = new TreeMap<>();
    private final Map<String, String> origins = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private ConfigSources() {}

    /** Reads all sources and checks each value. Each source overrides those before it. Required settings may still be missing. */
    public static ConfigSources of(@Nullable Path file, Map<String, String> environment, Map<String, String> overrides)
            throws InvalidConfig {
        ConfigSources sources = new ConfigSources();
        if (file != null) {
            sources.add(read(file), file.toString());
        }
        Map<String, String> variables = Variables.byKey(environment);
        Map<String, String> given = new TreeMap<>(variables);
        given.replaceAll((key, variable) -> environment.getOrDefault(variable, ""));
        sources.add(given, "the environment");
        variables.forEach((key, variable) -> sources.origins.replace(key, variable));
        sources.add(overrides, "--set");
        Placeholders.expand(sources.values, environment);
        KafkaVoters.complete(sources.values, sources.warnings);
        sources.dropUnused();
        sources.missing().forEach(setting -> sources.values.remove(setting.name()));
        sources.validate();
        return sources;
    }

    /** One line for each assumption, and for each kind of key that has no effect. Those keys' values are never shown. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    private void dropUnused() {
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        for (String name : values.keySet()) {
            String reason = UnusedKeys.reason(name, values);
            if (reason != null) {
                byReason.computeIfAbsent(reason, unused -> new ArrayList<>()).add(name);
            }
        }
        byReason.forEach((reason, names) -> {
            names.forEach(values::remove);
            warnings.add(String.join(", ", names) + (names.size() == 1 ? " has" : " have") + " no effect: " + reason);
        });
    }

    public Map<String, String> values() {
        return ConfigKey.ALL.canonical(values);
    }

    /** The final values, with valid ones on top that were derived from the others. */
    public Map<String, String> complete(Map<String, String> derived) throws InvalidConfig {
        values.putAll(derived);
        // Reported last, because a missing key is often a misspelled one.
        List<Setting<?>> missing = missing();
        if (!missing.isEmpty()) {
            throw new InvalidConfig(missing.stream()
                            .map(setting -> setting.name() + " is not set")
                            .collect(Collectors.joining(", "))
                    + "; use the config file, --set or an environment variable such as "
                    + ConfigKey.variable(missing.get(0))
                    + (missing.contains(ConfigKey.CONTROLLER_QUORUM_VOTERS)
                            ? "; list every voter as ID@HOST:QUORUM_PORT:PORT"
                            : ""));
        }
        return values();
    }

    private static Map<String, String> read(Path file) throws InvalidConfig {
        try {
            return TextFiles.readProperties(file);
        } catch (IOException e) {
            throw new InvalidConfig(
                    String.valueOf(e.getMessage()).replaceFirst("^cannot read ", "cannot read config file "));
        }
    }

    private void add(Map<String, String> given, String origin) {
        List<String> untranslatable = new ArrayList<>();
        Map<String, String> translated = KafkaProperties.translate(given, untranslatable);
        if (hasRaftEntry(translated)) {
            values.remove(ConfigKey.CONTROLLER_LISTENER.name());
        }
        translated.forEach((name, value) -> {
            values.put(ListenerOverrides.canonicalKey(name), value);
            origins.put(ListenerOverrides.canonicalKey(name), origin);
        });
        untranslatable.forEach(problem -> problems.add(origin + ": " + problem));
    }

    /** Such an entry of {@code listeners} stands for {@code controller.listener}, so it overrides that of an earlier source. */
    private boolean hasRaftEntry(Map<String, String> source) {
        Map<String, String> merged = new TreeMap<>(values);
        merged.putAll(source);
        try {
            return source.containsKey(ConfigKey.LISTENERS.name())
                    && ConfigKey.LISTENER_ROLES
                            .raft(new NodeValues(ConfigKey.ALL.canonical(merged)))
                            .isPresent();
        } catch (IllegalArgumentException invalid) {
            // The check of each value reports it.
            return false;
        }
    }

    /** Records the problems of one value. Returns that of a listener in canonical form, and any other unchanged. */
    private String checked(String name, String value) {
        // In mapping rules, it names a group of the pattern.
        if (!name.endsWith(".rules") && REFERENCE.matcher(value).find()) {
            problems.add(origins.get(name) + ": " + name + " has a reference such as ${NAME}, which nodes do not"
                    + " expand; write the value itself, or set it in a variable that starts with TIDEMARK_");
            return value;
        }
        Optional<String> joined = settingWithin(name, value);
        if (joined.isPresent()) {
            problems.add(origins.get(name) + ": the value of " + name + " contains the setting " + joined.get()
                    + ", which would have no effect; give that setting a line of its own");
            return value;
        }
        if (!name.startsWith(ListenerOverrides.PREFIX)) {
            ConfigKey.ALL
                    .problems(Map.of(name, value))
                    .forEach(problem -> problems.add(origins.getOrDefault(name, "derived") + ": " + problem));
            // Topic configs have these names without the prefix.
            ForgottenUnits.effect(name.replaceFirst("^log\\.", ""), value)
                    .filter(effect ->
                            ConfigKey.ALL.problems(Map.of(name, value)).isEmpty())
                    .ifPresent(effect -> problems.add(origins.get(name) + ": " + name + " would " + effect));
            return value;
        }
        try {
            return ListenerOverrides.canonicalValue(name, value);
        } catch (IllegalArgumentException invalid) {
            problems.add(origins.get(name) + ": " + invalid.getMessage());
            return value;
        }
    }

    /** A line that is appended to a file without a final line break becomes part of the last value. */
    private static Optional<String> settingWithin(String name, String value) {
        // The options of a login module can be named like settings.
        return name.endsWith(".jaas.config") || !value.contains("=")
                ? Optional.empty()
                : Stream.concat(ConfigKey.ALL.all().stream().map(Setting::name), KafkaDefaults.names().stream())
                        .filter(known -> known.contains(".") && value.contains(known + "="))
                        .max(Comparator.comparingInt(String::length));
    }

    private List<Setting<?>> missing() {
        return ConfigKey.ALL.all().stream()
                .filter(setting -> setting.defaultText() == null
                        && values.getOrDefault(setting.name(), "").isEmpty())
                .toList();
    }

    private void validate() throws InvalidConfig {
        values.replaceAll(this::checked);
        if (problems.size() == 1) {
            throw new InvalidConfig(problems.get(0));
        }
        if (!problems.isEmpty()) {
            throw new InvalidConfig(problems.stream()
                    .limit(PROBLEMS_SHOWN_MAX)
                    .collect(Collectors.joining(
                            "\n  ", "the configuration has " + problems.size() + " problems:\n  ", "")));
        }
    }
}
