// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.Results;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrphanCheckTest {
    private static final ProducerEpoch PRODUCER =
            ProducerEpoch.newBuilder().setProducerId(7).build();

    private final List<Long> aborted = new ArrayList<>();
    private long openNumber = 1;
    private TransactionResult known = Results.DONE;
    private long nowMs;

    private final OrphanCheck check = new OrphanCheck(
            Clock.system(),
            new OrphanCheck.Calls(
                    () -> completedFuture(List.of(TransactionMarker.newBuilder()
                            .setParticipant(Participants.ofGroup("group"))
                            .setProducer(PRODUCER)
                            .setNumber(openNumber)
                            .build())),
                    producerIds -> completedFuture(known),
                    (marker, done) -> {
                        aborted.add(marker.getNumber());
                        done.accept(Results.DONE);
                    }),
            () -> {},
            1);

    /** Runs one check, during which the coordinator has unfinished transactions that began at these times. */
    private void checkWith(long... startTimesMs) {
        TransactionResult.Builder result = TransactionResult.newBuilder();
        for (long timeMs : startTimesMs) {
            result.addTransactions(
                    TransactionInfo.newBuilder().setProducer(PRODUCER).setStartTimeMs(timeMs));
        }
        known = result.build();
        check.tick(nowMs++);
    }

    @Test
    void aTransactionIsAbortedWhenItOutlastsThoseThatItsCoordinatorKnows() {
        checkWith(100);
        checkWith(100);
        assertThat(aborted).isEmpty();

        checkWith(200);

        assertThat(aborted).containsExactly(1L);
    }

    @Test
    void aLongTransactionAndItsSuccessorStayOpen() {
        checkWith(100);
        checkWith(100);
        known = Results.LOADING;
        check.tick(nowMs++);
        checkWith(100, 200);
        checkWith(100, 300);
        openNumber++;
        checkWith(400);
        checkWith(400);

        assertThat(aborted).isEmpty();
    }
}
