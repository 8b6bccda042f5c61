// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The old leader trimmed into a transaction at offsets 0 to 3, and failed before any follower had its marker. */
class TrimmedTransactionFailoverTest {
    private static final long PRODUCER = 7;

    private final ReplicaFixture successor = ReplicaFixture.overEmptyLog();

    private static long fetchId(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.SendFetch.class::isInstance)
                .mapToLong(effect -> ((Effect.SendFetch) effect).fetchId())
                .max()
                .orElseThrow();
    }

    private long lastStableOffset() {
        return successor.replica.transactions().lastStableOffset();
    }

    @Test
    void theRestOfTheTransactionStaysHiddenUntilItsMarkerIsWrittenAgain() {
        ByteBuffer batch = Batches.at(Batches.ofProducer(4, PRODUCER, 0, 0), 0, 1);
        RecordBatch.setTransactional(batch, true);
        successor.replyBatches(fetchId(successor.assign(assigned().leader(2))), 1, 4, batch);
        long fetchId = fetchId(successor.appended(4));
        successor.reply(
                new FetchReply(fetchId, null, 1, 4, 2, 5, null, List.of(), ByteBuffer.allocate(0), List.of(), 0));

        successor.assign(assigned().epochs(2, 2).isr(1, 3));
        successor.tick(1);
        successor.trim(4);
        assertThat(successor.state().logStartOffset()).isEqualTo(2);
        assertThat(lastStableOffset()).isEqualTo(2);

        successor.marker(90, new TransactionMarker(PRODUCER, (short) 0, 5, false, 1_000));
        successor.appended(5);
        assertThat(lastStableOffset()).isEqualTo(2);
        successor.fetch(successor.fetchOf(3, 5).epochs(2, 2));
        assertThat(lastStableOffset()).isEqualTo(5);
        assertThat(successor.replica.transactions().markers().aborts()).isNotEqualTo(MarkerRuns.NONE);
    }
}
