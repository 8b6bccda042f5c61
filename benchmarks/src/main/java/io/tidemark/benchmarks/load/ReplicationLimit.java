// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.zip.CRC32C;

/**
 * Only the work that no replicated log can avoid, with one thread per role on loopback TCP. The producer copies records into a
 * batch and computes its checksum. Three nodes each receive, verify and append it, and the leader forwards it with sendfile.
 * Consumers receive and verify it. There is no protocol, index or fsync.
 */
final class ReplicationLimit implements Closeable {
    private static final int BATCH_BYTES = 256 << 10;
    private static final int RECORD_BYTES = 1024;
    private static final int PARTITIONS = 6;
    private static final int MAX_IN_FLIGHT = 16;
    private static final int FOLLOWERS = 2;
    private static final int FAN_OUT = 5;

    private final Path directory;
    private final int batchCount;
    private final List<Closeable> opened = new ArrayList<>();

    private ReplicationLimit(Path directory, int batchCount) {
        this.directory = directory;
        this.batchCount = batchCount;
    }

    /** The limits of {@code tuned-1k}, {@code catch-up-warm} and {@code fan-out}, each over this many batches of 256 KiB. */
    static SortedMap<String, Double> measure(Path directory, int batchCount) throws IOException, InterruptedException {
        SortedMap<String, Double> metrics = new TreeMap<>();
        try (ReplicationLimit limit = new ReplicationLimit(directory, batchCount)) {
            List<FileChannel> leaderLog = limit.newLog();
            limit.write(leaderLog, 0).addTo(metrics, "replicatedWrite");
            limit.read(leaderLog).addTo(metrics, "catchUp");
        }
        try (ReplicationLimit limit = new ReplicationLimit(directory, batchCount)) {
            limit.write(limit.newLog(), FAN_OUT).addTo(metrics, "fanOut");
        }
        return metrics;
    }

    /** The limit of {@code steady-1k}: the file system is synced as in that scenario, and the last sync is timed too. */
    static SortedMap<String, Double> measureToDisk(Path directory, int batchCount)
            throws IOException, InterruptedException {
        SortedMap<String, Double> metrics = new TreeMap<>();
        Writeback.sync(directory);
        try (ReplicationLimit limit = new ReplicationLimit(directory, batchCount);
                Background syncing = new Background()) {
            syncing.start(() -> {
                while (syncing.goesOn()) {
                    Writeback.syncAndPause(directory);
                }
            });
            long startNanos = System.nanoTime();
            Figures cached = limit.write(limit.newLog(), 0);
            Writeback.sync(directory);
            double mbPerSecond = 1e3 * batchCount * BATCH_BYTES / (System.nanoTime() - startNanos);
            new Figures(mbPerSecond, cached.nodeCpuSecondsPerGb()).addTo(metrics, "steadyWrite");
        }
        return metrics;
    }

    private record Figures(double mbPerSecond, double nodeCpuSecondsPerGb) {
        void addTo(SortedMap<String, Double> metrics, String load) {
            metrics.put(load + "MbPerSecond", mbPerSecond);
            metrics.put(load + "NodeCpuSecondsPerGb", nodeCpuSecondsPerGb);
        }
    }

    private record Link(SocketChannel sender, SocketChannel receiver) {}

    /** What a thread does for each batch. */
    private record Role(boolean isNode, Step step) {}

    private interface Step {
        /** The buffer belongs to the thread and has the size of a batch. */
        void run(int index, ByteBuffer buffer) throws IOException;
    }

    private Figures write(List<FileChannel> leaderLog, int consumerCount) throws IOException, InterruptedException {
        List<Role> roles = new ArrayList<>();
        List<Link> peers = new ArrayList<>();
        for (int i = 0; i < FOLLOWERS + consumerCount; i++) {
            Link link = newLink();
            peers.add(link);
            roles.add(i < FOLLOWERS ? follower(link.receiver()) : consumer(link.receiver()));
        }
        Link client = newLink();
        roles.add(producer(client.sender()));
        roles.add(new Role(true, (index, batch) -> {
            append(client.receiver(), batch, leaderLog, index);
            for (Link peer : peers) {
                forward(leaderLog, index, peer.sender());
            }
        }));
        roles.add(new Role(true, (index, ack) -> {
            for (Link follower : peers.subList(0, FOLLOWERS)) {
                fill(follower.sender(), ack.clear().limit(1));
            }
            drain(ack.flip(), client.receiver());
        }));
        return run(roles);
    }

    private Figures read(List<FileChannel> log) throws IOException, InterruptedException {
        Link link = newLink();
        return run(List.of(
                new Role(true, (index, unused) -> forward(log, index, link.sender())), consumer(link.receiver())));
    }

    private Role producer(SocketChannel leader) {
        byte[] value = new Values(RECORD_BYTES).shared();
        return new Role(false, (index, batch) -> {
            batch.clear();
            while (batch.hasRemaining()) {
                batch.put(value);
            }
            batch.putInt(0, checksum(batch));
            drain(batch.clear(), leader);
            if (index >= MAX_IN_FLIGHT - 1) {
                fill(leader, batch.clear().limit(1));
            }
        });
    }

    private Role follower(SocketChannel leader) throws IOException {
        List<FileChannel> log = newLog();
        return new Role(true, (index, batch) -> {
            append(leader, batch, log, index);
            drain(batch.clear().limit(1), leader);
        });
    }

    private static Role consumer(SocketChannel leader) {
        return new Role(false, (index, batch) -> receive(leader, batch));
    }

    private static void append(SocketChannel from, ByteBuffer batch, List<FileChannel> log, int index)
            throws IOException {
        receive(from, batch);
        drain(batch.clear(), log.get(index % PARTITIONS));
    }

    private static void receive(SocketChannel from, ByteBuffer batch) throws IOException {
        fill(from, batch.clear());
        if (batch.getInt(0) != checksum(batch)) {
            throw new IOException("a batch arrived with a wrong checksum");
        }
    }

    private static void forward(List<FileChannel> log, int index, SocketChannel to) throws IOException {
        long start = (long) (index / PARTITIONS) * BATCH_BYTES;
        long sent = 0;
        while (sent < BATCH_BYTES) {
            sent += log.get(index % PARTITIONS).transferTo(start + sent, BATCH_BYTES - sent, to);
        }
    }

    private static int checksum(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.clear().position(Integer.BYTES));
        return (int) crc.getValue();
    }

    private static void fill(SocketChannel from, ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            if (from.read(buffer) < 0) {
                throw new EOFException("the connection closed early");
            }
        }
    }

    private static void drain(ByteBuffer buffer, WritableByteChannel to) throws IOException {
        while (buffer.hasRemaining()) {
            to.write(buffer);
        }
    }

    /** The first failure interrupts the other threads, which closes the channels that they wait for. */
    private Figures run(List<Role> roles) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(roles.size());
        try {
            CompletionService<Long> done = new ExecutorCompletionService<>(threads);
            long startNanos = System.nanoTime();
            for (Role role : roles) {
                var unused = done.submit(() -> nodeCpuNanosOf(role));
            }
            long nodeCpuNanos = 0;
            for (int i = 0; i < roles.size(); i++) {
                nodeCpuNanos += done.take().get();
            }
            double bytes = (double) batchCount * BATCH_BYTES;
            return new Figures(bytes * 1e3 / (System.nanoTime() - startNanos), nodeCpuNanos / bytes);
        } catch (ExecutionException e) {
            throw new IOException("failed to measure the machine's limit in " + directory, e);
        } finally {
            threads.shutdownNow();
        }
    }

    private long nodeCpuNanosOf(Role role) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BATCH_BYTES);
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int index = 0; index < batchCount; index++) {
            role.step().run(index, buffer);
        }
        return role.isNode() ? ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before : 0;
    }

    private List<FileChannel> newLog() throws IOException {
        List<FileChannel> files = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            files.add(closeLater(FileChannel.open(
                    Files.createTempFile(directory, "limit-", ".bin"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE)));
        }
        return files;
    }

    private Link newLink() throws IOException {
        try (ServerSocketChannel listener = ServerSocketChannel.open()) {
            listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            SocketChannel sender = closeLater(SocketChannel.open(listener.getLocalAddress()));
            SocketChannel receiver = closeLater(listener.accept());
            return new Link(
                    sender.setOption(StandardSocketOptions.TCP_NODELAY, true),
                    receiver.setOption(StandardSocketOptions.TCP_NODELAY, true));
        }
    }

    private <T extends Closeable> T closeLater(T resource) {
        opened.add(resource);
        return resource;
    }

    @Override
    public void close() throws IOException {
        for (Closeable resource : opened) {
            resource.close();
        }
    }
}
