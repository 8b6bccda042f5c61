// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.disk.DurableFiles;
import io.tidemark.disk.PrivatePaths;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Marks a data directory as belonging to one node of one cluster, and reads the mark. A node never starts without it,
 * so an empty replacement disk cannot be mistaken for the old one.
 *
 * <p>A voter is identified by its node id and a random directory id. A reformatted disk is therefore a new member,
 * which does not vote until it is added (KIP-853).
 *
 * <p>Formatting also writes a bootstrap marker. The quorum node deletes it once its Raft storage exists, before it
 * responds to any peer; without the marker it only recovers. A voter that lost its quorum files therefore refuses to
 * start, instead of bootstrapping an empty quorum beside the old one.
 */
public final class DirectoryFormat {
    static final String META_FILE = "meta.properties";
    static final String BOOTSTRAP_FILE = "quorum-bootstrap";
    private static final String VERSION = "1";
    /** File systems and filers put these into an empty volume, most of them to show its snapshots. */
    private static final Set<String> OF_FILE_SYSTEM = Set.of(
            "lost+found", ".snapshot", ".snapshots", "~snapshot", "#snapshot", "#recycle", "@eaDir", ".zfs", ".snap");

    private DirectoryFormat() {}

    /**
     * Formats a directory, creating it if needed.
     *
     * @throws DirectoryFormatException when it is formatted already or holds foreign files
     */
    public static void format(Path dir, String clusterId, int nodeId) throws IOException {
        if (clusterId.isBlank() || clusterId.length() > 64 || nodeId < 0) {
            throw new DirectoryFormatException(
                    "the cluster id must have 1 to 64 characters and the node id must not be negative");
        }
        refuseUsed(dir);
        PrivatePaths.createDirectory(dir);
        PrivatePaths.restrict(dir.toRealPath());
        DurableFiles.replace(dir.resolve(BOOTSTRAP_FILE), (clusterId + "\n").getBytes(UTF_8));
        String meta = "format.version=" + VERSION + "\ncluster.id=" + clusterId + "\nnode.id=" + nodeId
                + "\ndirectory.id=" + UUID.randomUUID() + "\n";
        DurableFiles.replace(dir.resolve(META_FILE), meta.getBytes(UTF_8));
    }

    /** Whether the directory has a mark, which may still be corrupt. */
    public static boolean isFormatted(Path dir) {
        return Files.exists(dir.resolve(META_FILE));
    }

    /**
     * Reads a formatted directory's mark.
     *
     * @throws DirectoryFormatException when the directory is not formatted or the mark is corrupt
     */
    public static FormattedDirectory open(Path dir) throws IOException {
        Path meta = dir.resolve(META_FILE);
        if (Files.isDirectory(dir) && !Files.isExecutable(dir)) {
            throw new AccessDeniedException(dir.toString());
        }
        if (!Files.isRegularFile(meta)) {
            throw new DirectoryFormatException(
                    dir + " is not formatted: run `tidemark format` for a new node, or mount the node's own disk");
        }
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(meta, UTF_8)) {
            properties.load(reader);
        }
        if (!VERSION.equals(properties.getProperty("format.version"))) {
            throw new DirectoryFormatException(meta + " has format.version " + properties.getProperty("format.version")
                    + ", this version reads " + VERSION);
        }
        try {
            return new FormattedDirectory(
                    dir,
                    required(meta, properties, "cluster.id"),
                    Integer.parseInt(required(meta, properties, "node.id")),
                    UUID.fromString(required(meta, properties, "directory.id")));
        } catch (IllegalArgumentException e) {
            throw new DirectoryFormatException(meta + " is corrupt: " + e.getMessage(), e);
        }
    }

    /**
     * Reads a formatted directory's mark and compares it with what the node's configuration says.
     *
     * @throws DirectoryFormatException when the directory is not formatted or belongs to another node or cluster
     */
    public static FormattedDirectory open(Path dir, String clusterId, int nodeId) throws IOException {
        FormattedDirectory directory = open(dir);
        if (!directory.clusterId().equals(clusterId) || directory.nodeId() != nodeId) {
            throw new DirectoryFormatException(dir + " belongs to node " + directory.nodeId() + " of cluster "
                    + directory.clusterId() + ", not to node " + nodeId + " of cluster " + clusterId);
        }
        return directory;
    }

    private static void refuseUsed(Path dir) throws IOException {
        if (isFormatted(dir)) {
            FormattedDirectory there = open(dir);
            throw new DirectoryFormatException(
                    dir + " is already formatted, for node " + there.nodeId() + " of cluster " + there.clusterId());
        }
        if (!Files.exists(dir)) {
            return;
        }
        try (Stream<Path> files = Files.list(dir)) {
            @Nullable
            Path foreign =
                    files.filter(file -> !isLeftByFormat(file)).findFirst().orElse(null);
            if (foreign != null) {
                throw new DirectoryFormatException(
                        dir + " contains other files (" + foreign.getFileName() + "): use an empty directory");
            }
        }
    }

    /** Whether the file is left by an interrupted format, or belongs to a new file system. */
    private static boolean isLeftByFormat(Path file) {
        String name = String.valueOf(file.getFileName());
        return OF_FILE_SYSTEM.contains(name) || name.equals(BOOTSTRAP_FILE) || name.endsWith(".tmp");
    }

    private static String required(Path meta, Properties properties, String key) throws DirectoryFormatException {
        String value = properties.getProperty(key);
        if (value == null || value.isBlank()) {
            throw new DirectoryFormatException(meta + " is corrupt: " + key + " is missing");
        }
        return value;
    }
}
