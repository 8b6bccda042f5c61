// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PackPipelineTest {
    @Test
    void chunksOfAnySizeKeepTheirOrderAcrossPacks() {
        Repository repository = Repository.openOrCreate(new MemoryStore(), null, "cluster", true);
        RepositoryWriter writer = RepositoryWriter.begin(repository, Author.Role.BACKUP, 1_000);
        int[] sizes = {1 << 20, 10, 20_000, 3 << 20, 10, 1 << 20, 10, 5 << 20};
        Random random = new Random(1);
        List<ArrivedBatch> written = new ArrayList<>();
        List<Pack> packs;
        try (PackPipeline pipeline = new PackPipeline(writer, ChunkCompression.ZSTD, () -> {})) {
            for (int offset = 0; offset < 3 * sizes.length; offset++) {
                byte[] value = new byte[sizes[offset % sizes.length]];
                random.nextBytes(value);
                BatchBuilder builder = new BatchBuilder(Compression.NONE);
                builder.append(offset, null, value, List.of());
                List<ArrivedBatch> chunk = List.of(new ArrivedBatch(builder.build(offset, 0), offset));
                written.addAll(chunk);
                pipeline.add(1, chunk, OpenChunks.sizeBytes(chunk));
            }
            packs = pipeline.flush();
        }
        List<ArrivedBatch> read = new ArrayList<>();
        packs.forEach(pack -> repository.read(pack, pack.chunks(), (chunk, batches) -> read.addAll(batches)));
        assertThat(packs).hasSizeGreaterThan(1);
        assertThat(read).isEqualTo(written);
    }

    @Test
    void theHeapLimitsTheEncodersOnAnyNumberOfProcessors() {
        assertThat(PackPipeline.encoderCount(2, 1L << 30)).isEqualTo(2);
        assertThat(PackPipeline.encoderCount(256, 256L << 20)).isEqualTo(4);
        assertThat(PackPipeline.encoderCount(256, 32L << 20)).isEqualTo(1);
        assertThat(PackPipeline.encoderCount(256, Long.MAX_VALUE)).isEqualTo(16);
    }
}
