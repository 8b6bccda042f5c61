// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import java.io.IOException;
import java.io.OutputStream;

/** One response. */
public interface Page {
    /** The HTTP status. */
    int status();

    /** The media type of the body. */
    String contentType();

    /** The size of the body; 0 if it is streamed. */
    long lengthBytes();

    /** Writes the body without closing the stream. A probe's page is written once for each request that shares it. */
    void writeTo(OutputStream out) throws IOException;

    /** A response with one line of text. */
    static Page error(int status, String reason) {
        return new TextPage(status, reason + "\n");
    }
}
