// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.RecordDigest.Match;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordDigestTest {
    private final RecordDigest original = RecordDigest.of(batch("a,1,h", "b,null"));

    @Test
    void aRetryMatchesHoweverItIsEncodedOrStamped() {
        for (Compression codec : Compression.values()) {
            ByteBuffer retry = batch(codec, 77_000, "a,1,h", "b,null");
            RecordBatch.setBaseOffset(retry, 99);
            RecordBatch.setLeaderEpoch(retry, 5);
            RecordBatch.setLogAppendTime(retry, 123);

            assertThat(original.match(retry)).as("%s", codec).isEqualTo(Match.RETRY);
        }
    }

    @Test
    void otherRecordsDoNotMatch() {
        assertThat(List.of(
                        batch("a,2,h", "b,null"),
                        batch("c,1,h", "b,null"),
                        batch("a,1,h", "b,"),
                        batch("a1,,h", "b,null"),
                        batch("b,null", "a,1,h"),
                        batch("a,1,i", "b,null"),
                        batch("a,1", "b,null"),
                        batch("a,1", "b,null,h"),
                        batch("a,2,h,trace", "b,null,trace")))
                .map(original::match)
                .containsOnly(Match.OTHER);
    }

    @Test
    void aRetryMayAppendTheSameNumberOfHeadersToEachRecord() {
        String large = "t".repeat(300);
        RecordDigest withLarge = RecordDigest.of(batch("a,1,null," + large));

        assertThat(original.match(batch("a,1,h,t,u", "b,null,t,u"))).isEqualTo(Match.RETRY);
        assertThat(withLarge.match(batch("a,1,null," + large + ",t"))).isEqualTo(Match.RETRY);
        assertThat(original.match(batch("a,1,h,t", "b,null"))).isEqualTo(Match.UNKNOWN);
        assertThat(original.match(batch("a,1,i,t", "b,null,t"))).isEqualTo(Match.UNKNOWN);
    }

    @Test
    void storedDigestsKeepTheirValue() {
        assertThat(original).isEqualTo(new RecordDigest(6035912893969359910L, -1248992554, 1));
    }

    private static ByteBuffer batch(String... records) {
        return batch(Compression.NONE, 1_000, records);
    }

    /** A record is its key, its value and its headers' values, separated by commas. */
    private static ByteBuffer batch(Compression codec, long stepMs, String... records) {
        BatchBuilder batch = new BatchBuilder(codec);
        batch.producer(7, (short) 0, 3);
        for (int i = 0; i < records.length; i++) {
            String[] fields = records[i].split(",", -1);
            List<RecordHeader> headers = Stream.of(fields)
                    .skip(2)
                    .map(value -> new RecordHeader("h", bytes(value)))
                    .toList();
            batch.append(stepMs * (i + 1), bytes(fields[0]), bytes(fields[1]), headers);
        }
        return batch.build(0, 0);
    }

    private static byte @Nullable [] bytes(String text) {
        return text.equals("null") ? null : text.getBytes(UTF_8);
    }
}
