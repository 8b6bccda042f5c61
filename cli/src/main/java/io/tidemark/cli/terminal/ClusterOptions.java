// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.client.metadata.ClientConfig;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which cluster a command talks to, and with which client settings. */
public final class ClusterOptions {
    static final String CONFIG_VARIABLE = "TIDEMARK_CLIENT_CONFIG";

    @Option(
            names = {"--bootstrap-server", "--bootstrap"},
            paramLabel = "HOST:PORT[,...]",
            description = "Nodes to connect to first. Default: the local cluster, otherwise "
                    + ClusterAccess.DEFAULT_BOOTSTRAP + ".")
    private @Nullable String bootstrapServer;

    @Option(
            names = "--cluster",
            paramLabel = "DIR",
            description = "Directory of a cluster created by 'tidemark cluster start'. Default: $$"
                    + ClusterDirectory.ENVIRONMENT + ", otherwise ./" + ClusterDirectory.DEFAULT_NAME + ".")
    private @Nullable Path clusterDirectory;

    @Option(
            names = "--client-config",
            paramLabel = "KEY=VALUE",
            description = "A client setting, named as in Kafka; may be repeated.")
    private Map<String, String> clientConfig = new LinkedHashMap<>();

    @Option(
            names = "--client-config-file",
            paramLabel = "FILE",
            description =
                    "A .properties file of client settings and credentials. Other options override it. Default, unless --cluster is given: $$"
                            + CONFIG_VARIABLE + ".")
    private @Nullable Path clientConfigFile;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "A named cluster: one of 'tidemark cluster init', or the client settings in"
                    + " ~/.config/tidemark/profiles/NAME.properties, with its bootstrap.servers.")
    private @Nullable String profile;

    /** Cached because the file may be a pipe, which can be read only once. */
    private @Nullable ClusterAccess access;

    private ClusterAccess access() {
        if (access == null && profile != null) {
            access = ofProfile(profile);
        } else if (access == null) {
            String named = System.getenv(CONFIG_VARIABLE);
            // The variable describes the user's usual cluster, not one that is named by its directory.
            boolean usesVariable =
                    clientConfigFile == null && clusterDirectory == null && named != null && !named.isEmpty();
            Path file = usesVariable ? Path.of(named) : clientConfigFile;
            access = usesVariable && bootstrapServer == null
                    ? ClusterAccess.ofEnvironment(Path.of(named), ClusterDirectory.named(System.getenv()), clientConfig)
                    : ClusterAccess.of(bootstrapServer, clusterDirectory, file, clientConfig);
        }
        return access;
    }

    private ClusterAccess ofProfile(String name) {
        if (bootstrapServer != null || clusterDirectory != null || clientConfigFile != null) {
            throw CommandException.usage(
                    "--profile names the cluster and its settings; remove --bootstrap-server, --cluster and --client-config-file");
        }
        return ClusterAccess.ofProfile(ClientFile.ofProfile(name, System.getenv()), clientConfig);
    }

    /** Warns of those of the given unsupported settings that the file has, for a command whose result they would change. */
    public void warnIfSet(Terminal terminal, String... unsupported) {
        for (String name : unsupported) {
            if (access().isSet(name)) {
                terminal.warn("the client setting " + name + " is not supported, and is ignored");
            }
        }
    }

    /** Returns the bootstrap addresses, separated by commas. */
    public String bootstrap() {
        return access().bootstrap();
    }

    /** Returns the client settings: the file, overridden by the command's own, overridden by {@code --client-config}. */
    public ClientConfig clientConfig(Map<String, String> defaults) {
        return access().clientConfig(defaults);
    }
}
