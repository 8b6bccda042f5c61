// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Parses a message from a dedicated array that its byte fields then alias. The stock marshaller copies the message to a
 * thread-local buffer and each field from there to an array, which costs an extra copy and array per batch. Only the
 * message references the array, which is retained as long as any byte field is: copy a small field before keeping it for
 * long. Thread-safe.
 */
public final class AliasingMarshaller<M> implements MethodDescriptor.PrototypeMarshaller<M> {
    /** A message retains an array of at most 9/8 of its serialized size, plus this. */
    private static final int PADDING_MAX_BYTES = 256;

    private final MethodDescriptor.PrototypeMarshaller<M> stock;
    private final Parser<?> parser;

    private AliasingMarshaller(MethodDescriptor.PrototypeMarshaller<M> stock, Parser<?> parser) {
        this.stock = stock;
        this.parser = parser;
    }

    /** A method whose requests and responses are parsed with aliasing. The wire format is unchanged. */
    public static <Q, R> MethodDescriptor<Q, R> aliasing(MethodDescriptor<Q, R> method) {
        return method.toBuilder(aliasing(method.getRequestMarshaller()), aliasing(method.getResponseMarshaller()))
                .build();
    }

    static ServerServiceDefinition mapMethods(
            ServerServiceDefinition service, UnaryOperator<ServerMethodDefinition<?, ?>> change) {
        ServiceDescriptor stock = service.getServiceDescriptor();
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(stock.getName()).setSchemaDescriptor(stock.getSchemaDescriptor());
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            ServerMethodDefinition<?, ?> changed = change.apply(method);
            methods.add(changed);
            descriptor.addMethod(changed.getMethodDescriptor());
        }
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }

    private static <M> MethodDescriptor.Marshaller<M> aliasing(MethodDescriptor.Marshaller<M> stock) {
        return stock instanceof MethodDescriptor.PrototypeMarshaller<M> generated
                        && generated.getMessagePrototype() instanceof MessageLite prototype
                ? new AliasingMarshaller<>(generated, prototype.getParserForType())
                : stock;
    }

    /** As this marshaller, but without unknown fields, whose objects are many times their serialized size. */
    AliasingMarshaller<M> withoutUnknownFields() {
        return getMessagePrototype() instanceof Message type
                ? new AliasingMarshaller<>(stock, DiscardUnknownFieldsParser.wrap(type.getParserForType()))
                : this;
    }

    @Override
    public Class<M> getMessageClass() {
        return stock.getMessageClass();
    }

    @Override
    public M getMessagePrototype() {
        return stock.getMessagePrototype();
    }

    @Override
    public InputStream stream(M message) {
        return stock.stream(message);
    }

    @Override
    public M parse(InputStream message) {
        return parse(message, Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** As {@link #parse(InputStream)}, but fails with INVALID_ARGUMENT beyond a limit on objects or decompressed bytes. */
    M parse(InputStream message, long objectBytes, int decompressedBytes) {
        try {
            byte[] bytes = whole(message, decompressedBytes);
            if (getMessagePrototype() instanceof Message type
                    && MessageWeight.exceeds(bytes, type.getDescriptorForType(), objectBytes)) {
                throw Status.INVALID_ARGUMENT
                        .withDescription(
                                "the request has too many entries or too much text for this node's heap; split it")
                        .asRuntimeException();
            }
            MessageLite parsed = parse(bytes);
            // Budgets charge the serialized size, which omits discarded fields and replaced values.
            long size = parsed.getSerializedSize();
            boolean isPadded = bytes.length > size + size / 8 + PADDING_MAX_BYTES;
            return getMessageClass().cast(isPadded ? parse(parsed.toByteArray()) : parsed);
        } catch (InvalidProtocolBufferException malformed) {
            throw Status.INTERNAL
                    .withDescription("malformed protobuf message")
                    .withCause(malformed)
                    .asRuntimeException();
        } catch (IOException broken) {
            throw Status.INTERNAL
                    .withDescription("the message cannot be read")
                    .withCause(broken)
                    .asRuntimeException();
        }
    }

    private MessageLite parse(byte[] bytes) throws IOException {
        CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        input.enableAliasing(true);
        MessageLite parsed = (MessageLite) parser.parseFrom(input, ExtensionRegistryLite.getEmptyRegistry());
        input.checkLastTagWas(0);
        return parsed;
    }

    private static byte[] whole(InputStream message, int decompressedBytes) throws IOException {
        if (!(message instanceof KnownLength)) {
            // It was compressed. Reading it takes twice its decompressed size, which no budget has seen.
            byte[] bytes = message.readNBytes(decompressedBytes);
            if (message.read() >= 0) {
                throw Status.INVALID_ARGUMENT
                        .withDescription("the request decompresses to more than " + decompressedBytes
                                + " bytes; split it or send it without gRPC compression")
                        .asRuntimeException();
            }
            return bytes;
        }
        byte[] bytes = new byte[message.available()];
        if (message.readNBytes(bytes, 0, bytes.length) < bytes.length) {
            throw new EOFException("the message is shorter than its declared length");
        }
        return bytes;
    }
}
