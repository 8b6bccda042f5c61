// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class RestoreHashesTest {
    private final SourceModel source = new SourceModel(1);
    private final TargetModel target = new TargetModel();

    private Restore prepare() {
        return Restore.prepare(source.repository(), target, RestoreOptions.defaults());
    }

    private void backUp(int partitions, int rounds) {
        SourceModel.Topic orders = source.create("orders", partitions);
        for (int round = 0; round < rounds; round++) {
            for (int partition = 0; partition < partitions; partition++) {
                orders.write(partition, round, round + 1);
            }
            source.backUp();
        }
    }

    private List<ArrivedBatch> imported(int partition) {
        return target.topic("orders").logs().get(partition).batches;
    }

    private void assertDiffers() {
        assertThatThrownBy(() -> prepare().run()).hasMessageContaining("orders-0 differs from the backup");
        assertThat(target.views()).isEmpty();
    }

    @Test
    void theResultHasTheSha256OfEachPartitionsBatchesWithoutLeaderEpochs() throws NoSuchAlgorithmException {
        backUp(4, 20);
        List<RestoreResult.Partition> partitions = prepare().run().topics().getOrDefault("orders", List.of());
        assertThat(partitions).hasSize(4);
        for (RestoreResult.Partition partition : partitions) {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (ArrivedBatch each : imported(partition.partition())) {
                ByteBuffer batch = each.batch().slice();
                digest.update(batch.slice(0, 12));
                digest.update(batch.position(16));
            }
            assertThat(partition.sha256()).isEqualTo(HexFormat.of().formatHex(digest.digest()));
        }
    }

    @Test
    void aByteThatChangesAfterTheImportIsFoundEvenUnderAValidCrc() {
        backUp(1, 2);
        prepare().stage(RestoreProgress.NONE);
        ByteBuffer batch = imported(0).get(0).batch().slice();
        for (int at : new int[] {7, RecordBatch.CRC_COVERAGE_START + 10, batch.limit() - 2}) {
            flip(batch, at);
            assertDiffers();
            flip(batch, at);
        }
        assertThat(prepare().run().records()).isEqualTo(4);
    }

    private static void flip(ByteBuffer batch, int at) {
        batch.put(at, (byte) (batch.get(at) ^ 1));
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(RecordBatch.CRC_COVERAGE_START));
        batch.putInt(RecordBatch.CRC_COVERAGE_START - Integer.BYTES, (int) crc.getValue());
    }

    @Test
    void batchesThatReadBackInAnotherOrderAreFound() {
        backUp(1, 2);
        prepare().stage(RestoreProgress.NONE);
        Collections.reverse(imported(0));
        assertDiffers();
    }

    @Test
    void atMostEightMebibytesWaitToBeHashed() {
        AtomicLong hashed = new AtomicLong();
        try (HashThreads threads = new HashThreads()) {
            CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
            for (int added = 1; added <= 1_000; added++) {
                last = threads.after(last, 1 << 20, hashed::incrementAndGet);
                assertThat(added - hashed.get()).isLessThanOrEqualTo(8);
            }
            threads.finish();
        }
        assertThat(hashed).hasValue(1_000);
    }
}
