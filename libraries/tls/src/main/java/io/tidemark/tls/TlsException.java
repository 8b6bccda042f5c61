// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.IOException;

/** A certificate, key or CA file cannot be used. The message names the file, the cause and the remedy, and holds no secret. */
public final class TlsException extends IOException {
    private static final long serialVersionUID = 1L;

    TlsException(String message) {
        super(message);
    }

    TlsException(String message, Throwable cause) {
        super(message, cause);
    }
}
