// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;

/** Builds channels that have the size of each response checked before its memory is allocated. */
final class LimitedChannels implements ChannelBuilder {
    private final ChannelBuilder channels;
    private final ObjIntConsumer<String> check;

    /** The check receives the connection id and the size, and closes the connection by throwing. */
    LimitedChannels(ChannelBuilder channels, ObjIntConsumer<String> check) {
        this.channels = channels;
        this.check = check;
    }

    @Override
    public void configure(Map<String, ?> configs) {
        channels.configure(configs);
    }

    @Override
    public KafkaChannel buildChannel(
            String id, SelectionKey key, int maxReceiveSize, MemoryPool shared, ChannelMetadataRegistry registry) {
        return channels.buildChannel(id, key, maxReceiveSize, new CheckedPool(id), registry);
    }

    @Override
    public void close() {
        channels.close();
    }

    private final class CheckedPool implements MemoryPool {
        private final String connectionId;

        CheckedPool(String connectionId) {
            this.connectionId = connectionId;
        }

        @Override
        public ByteBuffer tryAllocate(int sizeBytes) {
            check.accept(connectionId, sizeBytes);
            return ByteBuffer.allocate(sizeBytes);
        }

        @Override
        public void release(ByteBuffer buffer) {}

        @Override
        public long size() {
            return Long.MAX_VALUE;
        }

        @Override
        public long availableMemory() {
            return Long.MAX_VALUE;
        }

        @Override
        public boolean isOutOfMemory() {
            return false;
        }
    }
}
