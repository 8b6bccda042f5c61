// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

/** Thrown by a subscription's matcher that gives up. It fails that member's heartbeat only. */
public final class CostlyRegexException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The message goes to the client. */
    public CostlyRegexException(String message) {
        super(message);
    }
}
