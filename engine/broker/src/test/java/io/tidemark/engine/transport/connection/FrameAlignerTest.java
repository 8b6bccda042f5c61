// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameAlignerTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1_000, 70_000})
    void passesEveryByteOnAndCutsOnlyBetweenFrames(int readMaxBytes) {
        Random random = new Random(readMaxBytes);
        ByteBuf sent = Unpooled.buffer().writeZero(FrameAligner.PREFACE_BYTES);
        Set<Integer> boundaries = new HashSet<>();
        for (int length : new int[] {0, 1, 16_384, 0, 300, 16_384, 16_384, 5}) {
            byte[] rest = new byte[6 + length];
            random.nextBytes(rest);
            boundaries.add(sent.writeMedium(length).writeBytes(rest).writerIndex());
        }
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
        ByteBuf passed = Unpooled.buffer();
        FrameAligner aligner = new FrameAligner(allocator, frames -> {
            int end = passed.writeBytes(frames).writerIndex();
            frames.release();
            assertThat(end <= FrameAligner.PREFACE_BYTES || boundaries.contains(end))
                    .isTrue();
        });

        while (sent.isReadable()) {
            aligner.accept(sent.readRetainedSlice(Math.min(sent.readableBytes(), 1 + random.nextInt(readMaxBytes))));
        }

        assertThat(passed).isEqualTo(sent.readerIndex(0));
        assertThat(sent.refCnt()).isOne();
        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }
}
