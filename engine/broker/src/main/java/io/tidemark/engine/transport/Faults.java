// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.tidemark.engine.request.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Faults of a whole request, as gRPC statuses with google.rpc details. */
final class Faults {
    private static final Logger LOG = LoggerFactory.getLogger(Faults.class);
    private static final String DOMAIN = "tidemark.io";

    private Faults() {}

    /** The request is malformed; a retry would not help. */
    static StatusRuntimeException invalidArgument(String reason, String message) {
        return of(Code.INVALID_ARGUMENT, reason, message);
    }

    /** The status for a request that the request layer refused as a whole. */
    static StatusRuntimeException refused(String reason, Refusal refusal) {
        return switch (refusal.error()) {
            case ERROR_CODE_INVALID_REQUEST -> invalidArgument(reason, refusal.message());
            case ERROR_CODE_OVERLOADED -> of(Code.RESOURCE_EXHAUSTED, reason, refusal.message());
            case ERROR_CODE_NOT_AUTHORIZED -> of(Code.PERMISSION_DENIED, reason, refusal.message());
            default -> internal(refusal.message());
        };
    }

    /** The sender's identity could not be verified. */
    static StatusRuntimeException unauthenticated(String reason, String message) {
        return of(Code.UNAUTHENTICATED, reason, message);
    }

    /** An internal error, whose details are in the node's log. */
    static StatusRuntimeException unexpected(String what, Throwable fault) {
        LOG.error("{} failed", what, fault);
        return internal("internal error; see the node's log");
    }

    /** A failure on the node's side, whose reason is returned to the caller. */
    static StatusRuntimeException internal(String message) {
        return of(Code.INTERNAL, "INTERNAL", message);
    }

    private static StatusRuntimeException of(Code code, String reason, String message) {
        com.google.rpc.Status status = com.google.rpc.Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(message)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(reason)
                        .setDomain(DOMAIN)
                        .build()))
                .build();
        return StatusProto.toStatusRuntimeException(status);
    }
}
