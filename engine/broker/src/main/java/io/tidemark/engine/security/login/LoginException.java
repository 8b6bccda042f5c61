// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import java.util.concurrent.CompletionException;

/** A login that did not succeed. The message goes to the caller and to the audit log, so it never quotes a credential. */
public final class LoginException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean retriable;

    private LoginException(String message, boolean retriable) {
        super(message, null, false, false);
        this.retriable = retriable;
    }

    /** The credential is missing or invalid. Clients must not retry it. */
    public static LoginException refused(String reason) {
        return new LoginException(reason, false);
    }

    /** The node cannot check the credential now. */
    public static LoginException busy(String reason) {
        return new LoginException(reason + "; retry with back-off", true);
    }

    /** The outcome for the caller of a login whose future failed. */
    public static LoginException of(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof LoginException known ? known : busy("the node could not complete the login");
    }

    /** Whether the same credential may succeed later. */
    public boolean isRetriable() {
        return retriable;
    }

    /** The message, which is never null. */
    public String reason() {
        return String.valueOf(getMessage());
    }
}
