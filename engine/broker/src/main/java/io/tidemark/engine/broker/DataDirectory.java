// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.disk.FileFaults;
import io.tidemark.disk.PrivatePaths;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FormattedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the data directory of a starting node, and formats an empty one if the configuration allows it. */
final class DataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private DataDirectory() {}

    /** Writes nothing to a directory that has other files, or that belongs to another node or cluster. */
    static FormattedDirectory open(NodeConfig config) throws StartupException {
        FormattedDirectory opened;
        try {
            if (config.get(ConfigKey.FORMAT_IF_EMPTY) && !DirectoryFormat.isFormatted(config.dataDirectory())) {
                DataFileSystem.requireSupported(config);
                format(config);
            }
            opened = DirectoryFormat.open(config.dataDirectory());
        } catch (IOException unusable) {
            throw new StartupException(FileFaults.describe(unusable), unusable);
        }

        boolean otherCluster =
                !config.clusterId().isEmpty() && !config.clusterId().equals(opened.clusterId());
        if (otherCluster || opened.nodeId() != config.nodeId()) {
            throw new StartupException(config.dataDirectory() + " belongs to node " + opened.nodeId() + " of cluster "
                    + opened.clusterId() + "; correct log.dirs, node.id or cluster.id");
        }
        restrict(config.dataDirectory());
        return opened;
    }

    /** A volume often belongs to root or to everyone, and then only its contents can be closed. */
    private static void restrict(Path directory) throws StartupException {
        try {
            if (!PrivatePaths.restrict(directory.toRealPath())) {
                try (Stream<Path> entries = Files.list(directory)) {
                    entries.forEach(PrivatePaths::restrict);
                }
                Path topics = directory.resolve("topics");
                if (Files.exists(topics) && !PrivatePaths.restrict(topics)) {
                    LOG.warn(
                            "Failed to close {} to other users; give it to this user, or mount it with mode 0700",
                            directory);
                }
            }
        } catch (IOException unusable) {
            throw new StartupException(FileFaults.describe(unusable), unusable);
        }
    }

    private static void format(NodeConfig config) throws IOException {
        DirectoryFormat.format(config.dataDirectory(), config.clusterId(), config.nodeId());
        LOG.info("Formatted {} for node {} of cluster {}", config.dataDirectory(), config.nodeId(), config.clusterId());
        if (config.hasQuorumRole() && config.voters().size() == 1) {
            LOG.warn("The only voter starts a new, empty cluster. If it had data before, stop it and mount its volume");
        }
    }
}
