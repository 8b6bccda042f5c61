// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * A response of the {@link HttpEndpoint}.
 *
 * @param lengthBytes size of the body; 0 if it is streamed
 */
public record HttpPage(int status, String contentType, long lengthBytes, Body body) implements Page {
    public static final String PLAIN = "text/plain; charset=utf-8";
    public static final String JSON = "application/json";
    public static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    /** Writes a body without closing the stream. */
    @FunctionalInterface
    public interface Body {
        /** Called at most once. */
        void writeTo(OutputStream out) throws IOException;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        body.writeTo(out);
    }

    /** A response that is complete in memory. */
    public static HttpPage text(int status, String contentType, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new HttpPage(status, contentType, bytes.length, out -> out.write(bytes));
    }

    /** 200 with {@code success} if {@code problem} is empty, otherwise 503 with the problem. */
    public static HttpPage probe(String success, String problem) {
        return problem.isEmpty() ? text(200, PLAIN, success + "\n") : text(503, PLAIN, problem + "\n");
    }
}
