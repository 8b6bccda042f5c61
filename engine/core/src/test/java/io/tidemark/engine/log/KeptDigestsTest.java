// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeptDigestsTest implements KeptDigests.Storage {
    private final KeptDigests kept = new KeptDigests(this);
    private DigestTable saved = DigestTable.EMPTY;

    @Override
    public DigestTable load() {
        return saved;
    }

    @Override
    public boolean save(DigestTable table) {
        saved = table;
        return true;
    }

    @Test
    void aLeadersDigestsReplaceThoseAtTheSameOffsets() throws IOException {
        kept.add(table(1, 2, 4, 9));
        kept.add(table(2, 1, 4, 5));

        assertThat(LongStream.of(1, 2, 4, 5, 9).mapToObj(kept.between(0, 10)::get))
                .containsExactly(digest(2), digest(1), digest(2), digest(2), digest(1));
        assertThat(kept.between(2, 5).size()).isEqualTo(2);
    }

    @Test
    void onlyRememberedBatchesKeepTheirDigestsBelowTheOffset() throws IOException {
        kept.add(table(1, 2, 4, 9));
        kept.keep(new long[] {4}, 9, offset -> null);

        assertThat(kept.between(0, 10).encoded()).isEqualTo(table(1, 4, 9).encoded());
    }

    @Test
    void bytesThatAreNoTableHoldNoDigest() {
        assertThat(table(1, 4, 2).size()).isZero();
        assertThat(DigestTable.of(table(1, 2, 4).encoded().limit(30)).size()).isZero();
    }

    private static DigestTable table(long hash, long... offsets) {
        ByteBuffer out = ByteBuffer.allocate(offsets.length * DigestTable.ENTRY_BYTES);
        LongStream.of(offsets).forEach(offset -> DigestTable.put(out, offset, digest(hash)));
        return DigestTable.of(out.flip());
    }

    private static RecordDigest digest(long hash) {
        return new RecordDigest(hash, 0, 0);
    }
}
