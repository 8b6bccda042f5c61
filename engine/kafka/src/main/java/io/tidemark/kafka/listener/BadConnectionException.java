// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

/** The peer broke the protocol or a limit, so its connection closes. The message is the reason, for the log. */
final class BadConnectionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean needsOperator;

    BadConnectionException(String reason) {
        this(reason, false);
    }

    /** @param needsOperator whether the request was legal, and only this node's sizing refused it */
    BadConnectionException(String reason, boolean needsOperator) {
        super(reason, null, false, false);
        this.needsOperator = needsOperator;
    }

    boolean needsOperator() {
        return needsOperator;
    }
}
