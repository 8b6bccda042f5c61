// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClientSecurity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The addresses and client settings of one cluster, combined from options, a settings file and a cluster directory. */
public final class ClusterAccess {
    static final String DEFAULT_BOOTSTRAP = "127.0.0.1:9092";

    private static final String SERVERS = "bootstrap.servers";
    /** Longer than a quorum takes to elect a leader, and short for a person who waits for an answer. */
    private static final String PATIENCE_MS = "10000";

    private final String bootstrap;
    private final Map<String, String> settings;
    private final Map<String, String> overrides;

    private ClusterAccess(String bootstrap, Map<String, String> settings, Map<String, String> overrides) {
        this.bootstrap = bootstrap;
        this.settings = settings;
        this.overrides = overrides;
    }

    /**
     * Finds the cluster. A directory's credentials are used only for the addresses that it lists.
     *
     * @param servers addresses from the command line
     * @param directory a cluster directory from the command line
     * @param overrides settings from the command line
     */
    public static ClusterAccess of(
            @Nullable String servers, @Nullable Path directory, @Nullable Path file, Map<String, String> overrides) {
        return locate(
                servers, directory, merged(file == null ? Map.of() : ClientFile.read(file), overrides), overrides);
    }

    /** For a settings file and a directory that both come from the environment. Neither may silently override the other. */
    static ClusterAccess ofEnvironment(Path file, @Nullable Path directory, Map<String, String> overrides) {
        Map<String, String> own = merged(ClientFile.read(file), overrides);
        String given = own.get(SERVERS);
        if (directory != null && given != null && !overrides.containsKey(SERVERS)) {
            requireCluster(directory, true);
            if (!addresses(ClusterDirectory.bootstrapOf(directory)).containsAll(addresses(given))) {
                throw CommandException.usage("$" + ClusterDirectory.ENVIRONMENT + " names the cluster in " + directory
                        + ", but $" + ClusterOptions.CONFIG_VARIABLE + " names " + given
                        + "; unset one, or pass --cluster or --client-config-file");
            }
            restrictTo(directory, own);
        }
        return locate(null, null, own, overrides);
    }

    /** A profile never falls back to the local cluster. */
    static ClusterAccess ofProfile(Path file, Map<String, String> overrides) {
        Map<String, String> own = ClientFile.read(file);
        if (own.getOrDefault(SERVERS, "").isEmpty()) {
            throw CommandException.usage(file + " has no " + SERVERS + "; add the cluster's addresses");
        }
        return locate(null, null, merged(own, overrides), overrides);
    }

    private static Map<String, String> merged(Map<String, String> file, Map<String, String> overrides) {
        overrides.keySet().stream().filter(ClientSecurity::isSecret).findFirst().ifPresent(name -> {
            throw CommandException.usage(
                    name + " must not be an argument, which other users can list; put it in the --client-config-file");
        });
        Map<String, String> own = new TreeMap<>(file);
        own.putAll(overrides);
        return own;
    }

    /** Finds the second cluster of a command. It has no default, so its credentials go only to addresses that the user gave. */
    public static ClusterAccess ofSource(@Nullable String servers, @Nullable Path directory, @Nullable Path file) {
        Map<String, String> own = file == null ? Map.of() : ClientFile.read(file);
        if (servers == null && directory == null && !own.containsKey(SERVERS)) {
            throw CommandException.usage(
                    file + " has no " + SERVERS + "; add the source's addresses, or pass --source");
        }
        return locate(servers, directory, own, Map.of());
    }

    /** Another user of a cluster that a command has found. Of the command's own settings it inherits only the CA and the cluster's id. */
    public static ClusterAccess ofUser(Path file, ClientConfig cluster) {
        Map<String, String> own = new TreeMap<>(ClientFile.read(file));
        for (String name : List.of(ClientKeys.SSL_CA.name(), ClientKeys.CLUSTER_ID.name())) {
            own.computeIfAbsent(name, cluster.values()::get);
        }
        return new ClusterAccess(Objects.requireNonNull(cluster.values().get(SERVERS)), own, Map.of());
    }

    private static ClusterAccess locate(
            @Nullable String servers,
            @Nullable Path directory,
            Map<String, String> own,
            Map<String, String> overrides) {
        String given = servers == null && directory == null ? own.get(SERVERS) : servers;
        if (given != null && directory == null) {
            return new ClusterAccess(given, own, overrides);
        }
        Path local = ClusterDirectory.resolve(directory);
        if (ClusterDirectory.isNamed(directory)) {
            requireCluster(local, directory == null);
        } else if (!Files.exists(ClusterDirectory.file(local))) {
            return new ClusterAccess(DEFAULT_BOOTSTRAP, own, overrides);
        }
        String listed = ClusterDirectory.bootstrapOf(local);
        boolean isLocal = given == null || addresses(listed).containsAll(addresses(given));
        Map<String, String> settings = new TreeMap<>(isLocal ? withCredentials(local, own) : own);
        restrictTo(local, settings);
        return new ClusterAccess(given == null ? listed : given, settings, overrides);
    }

    private static void requireCluster(Path directory, boolean isFromEnvironment) {
        if (!Files.exists(ClusterDirectory.file(directory))) {
            throw CommandException.failed(
                    directory + (isFromEnvironment ? " ($" + ClusterDirectory.ENVIRONMENT + ")" : "")
                            + " contains no cluster: check the name, or create one with 'tidemark cluster start --dir "
                            + directory
                            + "'");
        }
    }

    /** Another cluster may have taken the addresses of a stopped one. */
    private static void restrictTo(Path directory, Map<String, String> settings) {
        if (!Boolean.parseBoolean(settings.get(ClientKeys.FOLLOW_REDIRECTS.name()))) {
            settings.putIfAbsent(ClientKeys.CLUSTER_ID.name(), ClusterDirectory.idOf(directory));
        }
    }

    boolean isSet(String name) {
        return !settings.getOrDefault(name, "").isEmpty();
    }

    String bootstrap() {
        return bootstrap;
    }

    /** Returns the settings. {@code defaults} override those of files, but not those of the command line. */
    public ClientConfig clientConfig(Map<String, String> defaults) {
        Map<String, String> values = new TreeMap<>(Map.of("default.api.timeout.ms", PATIENCE_MS));
        // A command stays with the cluster that it addresses.
        values.put(ClientKeys.FOLLOW_REDIRECTS.name(), "false");
        values.putAll(settings);
        values.keySet().removeIf(ClientFile::isUnused);
        values.putAll(defaults);
        values.putAll(overrides);
        values.put(SERVERS, bootstrap);
        try {
            ClientConfig config = new ClientConfig(values);
            // Reports unusable credentials as a usage error, whichever client the command creates.
            new ClientSecurity(config).channelCredentials();
            return config;
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    /** A user with security settings of their own inherits only the CA, and never acts as the administrator by accident. */
    private static Map<String, String> withCredentials(Path directory, Map<String, String> own) {
        boolean hasSecurity = own.keySet().stream().anyMatch(ClientSecurity::isSecuritySetting);
        if (own.containsKey(ClientKeys.SSL_CA.name())) {
            return own;
        }
        Map<String, String> merged = new TreeMap<>(ClusterDirectory.clientSettings(directory));
        if (hasSecurity) {
            merged.keySet().retainAll(Set.of(ClientKeys.SSL_CA.name()));
        }
        merged.putAll(own);
        return merged;
    }

    private static List<String> addresses(String servers) {
        return List.of(servers.strip().split("\\s*,\\s*"));
    }
}
