// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import java.io.IOException;

/** A reason to show a record raw. Its message is shown beside the record. */
final class UndecodableException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Messages can quote a schema. */
    private static final int MESSAGE_CHARS_MAX = 300;

    UndecodableException(String reason) {
        super(reason.length() > MESSAGE_CHARS_MAX ? reason.substring(0, MESSAGE_CHARS_MAX) + "…" : reason);
    }

    /** The libraries report bad input with many exceptions, and their recursive parsers can exhaust the stack. */
    static UndecodableException of(String context, Throwable cause) {
        if (cause instanceof UndecodableException known) {
            return known;
        } else if (cause instanceof StackOverflowError) {
            return new UndecodableException(context + ": it is nested too deeply");
        }
        String detail = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return new UndecodableException(
                context + ": " + detail.lines().findFirst().orElse(""));
    }
}
