// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.grpc.Status;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.ErrorCode;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * A failed gRPC call, mapped to an error code.
 *
 * @param code the closest error code
 * @param message a human-readable description
 * @param isRetriable whether another attempt may succeed
 * @param isConnectionFault whether the connection may be broken
 */
public record CallFault(ErrorCode code, String message, boolean isRetriable, boolean isConnectionFault) {
    /** Classifies a call's failure. */
    public static CallFault of(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return of(Status.fromThrowable(cause));
    }

    /** Reads a call's status. */
    public static CallFault of(Status status) {
        String message = describe(status);
        return switch (status.getCode()) {
            case UNAVAILABLE, CANCELLED ->
                new CallFault(ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR, message, true, true);
            // A new connection presents the current certificate.
            case UNAUTHENTICATED -> new CallFault(ErrorCode.ERROR_CODE_AUTHENTICATION_FAILED, message, false, true);
            case PERMISSION_DENIED -> new CallFault(ErrorCode.ERROR_CODE_NOT_AUTHORIZED, message, false, false);
            case DEADLINE_EXCEEDED -> new CallFault(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, message, true, false);
            case RESOURCE_EXHAUSTED -> new CallFault(ErrorCode.ERROR_CODE_OVERLOADED, message, true, false);
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE, UNIMPLEMENTED ->
                new CallFault(ErrorCode.ERROR_CODE_INVALID_REQUEST, message, false, false);
            default -> new CallFault(ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR, message, true, false);
        };
    }

    /** Whether an error means that authentication or authorization failed. */
    public static boolean isAccessFailure(ErrorCode code) {
        return code == ErrorCode.ERROR_CODE_AUTHENTICATION_FAILED || code == ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
    }

    /** Whether authentication or authorization failed. */
    public boolean isAccessFailure() {
        return isAccessFailure(code);
    }

    /** This fault with the node's address in its message. */
    public CallFault at(NodeAddress node) {
        return new CallFault(code, node + " " + message, isRetriable, isConnectionFault);
    }

    /** This fault as the failure of the operation {@code what}. */
    public TidemarkException toException(String what, Outcome outcome) {
        return new TidemarkException(code, what + ": " + message, outcome);
    }

    private static String describe(Status status) {
        StringBuilder text = new StringBuilder(status.getCode().name());
        if (status.getDescription() != null) {
            text.append(": ").append(firstLine(status.getDescription()));
        }
        Throwable cause = status.getCause();
        if (cause != null && cause.getMessage() != null) {
            text.append(" (").append(firstLine(cause.getMessage())).append(')');
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return "the address does not serve this request; is it the quorum port instead of a broker's client port,"
                    + " or a node older than release 0.5.0? (" + text + ")";
        }
        return text.toString();
    }

    private static String firstLine(String text) {
        int end = text.indexOf('\n');
        return end < 0 ? text : text.substring(0, end);
    }
}
