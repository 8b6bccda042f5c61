// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a unary gRPC call to an admin or group operation. */
public final class UnaryCalls {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryCalls.class);

    private UnaryCalls() {}

    static <Q, R> void now(Q request, StreamObserver<R> observer, BiFunction<RequestContext, Q, R> operation) {
        later(request, observer, (context, same) -> CompletableFuture.completedFuture(operation.apply(context, same)));
    }

    /** Responds on the thread that completes the operation, and counts the request until then. {@link FaultInterceptor} sends the status that this throws. */
    public static <Q, R> void later(
            Q request, StreamObserver<R> observer, BiFunction<RequestContext, Q, CompletionStage<R>> operation) {
        String name = request.getClass().getSimpleName();
        Runnable release = CallClaim.hold(request);
        if (release == null) {
            throw CallClaim.NO_ROOM.asRuntimeException();
        }
        CompletionStage<R> outcome = null;
        try {
            outcome = operation.apply(CallContext.current(), request);
        } catch (RejectedRequestException e) {
            throw Faults.refused(e.reason(), e.refusal());
        } finally {
            if (outcome == null) {
                release.run();
            }
        }
        outcome.whenComplete((response, failure) -> {
            release.run();
            if (failure == null) {
                respond(observer, response);
            } else {
                observer.onError(Faults.unexpected(name, failure));
            }
        });
    }

    private static <R> void respond(StreamObserver<R> observer, R response) {
        try {
            new UnaryResponder<>(observer).respond(response);
        } catch (StatusRuntimeException | IllegalStateException e) {
            LOG.debug("Dropped the response to a cancelled call: {}", e.getMessage());
        }
    }
}
