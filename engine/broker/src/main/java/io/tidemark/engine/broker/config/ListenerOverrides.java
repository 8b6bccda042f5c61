// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings that a listener may have for itself, as {@code listener.name.NAME.SETTING}. The prefix is Kafka's. */
public final class ListenerOverrides {
    static final String PREFIX = "listener.name.";
    static final String CERTIFICATE = "ssl.certificate.location";
    static final String CLIENT_CA = "ssl.client.ca.location";
    static final String RULES = "ssl.principal.mapping.rules";
    static final String MECHANISMS = "sasl.enabled.mechanisms";

    /** Kafka can limit the sessions of each mechanism of a listener. Only those of Kerberos need that. */
    static final List<String> MECHANISM_SESSIONS = Stream.of(
                    "gssapi", "oauthbearer", "plain", "scram-sha-256", "scram-sha-512")
            .map(mechanism -> mechanism + "." + KerberosKeys.SESSION)
            .toList();

    private static final String VARIABLE_PREFIX = "listener_name_";
    private static final List<String> KEY_SETTINGS = List.of("ssl.key.location", "ssl.key.password.file");
    private static final List<String> SETTINGS = Stream.concat(
                    Stream.of(
                            CERTIFICATE,
                            KEY_SETTINGS.get(0),
                            KEY_SETTINGS.get(1),
                            CLIENT_CA,
                            RULES,
                            "ssl.provider",
                            MECHANISMS,
                            "authentication.required"),
                    KerberosKeys.NAMES.stream())
            .toList();

    private ListenerOverrides() {}

    static String key(String listener, String setting) {
        return PREFIX + listener.toLowerCase(Locale.ROOT) + "." + setting;
    }

    /** Spells the listener's name in a key as {@link #key} does. Other keys are returned unchanged. */
    static String canonicalKey(String key) {
        int end = key.indexOf('.', PREFIX.length());
        return !key.startsWith(PREFIX) || end < 0
                ? key
                : key(
                        key.substring(PREFIX.length(), end).replace('-', '_'),
                        key.substring(end + 1).replace(MECHANISM_SESSIONS.get(0), KerberosKeys.SESSION));
    }

    /** The key that a variable sets, even if it is misspelled; null if it is not a listener's. The name is lower case, without a prefix. */
    static @Nullable String keyOf(String name) {
        if (!name.startsWith(VARIABLE_PREFIX)) {
            return null;
        }
        String rest = name.substring(VARIABLE_PREFIX.length());
        return Stream.concat(MECHANISM_SESSIONS.stream(), SETTINGS.stream())
                .filter(setting -> rest.endsWith("_" + variableName(setting)))
                .map(setting -> key(
                        rest.substring(0, rest.length() - variableName(setting).length() - 1)
                                .replaceAll("_+", "_"),
                        setting))
                .findFirst()
                .orElse(PREFIX + Variables.dotted(rest));
    }

    private static String variableName(String setting) {
        return setting.replace("-", "___").replace('.', '_');
    }

    /** The part of a key that follows a listener's prefix; the key itself if it has none. */
    static String withoutListener(String key) {
        return key.startsWith(PREFIX) ? key.substring(key.indexOf('.', PREFIX.length()) + 1) : key;
    }

    /** Checks the value of a key with the prefix and returns its canonical form; throws {@link IllegalArgumentException}. */
    static String canonicalValue(String key, String value) {
        String setting = withoutListener(key);
        if (!SETTINGS.contains(setting)) {
            throw new IllegalArgumentException(ConfigKey.ALL.unknown(key));
        }
        var type = Objects.requireNonNull(ConfigKey.ALL.named(setting)).type();
        Object unused = new Setting<>(key, null, type, "").parse(value);
        return type.canonical(value);
    }

    static String hint() {
        return "after " + PREFIX + "NAME., a listener can set " + String.join(", ", SETTINGS);
    }

    /** The listeners that have settings of their own. */
    static Set<String> names(Map<String, String> values) {
        Set<String> names = new TreeSet<>();
        values.keySet().stream()
                .filter(key -> key.startsWith(PREFIX))
                .forEach(key -> names.add(key.substring(PREFIX.length(), key.indexOf('.', PREFIX.length()))
                        .toUpperCase(Locale.ROOT)));
        return names;
    }

    /** Whether a listener's own settings concern only Kerberos. */
    static boolean hasOnlyKerberos(Map<String, String> values, String listener) {
        return SETTINGS.stream()
                .filter(setting -> values.containsKey(key(listener, setting)))
                .allMatch(KerberosKeys.NAMES::contains);
    }

    /** The node's values with those of one listener on top. A certificate never gets the key of another. */
    static Map<String, String> apply(Map<String, String> values, String listener) {
        Map<String, String> applied = new TreeMap<>(values);
        if (values.containsKey(key(listener, CERTIFICATE))) {
            KEY_SETTINGS.forEach(applied::remove);
        }
        for (String setting : SETTINGS) {
            String own = values.get(key(listener, setting));
            if (own != null) {
                applied.put(setting, own);
            }
        }
        return applied;
    }

    public static void check(Map<String, String> values, String listener) throws InvalidConfig {
        String certificate = key(listener, CERTIFICATE);
        if ("".equals(values.get(certificate))) {
            throw new InvalidConfig(certificate + " is empty; name a file, or remove it to use the node's certificate");
        }
        for (String setting : KEY_SETTINGS) {
            if (values.containsKey(key(listener, setting)) && !values.containsKey(certificate)) {
                throw new InvalidConfig(key(listener, setting) + " needs " + certificate);
            }
        }
    }
}
