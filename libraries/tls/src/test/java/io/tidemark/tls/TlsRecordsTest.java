// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TlsRecordsTest {
    private static final int APPLICATION_DATA = 0x17;

    private final EmbeddedChannel channel = new EmbeddedChannel(new TlsRecords());

    @Test
    void passesEveryByteInWholeRecordsAndKeepsNoReadBuffer() {
        Random random = new Random(1);
        ByteBuf sent = Unpooled.buffer();
        Set<Integer> boundaries = new HashSet<>();
        for (int i = 0; i < 300; i++) {
            byte[] content = new byte[random.nextInt(i % 5 == 0 ? 18 << 10 : 4)];
            random.nextBytes(content);
            boundaries.add(sent.writeByte(APPLICATION_DATA)
                    .writeShort(0x303)
                    .writeShort(content.length)
                    .writeBytes(content)
                    .writerIndex());
        }
        ByteBuf received = Unpooled.buffer();
        while (sent.isReadable()) {
            int size = 1 + random.nextInt(random.nextInt(500) == 0 ? 40_000 : 40);
            ByteBuf read = Unpooled.copiedBuffer(sent.readSlice(Math.min(size, sent.readableBytes())));
            channel.writeInbound(read);
            for (ByteBuf records = channel.readInbound(); records != null; records = channel.readInbound()) {
                assertThat(boundaries).contains(received.writeBytes(records).writerIndex());
                records.release();
            }
            assertThat(read.refCnt()).isZero();
        }

        assertThat(received).isEqualTo(sent.resetReaderIndex());
    }

    @Test
    void anOversizedRecordClosesTheConnection() {
        ByteBuf header =
                Unpooled.buffer().writeByte(APPLICATION_DATA).writeShort(0x303).writeShort(60_000);

        assertThatThrownBy(() -> channel.writeInbound(header)).hasMessageContaining("exceeds");
        assertThat(channel.isOpen()).isFalse();
    }
}
