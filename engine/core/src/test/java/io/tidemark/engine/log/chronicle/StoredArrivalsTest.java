// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredArrivalsTest {
    private static final UUID TOPIC_ID = new UUID(1, 2);
    private static final LogConfig CONFIG = new LogConfig(300, Long.MAX_VALUE, 1 << 20);
    private static final int FLAGS = ArrivalStamp.EXACT | ArrivalStamp.IMPORTED;

    @Test
    void stampsSurviveCompactionARestartAndARename(@TempDir Path directory) throws IOException {
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, ProducerFold::new)) {
            PartitionLog log = store.open("before", TOPIC_ID, 0, CONFIG).log();
            for (int offset = 0; offset < 10; offset++) {
                BatchBuilder batch = new BatchBuilder(Compression.NONE);
                batch.producer(7, (short) 0, offset);
                batch.append(1, new byte[] {(byte) (offset / 3)}, new byte[1], List.of());
                log.append(batch.build(offset, 0), offset, ArrivalStamp.of(1_000 + offset, FLAGS));
            }
            log.compact(Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE), 1, 10);
        }
        try (ChronicleLogStore store = ChronicleLogStore.open(directory, ProducerFold::new)) {
            PartitionLog log = store.open("after", TOPIC_ID, 0, CONFIG).log();
            try (LogSlice slice = log.readVerified(0, 1 << 20, 10)) {
                assertThat(slice.endOffset()).isEqualTo(10);
                assertThat(slice.buffers()).anyMatch(CompactedBatches::isPlaceholder);
                slice.forEachStamped((batch, stamp) ->
                        assertThat(stamp).isEqualTo(ArrivalStamp.of(999 + RecordBatch.endOffset(batch), FLAGS)));
            }
            ProducerFold producers = new ProducerFold();
            log.fold(producers);
            assertThat(producers.newest()).isEmpty();
        }
    }
}
