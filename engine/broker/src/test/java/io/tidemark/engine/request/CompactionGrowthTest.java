// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.Compactor;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchGrowth;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.Compression;
import io.tidemark.record.ImportedBatches;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Batches of tombstones that were accepted just within a limit, and have outgrown it with the longest delete horizon. */
class CompactionGrowthTest {
    private static final CompactionPolicy POLICY = Policies.plain(Long.MAX_VALUE, 0, 32 << 20, Long.MAX_VALUE);

    private static ByteBuffer compacted(Compression codec, int records, int keyBytes, int limitBytes)
            throws IOException {
        BatchBuilder builder = new BatchBuilder(codec);
        for (int i = 0; i < records; i++) {
            builder.append(1_000, ByteBuffer.allocate(keyBytes).putInt(i).array(), null, List.of());
        }
        ByteBuffer accepted = builder.build(0, 0);
        assertThat(BatchValidator.admit(accepted, 16 << 20, limitBytes, true)).isNull();
        return compacted(accepted, records);
    }

    private static ByteBuffer compacted(ByteBuffer batch, int records) throws IOException {
        Compactor compactor = new Compactor(POLICY, 0, records, 2_000, null);
        assertThat(compactor.map(batch)).isTrue();
        return Objects.requireNonNull(compactor.filter(batch));
    }

    @Test
    @Tag("full")
    void theLargestBatchOfATopicIsImported(@TempDir Path directory) throws IOException {
        ByteBuffer grown = compacted(Compression.NONE, 100_000, 156, 16 << 20);
        assertThat(grown.remaining()).isGreaterThan(ImportedBatches.MAX_BYTES);
        List<ImportResponse> responses = new ArrayList<>();
        try (SteppedBroker broker = new SteppedBroker(
                directory, new MemoryLimits(256 << 20, 128 << 20), (context, permission, name) -> true)) {
            ImportRequest request = ImportRequest.newBuilder()
                    .setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID))
                    .setExpectedEndOffset(0)
                    .setBatches(ByteString.copyFrom(grown))
                    .build();
            new ImportRequests(broker.path()).importBatches(RequestContext.LOCAL, request, responses::add);
            broker.run();
        }

        // The partition is not being restored, which is checked after the batch.
        assertThat(responses.get(0).getError()).isEqualTo(ErrorCode.ERROR_CODE_IMPORT_FENCED);
    }

    @Test
    void theSmallestRecordsAreDecodedByTheNodeThatAcceptedThem() throws IOException {
        MemoryLimits limits = new MemoryLimits(4 << 20, 4 << 20);
        ByteBuffer grown = compacted(Compression.GZIP, 20_000, 4, limits.decompressedBytes());
        assertThat(ImportedBatches.validate(grown, limits.decompressedBytes())).isNotNull();

        FetchedPartition fetched = new RecordDecoder(1, limits, bytes -> true)
                .decode(ByteString.copyFrom(grown), 0, FetchedPartition.newBuilder());

        assertThat(fetched.getRecordsList()).as(fetched.getErrorMessage()).hasSize(1);
    }

    @Test
    @Tag("full")
    void theLargestCompressedBatchIsReadByConsumersAndByTheNextPass() throws IOException {
        int limitBytes = BatchRecords.DECOMPRESSED_MAX_BYTES;
        ByteBuffer grown = compacted(Compression.ZSTD, 10_000, 6_698, limitBytes);
        assertThat(ImportedBatches.validate(grown, limitBytes)).isNotNull();

        assertThat(ImportedBatches.validate(grown, BatchGrowth.limit(limitBytes)))
                .isNull();
        assertThat(BatchRecords.of(grown)).hasSize(10_000);
        assertThat(compacted(grown, 10_000)).isEqualTo(grown);
    }
}
