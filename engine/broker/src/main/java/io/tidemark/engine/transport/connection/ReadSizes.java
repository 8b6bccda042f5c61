// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Netty's adaptive read buffers for one connection, but short ones on demand. A short read serves a small request and reveals
 * a large one, whose bytes then stay in the socket until there is memory for them.
 */
// Netty deprecates the Handle type that its own interface returns.
@SuppressWarnings("deprecation")
final class ReadSizes extends AdaptiveRecvByteBufAllocator {
    static final int SHORT_BYTES = 2 << 10;

    /** Netty's default for sockets. */
    private static final int READS_PER_TURN = 16;

    private BooleanSupplier shortened = () -> false;

    private @Nullable Handle replacement;

    ReadSizes() {
        maxMessagesPerRead(READS_PER_TURN);
    }

    void shortenWhile(BooleanSupplier condition) {
        shortened = condition;
    }

    /** A channel keeps the handle of its first read, so a later allocator takes effect only through this one. */
    void follow(RecvByteBufAllocator sizes) {
        replacement = sizes instanceof ReadSizes ? null : sizes.newHandle();
    }

    @Override
    public Handle newHandle() {
        return new Shortening(super.newHandle());
    }

    private final class Shortening extends DelegatingHandle implements ExtendedHandle {
        Shortening(Handle adaptive) {
            super(adaptive);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            if (replacement != null) {
                return replacement.allocate(allocator);
            }
            return shortened.getAsBoolean() ? allocator.ioBuffer(SHORT_BYTES) : super.allocate(allocator);
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return ((ExtendedHandle) delegate()).continueReading(mayHaveMore);
        }
    }
}
