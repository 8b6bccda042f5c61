// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.KnownLength;
import io.grpc.StatusRuntimeException;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Batches;
import io.tidemark.record.Compression;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.wire.FieldBytes;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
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
        return FetchResponseParser.fetchMethod().parseResponse(new Received(message));
    }

    private static final class Received extends ByteArrayInputStream implements KnownLength {
        Received(byte[] message) {
            super(message);
        }
    }
}
