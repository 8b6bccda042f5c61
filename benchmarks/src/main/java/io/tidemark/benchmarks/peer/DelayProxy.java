// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.engine.runtime.NamedThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forwards loopback connections and delays their bytes. It stands for a lossless path with a TCP window of up to 128 MiB, so
 * it shows the cost of an application's round trips and not that of TCP's congestion control.
 */
final class DelayProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 128 << 10;
    private static final int CHUNKS_MAX = 1_024;

    private final ServerSocketChannel listener = ServerSocketChannel.open();
    private final ExecutorService threads = Executors.newCachedThreadPool(new NamedThreads("delay-proxy"));
    private final Deque<ByteBuffer> spare = new ConcurrentLinkedDeque<>();
    private final int targetPort;
    private volatile long oneWayNanos;

    /** An empty chunk ends the stream. */
    private record Chunk(ByteBuffer bytes, long dueNanos) {}

    DelayProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        threads.execute(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.socket().getLocalPort();
    }

    void setRoundTrip(Duration roundTrip) {
        oneWayNanos = roundTrip.toNanos() / 2;
    }

    private void accept() {
        while (listener.isOpen()) {
            SocketChannel client = null;
            try {
                client = listener.accept();
                SocketChannel server =
                        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
                forward(client, server);
                forward(server, client);
            } catch (IOException | RejectedExecutionException refused) {
                close(client);
            }
        }
    }

    private void forward(SocketChannel from, SocketChannel to) throws IOException {
        to.setOption(StandardSocketOptions.TCP_NODELAY, true);
        BlockingQueue<Chunk> path = new LinkedBlockingQueue<>(CHUNKS_MAX);
        threads.execute(() -> read(from, path));
        threads.execute(() -> write(path, to));
    }

    private void read(SocketChannel from, BlockingQueue<Chunk> path) {
        try {
            for (boolean open = true; open; ) {
                ByteBuffer bytes =
                        Objects.requireNonNullElseGet(spare.pollFirst(), () -> ByteBuffer.allocateDirect(CHUNK_BYTES));
                try {
                    open = from.read(bytes.clear()) > 0;
                } catch (IOException reset) {
                    open = false;
                }
                path.put(new Chunk(bytes.flip(), System.nanoTime() + oneWayNanos));
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(BlockingQueue<Chunk> path, SocketChannel to) {
        try (to) {
            for (Chunk chunk = path.take(); chunk.bytes().hasRemaining(); chunk = path.take()) {
                TimeUnit.NANOSECONDS.sleep(chunk.dueNanos() - System.nanoTime());
                while (chunk.bytes().hasRemaining()) {
                    to.write(chunk.bytes());
                }
                spare.addFirst(chunk.bytes());
            }
        } catch (IOException reset) {
            path.clear();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private static void close(@Nullable Channel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        close(listener);
        threads.shutdownNow();
    }
}
