// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceStreamResponse;
import io.tidemark.v1.ReplicaServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Counts failed calls, and the error codes in responses. Replication, the controller's service and quota refusals are not counted. */
public final class ErrorCounter implements ServerInterceptor {
    private static final String PROTOCOL = "grpc";
    private static final Map<Descriptors.Descriptor, List<FieldDescriptor>> ERROR_FIELDS = new ConcurrentHashMap<>();

    private final EngineMetrics metrics;

    /** Must be the outermost interceptor, to see the calls that others reject. */
    public ErrorCounter(EngineMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String service = call.getMethodDescriptor().getServiceName();
        boolean internal =
                ReplicaServiceGrpc.SERVICE_NAME.equals(service) || ControllerServiceGrpc.SERVICE_NAME.equals(service);
        return next.startCall(internal ? call : new Counted<>(call), headers);
    }

    /** The fields that are an error code, or a message that has one. */
    private static List<FieldDescriptor> errorFields(Descriptors.Descriptor type) {
        return type.getFields().stream()
                .filter(field -> isError(field)
                        || (field.getType() == FieldDescriptor.Type.MESSAGE
                                && field.getMessageType().getFields().stream().anyMatch(ErrorCounter::isError)))
                .toList();
    }

    private static boolean isError(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.ENUM
                && field.getEnumType().equals(ErrorCode.getDescriptor());
    }

    private final class Counted<Q, R> extends SimpleForwardingServerCall<Q, R> {
        Counted(ServerCall<Q, R> call) {
            super(call);
        }

        /** Produce and fetch responses are inspected without reflection or allocation. */
        @Override
        public void sendMessage(R message) {
            if (message instanceof ProduceStreamResponse streamed) {
                count(streamed.getProduce());
                for (int i = 0; i < streamed.getMoreCount(); i++) {
                    count(streamed.getMore(i).getProduce());
                }
            } else if (message instanceof ProduceResponse produced) {
                count(produced);
            } else if (message instanceof FetchResponse fetched) {
                for (int i = 0; i < fetched.getPartitionsCount(); i++) {
                    count(fetched.getPartitions(i).getErrorValue());
                }
            } else {
                inspect(message);
            }
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!status.isOk()) {
                count(status.getCode().name());
            }
            super.close(status, trailers);
        }

        private void inspect(Object value) {
            if (value instanceof EnumValueDescriptor error) {
                count(error.getNumber());
            } else if (value instanceof List<?> entries) {
                entries.forEach(this::inspect);
            } else if (value instanceof Message message) {
                for (FieldDescriptor field :
                        ERROR_FIELDS.computeIfAbsent(message.getDescriptorForType(), ErrorCounter::errorFields)) {
                    inspect(message.getField(field));
                }
            }
        }

        private void count(ProduceResponse response) {
            if (!ProduceRequests.isQuotaRefusal(response)) {
                count(response.getErrorValue());
            }
        }

        private void count(int error) {
            if (error != 0) {
                count(Objects.requireNonNullElse(ErrorCode.forNumber(error), ErrorCode.UNRECOGNIZED)
                        .name()
                        .replace("ERROR_CODE_", ""));
            }
        }

        private void count(String code) {
            String method = String.valueOf(getMethodDescriptor().getBareMethodName());
            // Existing alerts on Fetch must keep seeing the Java consumer.
            metrics.requestFailed(PROTOCOL, method.equals("FetchStream") ? "Fetch" : method, code);
        }
    }
}
