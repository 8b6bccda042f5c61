// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.ProducerStates.Snapshot;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProducerFoldTest {
    private static ByteBuffer batch(long baseOffset, long producerId, int sequence) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(producerId, (short) 3, sequence);
        builder.append(0, (byte[]) null, new byte[3], List.of());
        return builder.build(baseOffset, 0);
    }

    @Test
    void goesOnFromWhatWasSaved() {
        ProducerFold whole = new ProducerFold();
        ProducerFold first = new ProducerFold();
        ProducerFold second = new ProducerFold();
        for (int i = 0; i < 40; i++) {
            whole.onBatch(batch(i, i % 7, i / 7));
            if (i < 25) {
                first.onBatch(batch(i, i % 7, i / 7));
            }
        }
        second.onBatch(batch(0, 99, 0));
        second.clear();
        second.restore(first.save());
        for (int i = 25; i < 40; i++) {
            second.onBatch(batch(i, i % 7, i / 7));
        }
        assertThat(second.states().snapshots()).isEqualTo(whole.states().snapshots());
    }

    @Test
    void expiredProducersAreNeitherSavedNorLoaded() {
        ProducerFold fold = new ProducerFold(5_000, 6_000);
        for (int i = 1; i <= 4; i++) {
            fold.onBatch(batch(i, i, 0), i * 1_000L);
        }

        assertThat(idsAfterLoading(fold.save(), new ProducerFold())).containsExactly(2L, 3L, 4L);
        assertThat(idsAfterLoading(fold.save(), new ProducerFold(5_000, 8_000))).containsExactly(4L);
    }

    @Test
    void aLiveProducerKeepsBatchesThatAreOlderThanTheExpiry() {
        ProducerFold fold = new ProducerFold(5_000, 13_000);
        for (int i = 0; i < 4; i++) {
            fold.onBatch(batch(i, 7, i), i * 4_000L);
        }

        assertThat(fold.newest().get(0).batches()).hasSize(4);
    }

    @Test
    void snapshotsOfEarlierReleasesArePrefixesAndExpireWithTheirSegment() {
        ByteBuffer released = ByteBuffer.allocate(32).put((byte) 1).putInt(1);
        released.putLong(7).putShort((short) 3).put((byte) 1);
        released.putInt(2).putInt(2).putLong(40).flip();
        ProducerFold fold = new ProducerFold();
        fold.onBatch(batch(40, 7, 2), 500);

        assertThat(fold.save().limit(released.limit())).isEqualTo(released);
        assertThat(idsAfterLoading(released, new ProducerFold(5_000, 54_999))).containsExactly(7L);
        assertThat(idsAfterLoading(released, new ProducerFold(5_000, 55_000))).isEmpty();
    }

    private static List<Long> idsAfterLoading(ByteBuffer saved, ProducerFold fold) {
        fold.restore(saved, 50_000);
        return fold.newest().stream().map(Snapshot::producerId).toList();
    }

    @Test
    void savesEveryProducerHoweverManyWroteLater() {
        ProducerFold fold = new ProducerFold();
        for (int i = 0; i < 10_003; i++) {
            fold.onBatch(batch(i, i, 0));
        }
        ProducerFold restored = new ProducerFold();
        restored.restore(fold.save());

        assertThat(restored.states().size()).isEqualTo(10_003);
        assertThat(restored.newest().get(0).producerId()).isZero();
    }
}
