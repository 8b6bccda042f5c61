// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.audit;

import io.tidemark.disk.PrivatePaths;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;

/**
 * Appends lines to a file that only its owner can read. Older lines are in NAME.1, NAME.2 and so on. The file is opened for
 * each batch, so another program may move it away. For one thread.
 *
 * @param maxBytes the size from which the next batch starts a new file
 * @param fileCount files to keep, including the current one; at least 2
 */
record RotatingFile(Path path, long maxBytes, int fileCount) {
    /** Creates the file if necessary, appends and fsyncs. */
    void append(List<String> lines) throws IOException {
        Files.createDirectories(path.toAbsolutePath().getParent(), PrivatePaths.atMost(path, "rwx------"));
        if (Files.exists(path) && Files.size(path) >= maxBytes) {
            rotate();
        }
        try (FileChannel file = FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                PrivatePaths.atMost(path, "rw-------"))) {
            file.position(file.size());
            if (!lines.isEmpty() && endsMidLine(file)) {
                write(file, "");
            }
            for (String line : lines) {
                write(file, line);
            }
            file.force(false);
        }
    }

    /** Fails unless the volume has this much free, or an eighth of its size if that is less. */
    void requireFree(long bytes) throws IOException {
        // A missing directory has size 0 and passes.
        File directory = path.toAbsolutePath().resolveSibling(".").toFile();
        long neededBytes = Math.min(bytes, directory.getTotalSpace() / 8);
        if (directory.getUsableSpace() < neededBytes) {
            throw new IOException("less than " + (neededBytes >> 10) + " KiB of disk space are free");
        }
    }

    /** A crash or a full disk can leave part of a line, which must not corrupt the next one. */
    private static boolean endsMidLine(FileChannel file) throws IOException {
        ByteBuffer last = ByteBuffer.allocate(1);
        return file.size() > 0 && file.read(last, file.size() - 1) == 1 && last.get(0) != '\n';
    }

    private static void write(FileChannel file, String line) throws IOException {
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(line + "\n");
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    private void rotate() throws IOException {
        for (int age = fileCount - 1; age > 0; age--) {
            if (Files.exists(aged(age - 1))) {
                Files.move(aged(age - 1), aged(age), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private Path aged(int age) {
        return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
    }
}
