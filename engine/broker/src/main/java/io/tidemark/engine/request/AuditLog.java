// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.Message;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Records admin changes, producer ids, denials and failed logins. Thread-safe and never blocks. */
public interface AuditLog {
    /** Records nothing. */
    AuditLog NONE = new AuditLog() {};

    /**
     * Records the outcome of a permitted admin change.
     *
     * @param operation the name of the gRPC method, whichever protocol was used
     * @param request the change; an implementation must not record its verifiers or client settings
     */
    default void changed(RequestContext context, String operation, Message request, ErrorCode outcome) {}

    /** As {@link #changed}, for a request that has only the ids of these topics. */
    default void changedTopics(
            RequestContext context, String operation, Message request, ErrorCode outcome, List<String> topics) {
        changed(context, operation, request, outcome);
    }

    /**
     * Records who got a producer id, since a partition's log has only the id.
     *
     * @param transactionalId empty if the producer has none
     */
    default void producerIdGranted(RequestContext context, long producerId, String transactionalId) {}

    /** Records a missing permission. {@code enforced} is false if the request was served anyway. */
    default void denied(RequestContext context, Permission permission, String resource, boolean enforced) {}

    /** Records a rejected credential. The context's principal is the claimed one, or anonymous. */
    default void loginFailed(RequestContext context, String reason) {}

    /** Records the outcome of an RPC when it is known, and passes it on. */
    default <R> CompletionStage<R> recording(
            RequestContext context, Message request, CompletionStage<R> change, Function<R, ErrorCode> outcome) {
        String operation = request.getClass().getSimpleName().replace("Request", "");
        return change.whenComplete((result, failure) -> changed(
                context,
                operation,
                request,
                failure == null ? outcome.apply(result) : ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR));
    }
}
