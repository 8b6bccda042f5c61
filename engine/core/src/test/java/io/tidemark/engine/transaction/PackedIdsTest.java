// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.engine.transaction.CoordinatorDriver.EXPIRATION_MS;
import static io.tidemark.engine.transaction.CoordinatorDriver.MAX_TIMEOUT_MS;
import static io.tidemark.engine.transaction.CoordinatorDriver.TIMEOUT_MS;
import static io.tidemark.engine.transaction.CoordinatorDriver.end;
import static io.tidemark.engine.transaction.CoordinatorDriver.endOn;
import static io.tidemark.engine.transaction.CoordinatorDriver.grant;
import static io.tidemark.engine.transaction.CoordinatorDriver.pair;
import static io.tidemark.engine.transaction.CoordinatorDriver.partition;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_PRODUCER_FENCED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.PackedTransactionalIds;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class PackedIdsTest {
    private final CoordinatorDriver driver = new CoordinatorDriver(40_000);

    private ProducerEpoch commit() {
        ProducerEpoch producer = driver.start();
        driver.call(grant(producer, partition(0)));
        driver.call(end(producer, true));
        return producer;
    }

    private void packAndFailOver() {
        driver.pass(MAX_TIMEOUT_MS + 1);
        driver.settle();
        driver.pack("");
        driver.settle();
        assertThat(driver.stored().byId()).isEmpty();
        driver.failOver();
    }

    @Test
    void aSavepointRepeatsItsCommitUntilTheIdExpires() {
        ProducerEpoch saved = commit();
        packAndFailOver();

        assertThat(driver.call(end(saved, true)).getProducer()).isEqualTo(pair(100, 1));
        assertThat(driver.errorOf(endOn(1, saved, true))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.errorOf(end(saved, false))).isEqualTo(ERROR_CODE_INVALID_TRANSACTION_STATE);

        driver.pass(EXPIRATION_MS);
        driver.settle();
        assertThat(driver.errorOf(end(saved, true))).isEqualTo(ERROR_CODE_INVALID_PRODUCER_ID_MAPPING);
        assertThat(driver.stored()).isEqualTo(Transactions.NONE);
        assertThat(driver.budget.usedBytes()).isZero();
    }

    @Test
    void aTransactionThatTimedOutIsNotReportedAsCommitted() {
        ProducerEpoch saved = driver.start();
        driver.call(grant(saved, partition(0)));
        driver.pass(TIMEOUT_MS);
        driver.settle();
        packAndFailOver();

        assertThat(driver.errorOf(end(saved, true))).isEqualTo(ERROR_CODE_INVALID_PRODUCER_EPOCH);
    }

    @Test
    void anIdleProducerContinuesAndANewOneFencesIt() {
        commit();
        long number = driver.record().getNumber();
        packAndFailOver();
        driver.wallMs = number - 1;

        assertThat(driver.call(grant(pair(100, 1), partition(0))).getNumber()).isGreaterThan(number);
        assertThat(driver.record().getTimeoutMs()).isEqualTo(TIMEOUT_MS);
        driver.call(end(pair(100, 1), true));
        packAndFailOver();

        assertThat(driver.start()).isEqualTo(pair(100, 3));
        packAndFailOver();
        assertThat(driver.errorOf(grant(pair(100, 2), partition(0)))).isEqualTo(ERROR_CODE_PRODUCER_FENCED);
    }

    @Test
    void anIdIsKnownWhileItsPackIsInFlightAndAfterThatWriteFails() {
        ProducerEpoch saved = commit();
        driver.pass(MAX_TIMEOUT_MS + 1);
        driver.settle();
        long usedBytes = driver.budget.usedBytes();
        driver.pack("");
        driver.failAppend(false);
        assertThat(driver.budget.usedBytes()).isEqualTo(usedBytes);
        driver.load();
        driver.pack("");

        assertThat(driver.errorOf(end(saved, true))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.stored().byId()).isEmpty();
    }

    @Test
    void fiveTimesAsManyIdsFitAndAllKeepTheirProducers() {
        int count = 450;
        for (int number = 0; number < count; ) {
            if (Results.isOk(start(number))) {
                number++;
            } else {
                assertThat(driver.stored().byId()).isNotEmpty();
                driver.pass(MAX_TIMEOUT_MS + 1);
                driver.settle();
                packAllIdle();
            }
        }

        assertThat(driver.budget.usedBytes()).isLessThanOrEqualTo(driver.budget.limitBytes());
        for (int number = 0; number < count; number++) {
            TransactionRecord record = driver.stored().byId().get("id" + number);
            assertThat(record == null ? PackedIds.find(driver.stored().packs().values(), "id" + number, 0) : record)
                    .isNotNull();
        }
    }

    private TransactionResult start(int number) {
        return driver.call(new TransactionRequest.Init("id" + number, TIMEOUT_MS, null, ""));
    }

    private void packAllIdle() {
        for (int left = driver.stored().byId().size(); left > 0; left--) {
            driver.pack("");
            driver.settle();
        }
    }

    @Test
    void eachUserFillsPacksThatFitABatchAndTheLatestEntryWins() {
        int maxBatchBytes = 20 * PackedIds.ID_BYTES;
        SortedMap<Long, PackedTransactionalIds> packs = new TreeMap<>();

        packs.putAll(PackedIds.add(packs, "a", ids(0, 14, 1), maxBatchBytes));
        packs.putAll(PackedIds.add(packs, "b", ids(100, 101, 1), maxBatchBytes));
        packs.putAll(PackedIds.add(packs, "a", ids(0, 8, 2), maxBatchBytes));

        assertThat(packs.values())
                .map(pack -> pack.getUser() + pack.getFingerprintsCount())
                .containsExactly("a10", "a10", "b1", "a2");
        assertThat(PackedIds.find(packs.values(), "id0", 0)).returns(2L, TransactionRecord::getUpdateTimeMs);
        assertThat(PackedIds.find(packs.values(), "id9", 0)).returns(pair(9, 0), TransactionRecord::getProducer);
        assertThat(PackedIds.find(packs.values(), "id9", 2)).isNull();
    }

    @Test
    void aLookupSearchesFewPacksAndMissesNoIdWhilePacksGrowAndExpire() {
        PackIndex index = new PackIndex();
        TreePMap<Long, PackedTransactionalIds> packs = TreePMap.empty();
        int count = 3_000;
        for (int from = 0; from < count; from += 15) {
            for (var changed : PackedIds.add(packs, "", ids(from, from + 15, 1), 20 * PackedIds.ID_BYTES)
                    .entrySet()) {
                packs = packs.plus(changed.getKey(), changed.getValue());
                index.follow(packs, changed.getKey());
            }
        }

        assertThat(packs).hasSize(300);
        assertThat(IntStream.range(0, 100)
                        .map(number -> index.candidates("unknown" + number).size())
                        .sum())
                .isLessThan(1_000);
        for (int number = 0; number < count; number++) {
            assertThat(PackedIds.find(index.candidates("id" + number), "id" + number, 0))
                    .isNotNull();
            if (number % 10 == 9) {
                packs = packs.minus(packs.firstKey());
                index.follow(packs, number / 10);
                assertThat(PackedIds.find(index.candidates("id" + number), "id" + number, 0))
                        .isNull();
            }
        }
    }

    @Test
    void aPackedIdBeginsAndEndsTransactionsWhileNewIdsAreRefused() {
        commit();
        packAndFailOver();
        int number = 0;
        while (Results.isOk(start(number))) {
            number++;
        }

        assertThat(driver.errorOf(end(pair(100, 1), false))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(driver.errorOf(grant(pair(100, 2), partition(0)))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(start(number)).isEqualTo(TransactionBudget.FULL);
    }

    private static List<Map.Entry<String, TransactionRecord>> ids(int from, int to, long timeMs) {
        return IntStream.range(from, to)
                .mapToObj(number -> Map.entry(
                        "id" + number,
                        TransactionRecord.newBuilder()
                                .setProducer(pair(number, 0))
                                .setUpdateTimeMs(timeMs)
                                .build()))
                .toList();
    }
}
