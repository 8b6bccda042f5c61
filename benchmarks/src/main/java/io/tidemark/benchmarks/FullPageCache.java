// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Fills free memory with the pages of a sparse file, so that later writes reuse cached pages, as on a server that has
 * run for a while. A virtual machine's free memory may have been returned to its host. Faulting it back in costs
 * several times as much as a write, and would dominate a comparison of large records.
 */
record FullPageCache(Path file, long sizeBytes) {
    private static final Path MEMORY = Path.of("/proc/meminfo");
    private static final int BLOCK_BYTES = 1 << 20;
    /** The share of available memory to fill. The nodes and the load generator need the rest. */
    private static final double SHARE = 0.9;

    /** Empty on systems that do not report their memory size. The file stays in the directory for the next run. */
    static FullPageCache of(Path directory) throws IOException {
        Path file = Files.createDirectories(directory).resolve("page-cache.hole");
        return new FullPageCache(file, Files.exists(MEMORY) ? (long) (availableBytes() * SHARE) : 0);
    }

    private static long availableBytes() throws IOException {
        for (String line : Files.readAllLines(MEMORY)) {
            if (line.startsWith("MemAvailable:")) {
                return Long.parseLong(line.replaceAll("\\D", "")) << 10;
            }
        }
        return 0;
    }

    /** Reads the entire file, including the parts that are cached. */
    void fill() throws IOException {
        try (RandomAccessFile hole = new RandomAccessFile(file.toFile(), "rw")) {
            hole.setLength(sizeBytes);
        }
        ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (channel.read(block.clear()) > 0) {
                // The content is irrelevant.
            }
        }
    }
}
