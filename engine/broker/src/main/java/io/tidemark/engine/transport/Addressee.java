// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.tidemark.metadata.image.BrokerImage;
import java.util.UUID;

/**
 * Rejects a call that a broker has meant for another process. Without TLS, a node of any cluster can have taken a stopped broker's
 * address, and would answer for it.
 */
public final class Addressee implements ServerInterceptor {
    private static final Metadata.Key<String> INCARNATION =
            Metadata.Key.of("tidemark-incarnation", Metadata.ASCII_STRING_MARSHALLER);

    private final String self;

    public Addressee(UUID incarnationId) {
        self = incarnationId.toString();
    }

    /** A channel whose calls only this incarnation of the broker accepts. Any other responds with {@code UNAVAILABLE}. */
    public static Channel only(BrokerImage broker, Channel channel) {
        Metadata header = new Metadata();
        header.put(INCARNATION, broker.incarnationId().toString());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(header));
    }

    public BindableService guard(BindableService service) {
        return () -> ServerInterceptors.intercept(service, this);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String meant = headers.get(INCARNATION);
        if (meant == null || meant.equals(self)) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAVAILABLE.withDescription("another process listens at this address"), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
