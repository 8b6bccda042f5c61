// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.tidemark.client.metadata.ClientProperties;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The directory of a local cluster, and the file in it that lists the nodes' addresses. */
public final class ClusterDirectory {
    /** Environment variable that names the directory. */
    public static final String ENVIRONMENT = "TIDEMARK_CLUSTER";
    /** Directory used when nothing names one. */
    public static final String DEFAULT_NAME = "tidemark-cluster";

    private ClusterDirectory() {}

    /** The directory given, else that of the environment, else the default in the current one. */
    public static Path resolve(@Nullable Path given) {
        if (given != null) {
            return given;
        }
        return Objects.requireNonNullElse(named(System.getenv()), Path.of(DEFAULT_NAME));
    }

    /** The directory that the environment names. An empty value usually comes from a mistyped shell variable. */
    static @Nullable Path named(Map<String, String> environment) {
        String named = environment.get(ENVIRONMENT);
        if ("".equals(named)) {
            throw CommandException.usage("$" + ENVIRONMENT + " is empty; set it to a cluster's directory, or unset it");
        }
        return named == null ? null : Path.of(named);
    }

    /** Whether an option or the environment names a directory. */
    static boolean isNamed(@Nullable Path given) {
        return given != null || named(System.getenv()) != null;
    }

    /** The file that describes the cluster. */
    public static Path file(Path directory) {
        return directory.resolve("cluster.json");
    }

    /** The whole description. */
    public static JsonObject read(Path directory) {
        Path file = file(directory);
        try {
            return JsonParser.parseString(TextFiles.read(file)).getAsJsonObject();
        } catch (IOException e) {
            throw CommandException.failed(String.valueOf(e.getMessage()));
        } catch (JsonParseException | IllegalStateException e) {
            throw CommandException.failed("cannot read " + file + ": " + e.getMessage());
        }
    }

    /** Where clients find the cluster: host:port, comma separated. */
    public static String bootstrapOf(Path directory) {
        return field(directory, "bootstrap");
    }

    static String idOf(Path directory) {
        return field(directory, "clusterId");
    }

    private static String field(Path directory, String name) {
        JsonElement value = read(directory).get(name);
        if (value == null || !value.isJsonPrimitive()) {
            throw CommandException.failed(file(directory) + " has no " + name + "; restore the file");
        }
        return value.getAsString();
    }

    /** The client settings that a secured cluster keeps for its administrator; empty if it has none. */
    public static Map<String, String> clientSettings(Path directory) {
        Path file = directory.resolve("client.properties");
        try {
            return Files.exists(file) ? ClientProperties.read(file) : Map.of();
        } catch (IOException e) {
            throw CommandException.failed(String.valueOf(e.getMessage()));
        }
    }
}
