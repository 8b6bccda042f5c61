// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

/** A repair was refused or did not finish. The message says why, and what to do. */
public final class RepairException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** With a message for the operator. */
    public RepairException(String message) {
        super(message);
    }
}
