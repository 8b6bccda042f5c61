// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A batch of the source begins below the end of the copy, and ends above it. */
class SpanningBatchTest {
    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    @Test
    void itRevealsARollbackBehindTheLastBatchThatCanBeCompared() {
        source.append(5, 10);
        source.batches.add(CompactedBatches.placeholder(5, 7, 0, false));
        source.end = 7;
        rig.run(1_000);

        source.rollBack(5);
        appendBatch(4);
        rig.run(1_000);

        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_TRUNCATED);
        assertThat(target.end).isEqualTo(7);
    }

    @Test
    void itIsCopiedIfItHoldsTheLogStart() {
        source.append(5, 10);
        rig.run(1_000);

        appendBatch(4);
        source.start = 7;
        rig.run(1_000);

        assertThat(rig.status().state()).isEqualTo(CopyState.COPYING);
        assertThat(target.end).isEqualTo(9);
    }

    private void appendBatch(int records) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        for (int i = 0; i < records; i++) {
            batch.append(0, null, new byte[1], List.of());
        }
        source.batches.add(batch.build(source.end, source.epoch));
        source.end += records;
    }
}
