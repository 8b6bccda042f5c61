// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.TemporaryDirectory;
import io.tidemark.metadata.ratis.DirectoryFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** The data directory of {@code tidemark dev}, which is recognized by the prefix of its cluster id. */
record DevDirectory(Path path, String clusterId, boolean isTemporary) {
    static final int NODE_ID = 1;

    private static final String PREFIX = "tidemark-dev-";

    static DevDirectory temporary() throws IOException {
        return new DevDirectory(TemporaryDirectory.create(PREFIX), newClusterId(), true);
    }

    /** Refuses the directory of a real node, whose quorum and logs a lone node would change. Writes nothing. */
    static DevDirectory at(Path given) throws IOException {
        Path path = given.toAbsolutePath().normalize();
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw CommandException.failed(path + " is not a directory; pass a new or empty one to --dir");
        }
        String clusterId =
                DirectoryFormat.isFormatted(path) ? DirectoryFormat.open(path).clusterId() : newClusterId();
        if (!clusterId.startsWith(PREFIX)) {
            throw CommandException.failed(path + " belongs to cluster " + clusterId + ", which 'tidemark dev' did not"
                    + " create; run it with 'tidemark server', or pass a new or empty directory to --dir");
        }
        return new DevDirectory(path, clusterId, false);
    }

    private static String newClusterId() {
        return PREFIX + UUID.randomUUID();
    }

    /** Formats a new directory. Fails if it holds other files. */
    void claim() throws IOException {
        if (!DirectoryFormat.isFormatted(path)) {
            DirectoryFormat.format(path, clusterId, NODE_ID);
        }
    }

    String describe() {
        return isTemporary ? "data is deleted on exit" : "data is kept in " + path;
    }

    void deleteIfTemporary() {
        if (isTemporary) {
            TemporaryDirectory.delete(path);
        }
    }
}
