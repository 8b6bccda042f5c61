// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** A response of plain text. */
record TextPage(int status, String text) implements Page {
    @Override
    public String contentType() {
        return "text/plain; charset=utf-8";
    }

    @Override
    public long lengthBytes() {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
