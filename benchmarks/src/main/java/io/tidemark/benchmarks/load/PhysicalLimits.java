// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;

/** Measures the hardware limits, with one thread on each side. No log can be faster. */
public final class PhysicalLimits {
    private static final int BLOCK_BYTES = 1 << 20;
    private static final int FILE_BLOCK_BYTES = 16 << 10;
    private static final long TOTAL_BYTES = 1L << 30;
    private static final int FORCE_COUNT = 200;
    private static final int REPLICATED_BATCHES = 3_000;

    private final Path directory;

    /** Keeps its files in {@code directory}. */
    public PhysicalLimits(Path directory) {
        this.directory = directory;
    }

    /** Measures; takes a few seconds. */
    public SortedMap<String, Double> measure() throws IOException, InterruptedException {
        SortedMap<String, Double> metrics = new TreeMap<>();
        metrics.put("memoryCopyMbPerSecond", memoryCopy());
        metrics.put("loopbackTcpMbPerSecond", loopback());
        Path file = Files.createTempFile(Files.createDirectories(directory), "limit-", ".bin");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            long startNanos = System.nanoTime();
            metrics.put("fileWriteMbPerSecond", fileWrite(channel));
            channel.force(true);
            metrics.put("diskWriteMbPerSecond", mbPerSecond(TOTAL_BYTES, startNanos));
            metrics.put("forceMicros", force(channel));
        } finally {
            Files.delete(file);
        }
        return metrics;
    }

    /** The limits of replicated writes, of fan-out and of catch-up reads; takes about ten seconds and 2.4 GB of disk. */
    public SortedMap<String, Double> measureReplication() throws IOException, InterruptedException {
        Files.createDirectories(directory);
        // A shorter run first, for the JIT compilers.
        ReplicationLimit.measure(directory, REPLICATED_BATCHES / 8);
        return ReplicationLimit.measure(directory, REPLICATED_BATCHES);
    }

    /** The limit of replicated writes that reach the disk; takes about five seconds and 2.4 GB of disk. */
    public SortedMap<String, Double> measureSteadyReplication() throws IOException, InterruptedException {
        Files.createDirectories(directory);
        ReplicationLimit.measureToDisk(directory, REPLICATED_BATCHES / 8);
        return ReplicationLimit.measureToDisk(directory, REPLICATED_BATCHES);
    }

    private static double memoryCopy() {
        int bytes = 64 * BLOCK_BYTES;
        ByteBuffer from = ByteBuffer.allocateDirect(bytes);
        ByteBuffer to = ByteBuffer.allocateDirect(bytes);
        to.duplicate().put(from.duplicate());
        long startNanos = System.nanoTime();
        for (long copied = 0; copied < TOTAL_BYTES * 2; copied += bytes) {
            to.duplicate().put(from.duplicate());
        }
        return mbPerSecond(TOTAL_BYTES * 2, startNanos);
    }

    private static double loopback() throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket out = new Socket(InetAddress.getLoopbackAddress(), server.getLocalPort());
                Socket in = server.accept()) {
            FutureTask<Boolean> sending = new FutureTask<>(() -> {
                OutputStream stream = out.getOutputStream();
                byte[] block = new byte[BLOCK_BYTES];
                for (long sent = 0; sent < TOTAL_BYTES * 2; sent += BLOCK_BYTES) {
                    stream.write(block);
                }
                return true;
            });
            Thread thread = new Thread(sending, "limit-sender");
            thread.setDaemon(true);
            long startNanos = System.nanoTime();
            thread.start();
            InputStream stream = in.getInputStream();
            byte[] block = new byte[BLOCK_BYTES];
            long left = TOTAL_BYTES * 2;
            while (left > 0) {
                int read = stream.read(block);
                if (read < 0) {
                    throw new IOException("the stream ended early");
                }
                left -= read;
            }
            Waiting.forResult(sending);
            return mbPerSecond(TOTAL_BYTES * 2, startNanos);
        }
    }

    private static double fileWrite(FileChannel channel) throws IOException {
        ByteBuffer block = ByteBuffer.allocateDirect(FILE_BLOCK_BYTES);
        long startNanos = System.nanoTime();
        for (long written = 0; written < TOTAL_BYTES; written += FILE_BLOCK_BYTES) {
            ByteBuffer left = block.duplicate();
            while (left.hasRemaining()) {
                channel.write(left);
            }
        }
        return mbPerSecond(TOTAL_BYTES, startNanos);
    }

    private static double force(FileChannel channel) throws IOException {
        ByteBuffer block = ByteBuffer.allocateDirect(FILE_BLOCK_BYTES);
        long startNanos = System.nanoTime();
        for (int i = 0; i < FORCE_COUNT; i++) {
            channel.write(block.duplicate());
            channel.force(false);
        }
        return (System.nanoTime() - startNanos) / 1e3 / FORCE_COUNT;
    }

    private static double mbPerSecond(long bytes, long startNanos) {
        return bytes / 1e6 / ((System.nanoTime() - startNanos) / 1e9);
    }
}
