// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

/** Receives the outcome of a request at most once, on any thread. It must neither block nor throw. */
public interface Responder<T> {
    /** The response, which may carry an error for each partition. */
    void respond(T response);

    /**
     * The request failed as a whole.
     *
     * @param reason a constant that programs can match, such as {@code INVALID_MAX_WAIT}
     */
    void fail(String reason, Refusal refusal);

    /** As {@link #fail(String, Refusal)}, with the name of the error as the reason. */
    default void fail(Refusal refusal) {
        fail(ErrorCodes.nameOf(refusal.error()), refusal);
    }
}
