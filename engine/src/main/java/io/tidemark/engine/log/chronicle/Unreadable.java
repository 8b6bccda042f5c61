// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import java.io.IOException;

/**
 * Converts the {@link InternalError} of a mapped read into an I/O error. The JVM throws it when a page is unreadable or
 * the file has shrunk; the process itself is healthy. Compiled code continues briefly with garbage, so the error may
 * surface in whatever the thread runs next.
 */
final class Unreadable {
    private Unreadable() {}

    static IOException of(InternalError fault) {
        return new IOException("the log's files cannot be read: " + fault.getMessage(), fault);
    }
}
