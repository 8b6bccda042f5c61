// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import java.nio.ByteBuffer;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Splitting changes nothing of what protobuf reads. A fetch response has fields on both sides of its batches. */
class SplitMessageTest {
    private static final SplitMessage.Layout LAYOUT = new SplitMessage.Layout(1, 15, 3);

    private static byte[] message(int... batchSizes) {
        FetchResponse.Builder message = FetchResponse.newBuilder().setThrottleTimeMs(300);
        for (int size : batchSizes) {
            FetchedPartition.Builder partition = message.addPartitionsBuilder()
                    .setTopic("t".repeat(size % 200))
                    .setHighWatermark(-1)
                    .setBatches(ByteString.copyFromUtf8("b".repeat(size)));
            partition.addAbortedTransactionsBuilder().setProducerId(size);
        }
        return message.build().toByteArray();
    }

    private static @Nullable FetchResponse parse(byte[] bytes) {
        try {
            return FetchResponse.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            return null;
        }
    }

    private static @Nullable FetchResponse joined(SplitMessage split) {
        FetchResponse rest = parse(split.rest());
        if (rest == null) {
            return null;
        }
        FetchResponse.Builder joined = rest.toBuilder();
        for (int i = 0; i < split.batches().size(); i++) {
            joined.getPartitionsBuilder(i)
                    .setBatches(ByteString.copyFrom(split.batches().get(i)));
        }
        return joined.build();
    }

    @Test
    void takesOutTheBatchesOfEachEntry() {
        byte[] bytes = message(20_150, 0, 3);
        SplitMessage split = SplitMessage.of(ByteBuffer.wrap(bytes), LAYOUT);

        assertThat(split.batches()).map(ByteBuffer::remaining).containsExactly(20_150, 0, 3);
        assertThat(split.rest()).hasSizeLessThan(300);
        assertThat(joined(split)).isEqualTo(parse(bytes));
    }

    @Test
    void leavesAMessageWithTooManyEntriesWhole() {
        byte[] bytes = message(1, 2, 3, 4);
        SplitMessage split = SplitMessage.of(ByteBuffer.wrap(bytes), LAYOUT);

        assertThat(split.batches()).isEmpty();
        assertThat(split.rest()).isEqualTo(bytes);
    }

    @Test
    void aMessageWithAnyByteChangedIsReadOrRefusedAsProtobufDoes() {
        byte[] original = message(5, 0, 2);
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            byte[] bytes = original.clone();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();

            assertThat(joined(SplitMessage.of(ByteBuffer.wrap(bytes), LAYOUT))).isEqualTo(parse(bytes));
        }
    }
}
