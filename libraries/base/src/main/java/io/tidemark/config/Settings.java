// SPDX-License-Identifier: Apache-2.0
package io.tidemark.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one kind of configuration, and hints for names that it does not support. Filled by the static initializer
 * of the class that declares the settings; safe for any thread afterwards.
 */
public final class Settings {
    private static final int TYPOS_MAX = 2;

    private final String unknownFormat;
    private final Map<String, Setting<?>> byName = new LinkedHashMap<>();
    private final Map<String, String> hints = new LinkedHashMap<>();

    /**
     * Creates an empty catalog.
     *
     * @param unknownFormat the start of the message for an unknown name, with {@code %s} for the name
     */
    public Settings(String unknownFormat) {
        this.unknownFormat = unknownFormat;
    }

    /** Declares a setting; see {@link Setting} for the parameters. */
    public <T> Setting<T> define(String name, @Nullable String defaultText, ValueType<T> type, String documentation) {
        Setting<T> setting = new Setting<>(name, defaultText, type, documentation);
        if (byName.putIfAbsent(name, setting) != null) {
            throw new IllegalStateException(name + " is declared twice");
        }
        return setting;
    }

    /** Declares what to do instead of setting these names. A name that ends in a dot is a prefix. The first match wins. */
    public void hint(String advice, String... names) {
        for (String name : names) {
            hints.putIfAbsent(name, advice);
        }
    }

    /** All settings, in declaration order. */
    public List<Setting<?>> all() {
        return List.copyOf(byName.values());
    }

    /** The setting with this name, or null. */
    public @Nullable Setting<?> named(String name) {
        return byName.get(name);
    }

    /** Returns one line for each unknown name and each invalid value of user input, in name order. */
    public List<String> problems(Map<String, String> input) {
        List<String> problems = new ArrayList<>();
        new TreeMap<>(input).forEach((name, value) -> {
            Setting<?> setting = byName.get(name);
            if (setting == null) {
                problems.add(unknown(name));
                return;
            }
            try {
                Object unused = setting.parse(value);
            } catch (IllegalArgumentException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        });
        return problems;
    }

    /** Returns user input with every valid value in canonical form. */
    public SortedMap<String, String> canonical(Map<String, String> input) {
        SortedMap<String, String> canonical = new TreeMap<>(input);
        byName.forEach((name, setting) -> canonical.computeIfPresent(
                name, (unused, value) -> setting.type().canonical(value)));
        return canonical;
    }

    /** Returns the message for an unknown name, with a declared hint or else the closest known name. */
    public String unknown(String name) {
        return unknownFormat.replace("%s", Setting.shown(name)) + "; " + advice(name);
    }

    private String advice(String name) {
        for (Map.Entry<String, String> hint : hints.entrySet()) {
            if (hint.getKey().endsWith(".") ? name.startsWith(hint.getKey()) : name.equals(hint.getKey())) {
                return hint.getValue();
            }
        }
        String dotted = name.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
        return closest(dotted)
                .or(() -> byName.keySet().stream()
                        .filter(known ->
                                ("." + known + ".").contains("." + dotted + ".") || dotted.endsWith("." + known))
                        .findFirst())
                .map(known -> "did you mean " + known + "?")
                .orElse("`tidemark reference` lists the supported settings");
    }

    /** Returns the known name that equals this one, or differs from it by a typo. */
    public Optional<String> closest(String name) {
        return closest(name, byName.keySet());
    }

    /** The same among other names. Of two that are equally close, the earlier one wins. */
    public static Optional<String> closest(String name, Collection<String> names) {
        return names.stream()
                .filter(known ->
                        Math.abs(known.length() - name.length()) <= TYPOS_MAX && editDistance(known, name) <= TYPOS_MAX)
                .min(Comparator.comparingInt(known -> editDistance(known, name)));
    }

    /** Levenshtein distance. */
    private static int editDistance(String from, String to) {
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 0; i < from.length(); i++) {
            int diagonal = row[0]++;
            for (int j = 0; j < to.length(); j++) {
                int substituted = diagonal + (from.charAt(i) == to.charAt(j) ? 0 : 1);
                diagonal = row[j + 1];
                row[j + 1] = Math.min(substituted, 1 + Math.min(row[j], diagonal));
            }
        }
        return row[to.length()];
    }
}
