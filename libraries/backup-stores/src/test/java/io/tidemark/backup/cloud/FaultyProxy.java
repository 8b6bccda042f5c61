// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A loopback HTTP proxy that applies one scripted fault to each request. Messages are Latin-1 strings. */
final class FaultyProxy implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

    interface Server {
        String send(String request) throws IOException;
    }

    interface Fault {
        /** Returns the bytes to send before the connection closes. */
        String respond(String request, Server server) throws IOException, InterruptedException;
    }

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Fault> script;
    private final int serverPort;

    FaultyProxy(int serverPort, Fault... faults) throws IOException {
        this.serverPort = serverPort;
        this.script = new ConcurrentLinkedQueue<>(List.of(faults));
        threads.execute(this::accept);
    }

    /** {@code head} is a status and its reason phrase, optionally followed by header lines. */
    static Fault reply(String head, String body) {
        return (request, server) -> "HTTP/1.1 " + head + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    int port() {
        return listener.getLocalPort();
    }

    int faultsLeft() {
        return script.size();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                threads.execute(() -> serve(client));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void serve(Socket client) {
        try (client) {
            String request = read(new BufferedInputStream(client.getInputStream()));
            Fault fault = script.poll();
            client.getOutputStream()
                    .write(withClose(fault == null ? forward(request) : fault.respond(request, this::forward)));
        } catch (IOException | InterruptedException e) {
            // The client sees a closed connection.
        }
    }

    private String forward(String request) throws IOException {
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            server.getOutputStream().write(withClose(request));
            return new String(server.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static byte[] withClose(String message) {
        return message.replaceFirst("(?i)\r\nconnection:[^\r]*", "")
                .replaceFirst("\r\n", "\r\nConnection: close\r\n")
                .getBytes(ISO_8859_1);
    }

    private static String read(InputStream in) throws IOException {
        String head = readThrough(in, "\r\n\r\n");
        Matcher length = LENGTH.matcher(head);
        if (length.find()) {
            return head + new String(in.readNBytes(Integer.parseInt(length.group(1))), ISO_8859_1);
        }
        return head.contains(": chunked") ? head + readThrough(in, "\r\n0\r\n\r\n") : head;
    }

    private static String readThrough(InputStream in, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end, text.length() - end.length()) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            text.append((char) next);
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
