// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;

/**
 * A read has found corrupt or missing data. The log stays open, and intact batches can still be read. The next recovery
 * finds the damage, keeps the data below it, and reports it.
 */
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1;

    /** @param message one line: where, and what is wrong there */
    public DamagedLogException(String message) {
        super(message);
    }

    /** @param message one line: where, and what is wrong there */
    public DamagedLogException(String message, Throwable cause) {
        super(message, cause);
    }
}
