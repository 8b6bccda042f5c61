// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClientProperties;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A file of client settings. As with Kafka's tools, it may hold the settings of other programs too. */
final class ClientFile {
    private static final int PROFILES_SHOWN_MAX = 50;
    private static final Pattern WELL_FORMED = Pattern.compile("retries|[a-z][a-z0-9]*(\\.[a-z0-9_-]+)+");
    private static final Pattern OF_REGISTRY = Pattern.compile("schema\\.registry\\..*");

    /** Without one of these, a command might reach another cluster, or with less protection than the file asks for. */
    private static final Pattern ESSENTIAL = Pattern.compile(
            "(^|\\.)(security|ssl|sasl|tls|bootstrap(?!\\.resolve)|broker\\.list|config\\.providers)|(key|trust)store|jaas");

    /** A command chooses where it starts to read, and must not fence the application's producer. */
    private static final Set<String> OF_APPLICATION =
            Set.of(ClientKeys.AUTO_OFFSET_RESET.name(), ClientKeys.TRANSACTIONAL_ID.name());

    private static final Settings KNOWN = new Settings("");

    static {
        ClientKeys.all().forEach(key -> KNOWN.define(key.name(), "", ValueType.TEXT, ""));
    }

    private ClientFile() {}

    static Map<String, String> read(Path file) {
        try {
            return ClientProperties.read(file);
        } catch (IOException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    /** Whether commands skip this setting of a file. One that may be a misspelled setting is left for the client to refuse. */
    static boolean isUnused(String name) {
        return OF_APPLICATION.contains(name) || isOfOtherProgram(name);
    }

    private static boolean isOfOtherProgram(String name) {
        return WELL_FORMED.matcher(name).matches()
                && KNOWN.closest(name).isEmpty()
                && (OF_REGISTRY.matcher(name).matches()
                        || !ESSENTIAL.matcher(name).find());
    }

    /** The file of a named cluster. */
    static Path ofProfile(String name, Map<String, String> environment) {
        Profile profile = Profile.named(name, environment);
        Path file = profile.clientFile();
        if (Files.notExists(file)) {
            List<String> others = profiles(profile.parent());
            throw CommandException.usage("there is no profile " + name + "; write bootstrap.servers=HOST:PORT to "
                    + file + (others.isEmpty() ? "" : ", or use one of " + String.join(", ", others)));
        }
        return file;
    }

    private static List<String> profiles(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .map(name -> name.endsWith(Profile.SUFFIX)
                            ? name.substring(0, name.length() - Profile.SUFFIX.length())
                            : name)
                    .filter(name -> Files.exists(new Profile(directory, name).clientFile()))
                    .sorted()
                    .limit(PROFILES_SHOWN_MAX)
                    .toList();
        } catch (IOException unlisted) {
            return List.of();
        }
    }
}
