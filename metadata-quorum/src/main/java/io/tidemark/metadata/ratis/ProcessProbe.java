// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.image.Endpoint;
import io.tidemark.names.PeerAddresses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a process is still listening, by connecting to it. Only a refused connection is conclusive: the
 * machine is up and nothing listens. Uses a small thread pool whose idle threads exit.
 */
final class ProcessProbe implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessProbe.class);
    private static final int CONNECT_TIMEOUT_MS = 500;
    /** The kernel does not give up on a connection before its first retransmission. */
    private static final long KERNEL_TIMEOUT_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int THREADS = 8;

    private final ThreadPoolExecutor threads;

    ProcessProbe(String name) {
        threads = new ThreadPoolExecutor(THREADS, THREADS, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        threads.allowCoreThreadTimeOut(true);
        threads.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Probes in the background. The result is true if the connection was refused, and false otherwise. */
    void look(Endpoint endpoint, Consumer<Boolean> result) {
        threads.execute(() -> result.accept(isRefused(endpoint)));
    }

    /** Whether a connection is refused now. Blocks for at most half a second, after a bounded wait for the address. */
    static boolean isRefused(Endpoint endpoint) {
        InetSocketAddress address = addressOf(endpoint);
        long startNanos = System.nanoTime();
        try (SocketChannel channel = SocketChannel.open()) {
            channel.socket().connect(address, CONNECT_TIMEOUT_MS);
            return false;
        } catch (ConnectException e) {
            // The C library translates the message, so only the type is reliable. A channel throws other types for a
            // missing route and for our timeout. It throws this one for the kernel's timeout too, after a long pause.
            return System.nanoTime() - startNanos < KERNEL_TIMEOUT_MIN_NANOS;
        } catch (IOException e) {
            LOG.debug("The probe of {} was inconclusive", endpoint, e);
            return false;
        }
    }

    /** The address that a new connection would use. It is unresolved if none is known. */
    static InetSocketAddress addressOf(Endpoint endpoint) {
        try {
            return new InetSocketAddress(
                    PeerAddresses.ofProcess().resolve(endpoint.host()).get(0), endpoint.port());
        } catch (UnknownHostException unknown) {
            return InetSocketAddress.createUnresolved(endpoint.host(), endpoint.port());
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
