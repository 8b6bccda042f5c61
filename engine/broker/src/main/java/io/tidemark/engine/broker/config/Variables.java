// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the settings among environment variables, which are named as in Kafka's images. Any other variable is no error, because the
 * environment also serves other programs, and Kubernetes adds variables that are named after services.
 */
public final class Variables {
    /** The first one wins. */
    private static final List<String> PREFIXES = List.of("TIDEMARK_", "KAFKA_CFG_", "KAFKA_");

    private Variables() {}

    /** The key that a variable sets; empty unless it is a setting of Tidemark or Kafka. */
    public static Optional<String> keyOf(String variable) {
        return unprefixed(variable)
                .map(name -> Objects.requireNonNullElse(ListenerOverrides.keyOf(name), dotted(name)))
                .filter(key -> ConfigKey.ALL.named(key) != null
                        || KafkaDefaults.has(key)
                        || key.startsWith(ListenerOverrides.PREFIX));
    }

    /** The variable that decides each key. */
    static Map<String, String> byKey(Map<String, String> environment) {
        Map<String, String> variables = new TreeMap<>();
        for (String prefix : PREFIXES) {
            environment.keySet().stream()
                    .filter(variable -> variable.startsWith(prefix))
                    .sorted()
                    .forEach(variable -> keyOf(variable).ifPresent(key -> variables.putIfAbsent(key, variable)));
        }
        return variables;
    }

    /** One warning for each variable that only resembles a setting; never with its value. */
    public static List<String> misspelled(Map<String, String> environment) {
        Map<String, String> set = byKey(environment);
        return environment.keySet().stream()
                .sorted()
                .filter(variable -> keyOf(variable).isEmpty())
                .flatMap(variable -> unprefixed(variable)
                        .flatMap(name -> ConfigKey.ALL
                                .closest(dotted(name))
                                .or(() -> Settings.closest(dotted(name), new TreeSet<>(KafkaDefaults.names()))))
                        .filter(meant -> !set.containsKey(meant))
                        .map(meant ->
                                "the variable " + variable + " has no effect; did you mean " + variableOf(meant) + "?")
                        .stream())
                .toList();
    }

    private static String variableOf(String key) {
        Setting<?> own = ConfigKey.ALL.named(key);
        return own == null ? "KAFKA_" + key.toUpperCase(Locale.ROOT).replace('.', '_') : ConfigKey.variable(own);
    }

    private static Optional<String> unprefixed(String variable) {
        return PREFIXES.stream().filter(variable::startsWith).findFirst().map(prefix -> variable.substring(
                        prefix.length())
                .toLowerCase(Locale.ROOT));
    }

    /** Kafka's images write a dot as one underscore, an underscore as two, and a dash as three. */
    static String dotted(String name) {
        return name.replace("___", "-").replace('_', '.').replace("..", "_");
    }
}
