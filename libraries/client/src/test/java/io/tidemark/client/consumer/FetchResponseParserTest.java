// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.KnownLength;
import io.grpc.StatusRuntimeException;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Batches;
import io.tidemark.record.Compression;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.wire.FieldBytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FetchResponseParserTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(ints = {300, 60_000, 300_000, 900_000})
    void aResponseSurvivesTheParsingOfTheNext(int valueBytes) {
        FetchResponse first = response(batches(valueBytes), ByteString.EMPTY, batches(valueBytes));
        FetchResponse second = response(batches(valueBytes), ByteString.EMPTY, batches(valueBytes));

        FetchResponse parsed = parse(first.toByteArray());

        assertThat(parse(second.toByteArray()).equals(second)).isTrue();
        assertThat(parsed.equals(first)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 60_000, 300_000, 900_000})
    void piecesHoldWholeBatchesAndOnlyASingleBatchMakesOneLarge(int valueBytes) {
        List<ByteBuffer> pieces = piecesOf(batches(valueBytes));

        assertThat(pieces).hasSizeGreaterThan(1).allSatisfy(piece -> assertThat(Batches.split(piece))
                .matches(whole -> piece.remaining() <= FetchResponseParser.PIECE_BYTES || whole.size() == 1));
    }

    @Test
    void aTruncatedLastBatchIsLeftForTheNextFetch() {
        ByteString batches = batches(100_000);
        RecordChunk chunk =
                Objects.requireNonNull(RecordChunk.of(ORDERS, piecesOf(batches.substring(0, batches.size() - 1))));

        for (long offset = 0; offset < 19; offset++) {
            assertThat(Objects.requireNonNull(chunk.next(offset)).offset()).isEqualTo(offset);
        }
        assertThat(chunk.next(19)).isNull();
        assertThat(chunk.endOffset()).isEqualTo(19);
    }

    @Test
    void corruptBatchesFailTheirPartitionAndNotTheCall() {
        List<ByteBuffer> pieces = piecesOf(batches(100_000).concat(ByteString.copyFrom(new byte[100])));

        assertThatThrownBy(() -> RecordChunk.of(ORDERS, pieces))
                .isInstanceOf(TidemarkException.class)
                .hasMessageContaining("corrupt");
    }

    @Test
    void aTruncatedMessageFailsTheCall() {
        byte[] message = response(batches(100_000)).toByteArray();
        parse(message);

        assertThatThrownBy(() -> parse(Arrays.copyOf(message, message.length - 1_000)))
                .isInstanceOf(StatusRuntimeException.class);
    }

    @Test
    @SuppressWarnings("ByteBufferBackingArray") // It compares the arrays' identities.
    void theTransportWritesEachBatchIntoTheArrayThatKeepsIt() {
        Received message =
                new Received(response(batches(300).concat(batches(60_000))).toByteArray());

        FetchResponse parsed =
                FetchResponseParser.parsing(FetchServiceGrpc.getFetchMethod()).parseResponse(message);

        assertThat(FieldBytes.pieces(parsed.getPartitions(0).getBatches()))
                .allMatch(piece -> message.targets.contains(piece.array()));
    }

    @Test
    void fieldsOfANewerNodeSurviveOnBothSidesOfTheBatches() throws IOException {
        UnknownFieldSet.Field everyType = UnknownFieldSet.Field.newBuilder()
                .addVarint(-1)
                .addFixed32(2)
                .addFixed64(3)
                .addLengthDelimited(ByteString.copyFrom(bytes(300)))
                .build();
        UnknownFieldSet unknown =
                UnknownFieldSet.newBuilder().addField(1_000, everyType).build();
        FetchResponse.Builder response = response(batches(100_000)).toBuilder().setUnknownFields(unknown);
        response.getPartitionsBuilder(0)
                .setHighWatermark(-1)
                .setLastStableOffset(0)
                .setUnknownFields(unknown);
        byte[] message =
                unknown.toByteString().concat(response.build().toByteString()).toByteArray();

        assertThat(parse(message).equals(FetchResponse.parseFrom(message))).isTrue();
    }

    @Test
    void aDamagedMessageIsParsedOrRefusedAsProtobufDoes() {
        byte[] intact = response(ByteString.EMPTY, batches(300_000).substring(0, 600_000))
                .toByteArray();
        for (int at = 0; at < 64; at++) {
            for (int bit : new int[] {0x01, 0x10, 0x80}) {
                byte[] message = intact.clone();
                message[at] ^= (byte) bit;
                try {
                    FetchResponse expected = FetchResponse.parseFrom(message);
                    assertThat(parse(message).equals(expected))
                            .as("byte %d, bit %d", at, bit)
                            .isTrue();
                } catch (InvalidProtocolBufferException malformed) {
                    assertThatThrownBy(() -> parse(message)).isInstanceOf(StatusRuntimeException.class);
                }
            }
        }
    }

    private List<ByteBuffer> piecesOf(ByteString batches) {
        return FieldBytes.pieces(
                parse(response(batches).toByteArray()).getPartitions(0).getBatches());
    }

    /** About 2 MB of batches with one record each. */
    private ByteString batches(int valueBytes) {
        ByteString batches = ByteString.EMPTY;
        for (int offset = 0; offset < 2_000_000 / valueBytes; offset++) {
            BatchBuilder builder = new BatchBuilder(Compression.NONE);
            builder.append(1, null, bytes(valueBytes), List.of());
            batches = batches.concat(ByteString.copyFrom(builder.build(offset, 0)));
        }
        return batches;
    }

    private FetchResponse response(ByteString... partitions) {
        FetchResponse.Builder response = FetchResponse.newBuilder().setThrottleTimeMs(7);
        for (ByteString batches : partitions) {
            response.addPartitions(FetchedPartition.newBuilder()
                    .setTopicId(ByteString.copyFrom(bytes(16)))
                    .setBatches(batches));
        }
        return response.build();
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static FetchResponse parse(byte[] message) {
        return FetchResponseParser.parsing(FetchServiceGrpc.getFetchMethod()).parseResponse(new Received(message));
    }

    private static final class Received extends ByteArrayInputStream implements KnownLength {
        final List<byte[]> targets = new ArrayList<>();

        Received(byte[] message) {
            super(message);
        }

        @Override
        public synchronized int read(byte[] target, int offset, int count) {
            targets.add(target);
            return super.read(target, offset, count);
        }
    }
}
