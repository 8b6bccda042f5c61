// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RevertRoundsTest {
    private FakeLog log = new FakeLog();

    private void catchUp(RevertRounds rounds) {
        log.batches.stream()
                .filter(batch -> batch.endOffset() > rounds.offset())
                .toList()
                .forEach(rounds::accept);
    }

    private RevertRounds start(String... earlier) {
        Map<ByteBuffer, KeyHistory.Value> values = new LinkedHashMap<>();
        LogBatch first = log.write(1, 1, earlier);
        first.records()
                .forEach(record -> values.put(ByteBuffer.wrap(record.keyCopy()), new KeyHistory.Value(first, record)));
        return new RevertRounds(values, log.endOffset());
    }

    private void write(RevertRounds rounds, ByteBuffer key, KeyHistory.Value value) {
        String record = KeySearchTest.text(key) + (value.bytes == null ? "" : "=" + KeySearchTest.text(value));
        rounds.onWritten(log.write(2, 1, record).baseOffset(), value);
    }

    @Test
    void everyKeyEndsWithTheApplicationsLastValueHoweverTheWritesInterleave() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            log = new FakeLog();
            RevertRounds rounds = start("k0=earlier", "k1=earlier", "k2=earlier");
            Map<String, String> expected = new TreeMap<>(Map.of("k0", "earlier", "k1", "earlier", "k2", "earlier"));
            Runnable application = () -> {
                while (random.nextInt(5) < 3) {
                    String key = "k" + random.nextInt(4);
                    boolean deletes = random.nextInt(4) == 0;
                    expected.put(key, deletes ? "deleted" : "" + log.endOffset());
                    log.write(1, 1, deletes ? key : key + "=" + log.endOffset());
                }
            };
            Map<ByteBuffer, KeyHistory.Value> pending;
            do {
                application.run();
                catchUp(rounds);
                pending = rounds.pending();
                pending.forEach((key, value) -> {
                    application.run();
                    write(rounds, key, value);
                });
            } while (!pending.isEmpty());

            Map<String, String> state = new TreeMap<>();
            log.batches.forEach(batch -> batch.records()
                    .forEach(record -> state.put(
                            KeySearchTest.text(ByteBuffer.wrap(record.keyCopy())),
                            KeySearchTest.text(new KeyHistory.Value(batch, record)))));
            assertThat(state).as("seed %d", seed).isEqualTo(expected);
            assertThat(rounds.mayHaveMissed()).isFalse();
        }
    }

    @Test
    void repeatsAValueThatAnotherRevertHasOverwritten() {
        RevertRounds rounds = start("a=earlier");
        log.write(1, 1, "a=newer");
        log.revert(1, "a", 1);

        catchUp(rounds);

        assertThat(rounds.pending().values()).map(KeySearchTest::text).containsExactly("newer");
    }

    @Test
    void reportsANewerValueThatCompactionMayHaveRemovedUnread() {
        RevertRounds rounds = start("a=earlier");
        log.write(1, 1, "a=newer");
        rounds.pending().forEach((key, value) -> write(rounds, key, value));
        assertThat(rounds.isCaughtUp()).isFalse();

        log.compact(log.endOffset());
        catchUp(rounds);

        assertThat(rounds.mayHaveMissed()).isTrue();
    }
}
