// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.engine.transaction.CoordinatorDriver.MAX_TIMEOUT_MS;
import static io.tidemark.engine.transaction.CoordinatorDriver.TIMEOUT_MS;
import static io.tidemark.engine.transaction.CoordinatorDriver.addOn;
import static io.tidemark.engine.transaction.CoordinatorDriver.end;
import static io.tidemark.engine.transaction.CoordinatorDriver.endOn;
import static io.tidemark.engine.transaction.CoordinatorDriver.grant;
import static io.tidemark.engine.transaction.CoordinatorDriver.pair;
import static io.tidemark.engine.transaction.CoordinatorDriver.partition;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TRANSACTION_TOO_LARGE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionResult;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionBudgetTest {
    private static final long LIMIT_BYTES = 40_000;

    private final CoordinatorDriver driver = new CoordinatorDriver(LIMIT_BYTES);

    private TransactionResult start(String id, String user) {
        return driver.call(new TransactionRequest.Init(id, TIMEOUT_MS, null, user));
    }

    private long fill(String user) {
        return IntStream.range(0, 1_000)
                .takeWhile(number -> Results.isOk(start(user + number, user)))
                .count();
    }

    private static List<TransactionParticipant> partitions(int count) {
        return IntStream.range(0, count).mapToObj(CoordinatorDriver::partition).toList();
    }

    @Test
    void aFullBudgetRefusesNewIdsWhileKnownOnesWriteAndEnd() {
        ProducerEpoch producer = driver.start();
        fill("");
        assertThat(start("new", "")).isEqualTo(TransactionBudget.FULL);
        assertThat(driver.budget.usedBytes()).isBetween(LIMIT_BYTES - 1_000, LIMIT_BYTES);

        long added = partitions(1_000).stream()
                .takeWhile(each -> Results.isOk(driver.call(grant(producer, each))))
                .count();

        assertThat(added).isBetween(50L, 150L);
        assertThat(driver.errorOf(end(producer, true))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.start()).isEqualTo(pair(100, 2));
    }

    @Test
    void oneUserLeavesRoomForOthersAlsoAfterAFailover() {
        fill("greedy");
        driver.failOver();

        assertThat(start("more", "greedy")).isEqualTo(TransactionBudget.FULL);
        assertThat(start("first", "tenant").getError()).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void onlyTheOldestIdleIdsOfARefusedUserArePacked() {
        start("oldest", "tenant");
        start("old", "greedy");
        driver.pass(1);
        long held = fill("greedy");
        driver.pack("greedy");
        driver.settle();
        assertThat(driver.stored().byId()).hasSize((int) held + 2);

        driver.pass(MAX_TIMEOUT_MS + 1);
        driver.pack("greedy");
        driver.settle();

        assertThat(driver.stored().byId())
                .containsKeys("oldest", "greedy" + (held - 1))
                .doesNotContainKey("old");
        assertThat(start("more", "greedy").getError()).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void aFailedWriteReturnsItsMemory() {
        ProducerEpoch producer = driver.start();
        long before = driver.budget.usedBytes();
        driver.send(grant(producer, partition(0)));
        driver.send(grant(producer, partition(1)));
        driver.send(new TransactionRequest.Init("other", TIMEOUT_MS, null, ""));

        driver.failAppend(false);

        assertThat(driver.budget.usedBytes()).isEqualTo(before);
    }

    @Test
    void aTransactionAtItsLimitOfParticipantsStillCommits() {
        CoordinatorDriver large = new CoordinatorDriver();
        ProducerEpoch producer = large.start();
        List<TransactionParticipant> longNames = IntStream.range(0, 5_000)
                .mapToObj(number -> Participants.ofGroup("g".repeat(250) + number))
                .toList();
        assertThat(large.errorOf(addOn(1, producer, longNames))).isEqualTo(ERROR_CODE_TRANSACTION_TOO_LARGE);
        large.call(addOn(1, producer, partitions(TransactionRules.PARTICIPANTS_MAX)));

        assertThat(large.errorOf(grant(producer, Participants.ofGroup("g"))))
                .isEqualTo(ERROR_CODE_TRANSACTION_TOO_LARGE);

        assertThat(large.errorOf(endOn(1, producer, true))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(large.sent).hasSize(TransactionRules.PARTICIPANTS_MAX);
    }
}
