// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

/** The peer broke the protocol or a limit, so its connection closes. The message is the reason, for the log. */
final class BadConnectionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BadConnectionException(String reason) {
        super(reason, null, false, false);
    }
}
