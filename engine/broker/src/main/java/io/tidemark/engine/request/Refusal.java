// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.v1.ErrorCode;

/**
 * Why a request, or one entry of it, was not carried out.
 *
 * @param error never {@code ERROR_CODE_UNSPECIFIED}
 * @param message one line for people
 */
public record Refusal(ErrorCode error, String message) {
    /** The request is malformed or breaks a rule; a retry cannot succeed. */
    public static Refusal invalid(String message) {
        return new Refusal(ErrorCode.ERROR_CODE_INVALID_REQUEST, message);
    }

    /** The node is at one of its limits; the caller retries with back-off. */
    public static Refusal overloaded(String message) {
        return new Refusal(ErrorCode.ERROR_CODE_OVERLOADED, message);
    }
}
