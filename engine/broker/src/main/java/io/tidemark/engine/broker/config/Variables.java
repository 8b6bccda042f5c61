// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds environment variables that look like settings but have no effect. They are not errors, because the environment
 * also serves other programs, and Kubernetes adds variables that are named after services.
 */
public final class IgnoredVariables {
    private static final List<String> PREFIXES = List.of("TIDEMARK_", "KAFKA_CFG_", "KAFKA_");

    private IgnoredVariables() {}

    /** One warning for each; never with its value. */
    public static List<String> in(Map<String, String> environment) {
        return environment.keySet().stream()
                .sorted()
                .flatMap(variable -> meant(variable).map(ConfigKey::variable).stream()
                        .filter(meant -> !environment.containsKey(meant))
                        .map(meant -> "the variable " + variable + " has no effect; did you mean " + meant + "?"))
                .toList();
    }

    private static Optional<Setting<?>> meant(String variable) {
        return PREFIXES.stream()
                .filter(variable::startsWith)
                .limit(1)
                .map(prefix -> variable.substring(prefix.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '.'))
                .flatMap(name -> ConfigKey.ALL.closest(name).stream())
                .<Setting<?>>flatMap(name -> Stream.ofNullable(ConfigKey.ALL.named(name)))
                .findFirst();
    }
}
