// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import io.tidemark.client.metadata.NodeAddress;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A loopback port that stands in for a DNS name: it leads to one node, and can be moved to another. */
final class MovableName implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new ArrayList<>();
    private String destination;

    MovableName(String destination) throws IOException {
        this.destination = destination;
        threads.execute(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Ends the open connections. An empty destination leads nowhere. */
    synchronized void moveTo(String next) {
        destination = next;
        sockets.forEach(MovableName::close);
        sockets.clear();
    }

    private void accept() {
        try {
            while (true) {
                connect(listener.accept());
            }
        } catch (IOException closed) {
            moveTo("");
            threads.shutdown();
        }
    }

    private synchronized void connect(Socket client) {
        try {
            NodeAddress node = NodeAddress.parse(destination);
            Socket server = new Socket(node.host(), node.port());
            sockets.addAll(List.of(client, server));
            threads.execute(() -> pump(client, server));
            threads.execute(() -> pump(server, client));
        } catch (IOException | IllegalArgumentException nowhere) {
            close(client);
        }
    }

    private static void pump(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
            close(to);
        } catch (IOException ended) {
            close(to);
        }
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        close(listener);
    }
}
