// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ProduceStreamRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class AliasingMarshallerTest {
    private static final MethodDescriptor.Marshaller<ProduceStreamRequest> MARSHALLER = AliasingMarshaller.aliasing(
                    ProduceServiceGrpc.getProduceStreamMethod())
            .getRequestMarshaller();

    @Property(tries = 200)
    void aMessageComesBackAsItWas(@ForAll long sequence, @ForAll String topic, @ForAll byte[] batch) {
        ProduceStreamRequest message = message(sequence, topic, batch);

        assertThat(MARSHALLER.parse(MARSHALLER.stream(message)))
                .isEqualTo(message)
                .isNotSameAs(message);
        assertThat(MARSHALLER.parse(new ByteArrayInputStream(message.toByteArray())))
                .isEqualTo(message);
    }

    @Test
    void byteFieldsStayInTheOneArrayThatTheMessageWasReadTo() throws IOException {
        byte[] topicId = new byte[16];
        byte[] batch = new byte[10_000];
        ProduceRequest request = MARSHALLER
                .parse(new Received(ProduceStreamRequest.newBuilder()
                        .setProduce(ProduceRequest.newBuilder()
                                .setTopicId(ByteString.copyFrom(topicId))
                                .setBatch(ByteString.copyFrom(batch)))
                        .build()
                        .toByteArray()))
                .getProduce();

        assertThat(arrayOf(request.getBatch())).isSameAs(arrayOf(request.getTopicId()));
    }

    @Test
    void aMessageDoesNotRetainAValueThatALaterOneReplaced() throws IOException {
        ProduceStreamRequest last = message(1, "t", new byte[16]);
        byte[] bytes = message(1, "t", new byte[1 << 20])
                .toByteString()
                .concat(last.toByteString())
                .toByteArray();

        ProduceStreamRequest parsed = MARSHALLER.parse(new Received(bytes));

        assertThat(parsed).isEqualTo(last);
        assertThat(arrayOf(parsed.getProduce().getBatch()).length).isEqualTo(last.getSerializedSize());
    }

    @Test
    void twoMessagesOfTheSameBytesShareNothing() throws IOException {
        byte[] bytes = message(1, "t", new byte[100]).toByteArray();

        ByteString first = MARSHALLER.parse(new Received(bytes)).getProduce().getBatch();
        ByteString second = MARSHALLER.parse(new Received(bytes)).getProduce().getBatch();

        assertThat(arrayOf(first)).isNotSameAs(arrayOf(second)).isNotSameAs(bytes);
    }

    @Test
    void aMessageThatIsCutShortIsRefused() {
        byte[] bytes = message(1, "t", new byte[100]).toByteArray();

        assertThatThrownBy(() -> MARSHALLER.parse(new Received(Arrays.copyOf(bytes, 50))))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INTERNAL));
    }

    private static ProduceStreamRequest message(long sequence, String topic, byte[] batch) {
        return ProduceStreamRequest.newBuilder()
                .setSequence(sequence)
                .setProduce(ProduceRequest.newBuilder().setTopic(topic).setBatch(ByteString.copyFrom(batch)))
                .build();
    }

    private static byte[] arrayOf(ByteString bytes) throws IOException {
        List<byte[]> arrays = new ArrayList<>();
        UnsafeByteOperations.unsafeWriteTo(bytes, new ByteOutput() {
            @Override
            public void writeLazy(byte[] value, int offset, int length) {
                arrays.add(value);
            }

            @Override
            public void writeLazy(ByteBuffer value) {
                throw new AssertionError("not an array");
            }

            @Override
            public void write(byte value) {
                throw new AssertionError("copied");
            }

            @Override
            public void write(byte[] value, int offset, int length) {
                throw new AssertionError("copied");
            }

            @Override
            public void write(ByteBuffer value) {
                throw new AssertionError("copied");
            }
        });
        assertThat(arrays).hasSize(1);
        return arrays.get(0);
    }

    /** What a message looks like that comes from the network: it knows its length. */
    private static final class Received extends ByteArrayInputStream implements KnownLength {
        Received(byte[] message) {
            super(message);
        }
    }
}
