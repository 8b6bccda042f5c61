// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import org.jspecify.annotations.Nullable;

/** The source cluster is unreachable or refused a request. The message is meant for an operator. */
public final class SourceException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** A failure that a later attempt may not have. */
    public SourceException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
