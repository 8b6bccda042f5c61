// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoginAllowanceTest {
    private final LoginAllowance allowance = new LoginAllowance();

    @BeforeEach
    void passThePreface() {
        allowance.offer(Unpooled.wrappedBuffer(new byte[FrameAligner.PREFACE_BYTES]));
        assertThat(allowance.next(Set.of(), 0)).isNotNull();
    }

    private void offer(byte type, int payloadBytes, int count) {
        ByteBuf frames = Unpooled.buffer();
        for (int i = 0; i < count; i++) {
            frames.writeMedium(payloadBytes)
                    .writeByte(type)
                    .writeByte(0)
                    .writeInt(i)
                    .writeZero(payloadBytes);
        }
        allowance.offer(frames);
    }

    private static Set<Integer> streams(int count) {
        return IntStream.range(0, count).boxed().collect(Collectors.toSet());
    }

    /** The number of frames that pass, if each adds this much. */
    private int pass(int streamsEach, int requestBytesEach) {
        int passed = 0;
        while (allowance.next(streams(passed * streamsEach), (long) passed * requestBytesEach) != null) {
            passed++;
        }
        return passed;
    }

    @Test
    void callsBeyondTheLimitWaitForTheLogin() {
        offer(Http2FrameTypes.HEADERS, 10, 100);
        assertThat(pass(1, 0)).isEqualTo(LoginAllowance.STREAMS_MAX);
        assertThat(allowance.isHolding()).isTrue();

        allowance.end();

        assertThat(allowance.next(streams(1_000), 0))
                .extracting(ByteBuf::readableBytes)
                .isEqualTo(19 * (100 - LoginAllowance.STREAMS_MAX));
        assertThat(allowance.isHolding()).isFalse();
    }

    @Test
    void largeHeadersAllowFewerCalls() {
        offer(Http2FrameTypes.HEADERS, 8 << 10, 10);
        assertThat(pass(1, 0)).isEqualTo(2);
    }

    @Test
    void aLargeRequestWaits() {
        offer(Http2FrameTypes.DATA, 4 << 10, 10);
        assertThat(pass(0, 4 << 10)).isEqualTo(4);
    }

    @Test
    void framesThatHoldNothingPassAtALimitedRate() {
        offer(Http2FrameTypes.PING, 8, 1_000);
        assertThat(pass(0, 0)).isEqualTo(LoginAllowance.FRAMES_BURST);
        allowance.onCheck();
        assertThat(pass(0, 0)).isEqualTo(LoginAllowance.FRAMES_PER_CHECK);
    }

    @Test
    void theHeadersOfEndedCallsDoNotCountWhileAnotherStaysOpen() {
        offer(Http2FrameTypes.HEADERS, 4 << 10, 10);

        for (int call = 0; call < 10; call++) {
            assertThat(allowance.next(Set.of(0), 0)).isNotNull();
        }
    }
}
