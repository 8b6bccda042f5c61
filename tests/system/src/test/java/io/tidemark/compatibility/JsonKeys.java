// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names of JSON keys, read from the code. They cover the keys that a healthy node does not print. */
final class JsonKeys {
    /** A result with one key is a map; all others are records. */
    private static final Pattern ONLY_KEY = Pattern.compile("Map\\.of\\(\\s*\"(\\w+)\",");

    private static final Pattern MENTIONS_JSON = Pattern.compile("(?i)json");

    private JsonKeys() {}

    /** Every name that the build could print. */
    static Surface declared(Path checkout) throws IOException, ClassNotFoundException {
        Surface surface = mapKeys(checkout);
        for (String module : List.of("cli", "libraries/repair", "engine/core", "engine/broker")) {
            Set<Type> seen = new HashSet<>();
            String printer = module.startsWith("engine/") ? "engine" : "cli";
            JavaApi.classes(checkout, module).forEach(type -> addComponents(type, seen, surface.of(printer)));
        }
        return surface;
    }

    /** The names in the records of commands that have JSON output, as far as the manual quotes them. */
    static Surface printed(Path checkout) throws IOException, ClassNotFoundException {
        Surface surface = mapKeys(checkout);
        Set<Type> seen = new HashSet<>();
        for (Class<?> type : JavaApi.classes(checkout, "cli")) {
            String file = type.getNestHost().getName().replace('.', '/') + ".java";
            if (type.isRecord()
                    && MENTIONS_JSON
                            .matcher(Files.readString(sources(checkout).resolve(file)))
                            .find()) {
                addComponents(type, seen, surface.of("cli"));
            }
        }
        String manual = manual(checkout);
        surface.of("cli").removeIf(key -> !manual.contains("`" + key + "`") && !manual.contains("\"" + key + "\":"));
        return surface;
    }

    private static String manual(Path checkout) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String part : List.of("guide", "operations", "reference")) {
            try (Stream<Path> files = Files.walk(checkout.resolve("docs").resolve(part))) {
                for (Path page :
                        files.filter(file -> file.toString().endsWith(".md")).toList()) {
                    text.append(Files.readString(page));
                }
            }
        }
        return text.toString();
    }

    private static void addComponents(Type type, Set<Type> seen, Set<String> names) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> addComponents(argument, seen, names));
        } else if (type instanceof Class<?> record && record.isRecord() && seen.add(type)) {
            for (RecordComponent component : record.getRecordComponents()) {
                names.add(component.getName());
                addComponents(component.getGenericType(), seen, names);
            }
        }
    }

    private static Surface mapKeys(Path checkout) throws IOException {
        Surface surface = new Surface();
        try (Stream<Path> files = Files.walk(sources(checkout))) {
            for (Path source : files.filter(Files::isRegularFile).toList()) {
                ONLY_KEY.matcher(Files.readString(source)).results().forEach(key -> surface.of("cli")
                        .add(key.group(1)));
            }
        }
        return surface;
    }

    private static Path sources(Path checkout) {
        return checkout.resolve("cli/src/main/java");
    }
}
