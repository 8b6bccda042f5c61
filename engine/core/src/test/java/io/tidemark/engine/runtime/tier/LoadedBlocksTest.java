// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.tier.LoadedBlocks.Loaded;
import io.tidemark.engine.runtime.tier.LoadedBlocks.Place;
import io.tidemark.engine.tier.TierBlock;
import io.tidemark.engine.tier.TierException;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.TierExtent;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class LoadedBlocksTest {
    private static final Place START = new Place(new PartitionKey(new UUID(1, 1), 0), 0, 0);

    @Test
    void aMergedBlockReplacesThoseThatItCovers() throws TierException {
        LoadedBlocks blocks = new LoadedBlocks();
        blocks.put(START.at(3), block(3, 4));
        long bytesOfOne = blocks.usedBytes();
        Loaded merged = block(0, 10);

        blocks.put(START.at(4), merged);

        assertThat(blocks.at(START.at(4))).isSameAs(merged);
        assertThat(blocks.usedBytes()).isEqualTo(bytesOfOne);
    }

    private static Loaded block(long baseOffset, long endOffset) throws TierException {
        byte[] bytes = new byte[Integer.BYTES];
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        TierExtent extent = TierExtent.newBuilder()
                .setBaseOffset(baseOffset)
                .setEndOffset(endOffset)
                .setLength(bytes.length)
                .setCrc((int) crc.getValue())
                .build();
        return new Loaded(TierBlock.of(extent, bytes), List.of(), LoadedBlocks.Use.AWAITED, 0);
    }
}
