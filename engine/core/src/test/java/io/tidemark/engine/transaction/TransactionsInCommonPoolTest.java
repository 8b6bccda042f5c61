// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.engine.transaction.CoordinatorDriver.TIMEOUT_MS;
import static io.tidemark.engine.transaction.CoordinatorDriver.end;
import static io.tidemark.engine.transaction.CoordinatorDriver.grant;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.FullLedger;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionResult;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionsInCommonPoolTest {
    private final FullLedger common = new FullLedger();
    private final CoordinatorDriver driver =
            new CoordinatorDriver(new TransactionBudget(100_000, common.ledger.claims(Budget.TRANSACTION_IDS)));

    private TransactionResult start(int number) {
        return driver.call(new TransactionRequest.Init("id" + number, TIMEOUT_MS, null, ""));
    }

    @Test
    void participantsAlsoUseTheRoomThatIdsLeave() {
        ProducerEpoch producer = driver.start();

        assertThat(grantsUntilFull(producer)).isEqualTo(747);
    }

    @Test
    void participantsBeyondTheirOwnBudgetStillNeedTheCommonPool() {
        ProducerEpoch producer = driver.start();
        assertThat(IntStream.range(0, 300)
                        .mapToObj(each -> driver.call(grant(producer, CoordinatorDriver.partition(each)))))
                .allMatch(Results::isOk);
        common.fill();

        assertThat(grantsUntilFull(producer)).isEqualTo(300);
    }

    private long grantsUntilFull(ProducerEpoch producer) {
        return IntStream.range(0, 1_000)
                .takeWhile(each -> Results.isOk(driver.call(grant(producer, CoordinatorDriver.partition(each)))))
                .count();
    }

    @Test
    void withoutRoomNewIdsAreRefusedWhileKnownOnesLoadWriteAndEnd() {
        ProducerEpoch producer = driver.start();
        assertThat(IntStream.range(0, 100).mapToObj(this::start)).allMatch(Results::isOk);
        common.fill();
        driver.failOver();

        assertThat(start(100)).isEqualTo(TransactionBudget.FULL);
        assertThat(IntStream.range(0, 50)
                        .mapToObj(each -> driver.call(grant(producer, CoordinatorDriver.partition(each)))))
                .endsWith(TransactionBudget.FULL)
                .anyMatch(Results::isOk);
        assertThat(driver.errorOf(end(producer, true))).isEqualTo(ERROR_CODE_UNSPECIFIED);

        common.drain();
        assertThat(start(100)).matches(Results::isOk);
    }
}
