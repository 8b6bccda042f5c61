// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Keeps new nodes off the file systems on which reserved blocks do not protect a mapped write. */
public final class DataFileSystem {
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs");
    private static final Set<String> NETWORK = Set.of("nfs", "nfs4", "cifs", "smb3");

    private DataFileSystem() {}

    /** Throws if the node's directory, which need not exist, is on such a file system. Temporary data may be anywhere. */
    public static void requireSupported(NodeConfig config) throws IOException {
        Path existing = config.dataDirectory().toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = existing.resolve("..").normalize();
        }
        if (config.get(ConfigKey.FORMAT_ANY_FILE_SYSTEM)
                || existing.toRealPath().startsWith(System.getProperty("java.io.tmpdir"))) {
            return;
        }
        Optional<String> problem = problem(typeOf(existing));
        if (problem.isPresent()) {
            throw new IOException(config.dataDirectory() + " is on " + problem.get()
                    + ". Put log.dirs on ext4 or XFS, or set format.any.file.system=true for data that you can lose");
        }
    }

    private static String typeOf(Path path) {
        try {
            return Files.getFileStore(path).type();
        } catch (IOException notInMountTable) {
            return "";
        }
    }

    static Optional<String> problem(String type) {
        if (COPY_ON_WRITE.contains(type)) {
            return Optional.of(type + ", which copies on write, so a full disk takes partitions offline");
        }
        return NETWORK.contains(type)
                ? Optional.of(type + ", a network file system, which does not support the logs' mapped files")
                : Optional.empty();
    }
}
