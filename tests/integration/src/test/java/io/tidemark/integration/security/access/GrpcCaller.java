// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.tidemark.text.HostPort;
import io.tidemark.tls.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Calls any gRPC method with requests in protobuf's text format, without a client's retries or checks. */
final class GrpcCaller implements AutoCloseable {
    private final ManagedChannel channel;
    private final String topicId;

    /** Uses plaintext if {@code tls} is null. */
    GrpcCaller(String address, @Nullable ClientTls tls, ByteString topicId) {
        HostPort node = HostPort.parse(address);
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(node.host(), node.port());
        this.channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls.grpcContext())).build();
        this.topicId = TextFormat.escapeBytes(topicId);
    }

    /** Every method that the node serves, as {@code Service/Method}. */
    List<String> methods() throws Exception {
        List<String> methods = new ArrayList<>();
        String listing = call("ServerReflection/ServerReflectionInfo", "list_services: '*'");
        for (ServiceResponse service : TextFormat.parse(listing, ServerReflectionResponse.class)
                .getListServicesResponse()
                .getServiceList()) {
            service(service.getName())
                    .getMethods()
                    .forEach(method -> methods.add(method.getFullMethodName().replaceAll(".*\\.", "")));
        }
        return methods;
    }

    /** Returns the first response, or the status. */
    String call(String method, String request) throws Exception {
        try (Call call = open(method)) {
            return call.send(request).next();
        }
    }

    @SuppressWarnings("unchecked") // Every request and response is a protobuf message.
    Call open(String method) throws ReflectiveOperationException {
        String service = method.substring(0, method.indexOf('/'));
        String prefix = Map.of("Health", "grpc.health.v1.", "ServerReflection", "grpc.reflection.v1.")
                .getOrDefault(service, "tidemark.v1.");
        return new Call((MethodDescriptor<Message, Message>) service(prefix + service).getMethods().stream()
                .filter(each -> each.getFullMethodName().equals(prefix + method))
                .findFirst()
                .orElseThrow());
    }

    private static ServiceDescriptor service(String name) throws ReflectiveOperationException {
        return (ServiceDescriptor) Class.forName("io." + name + "Grpc")
                .getMethod("getServiceDescriptor")
                .invoke(null);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** An open call. */
    final class Call extends ClientCall.Listener<Message> implements AutoCloseable {
        private final MethodDescriptor<Message, Message> method;
        private final ClientCall<Message, Message> call;
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        private Call(MethodDescriptor<Message, Message> method) {
            this.method = method;
            call = channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS));
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        Call send(String text) throws IOException {
            Message.Builder request = method.parseRequest(InputStream.nullInputStream()).toBuilder();
            TextFormat.merge(text.replace("$ID", topicId), request);
            call.sendMessage(request.build());
            if (method.getType().clientSendsOneMessage()) {
                call.halfClose();
            }
            return this;
        }

        String next() throws InterruptedException {
            String response = received.take();
            assertThat(response).doesNotContainPattern("^(DEADLINE_EXCEEDED|UNIMPLEMENTED|INTERNAL|UNKNOWN):");
            return response;
        }

        @Override
        public void onMessage(Message response) {
            received.add(TextFormat.printer().printToString(response));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            received.add(status.getCode() + ": " + status.getDescription());
        }

        @Override
        public void close() {
            call.cancel("done", null);
        }
    }
}
