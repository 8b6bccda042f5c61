// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Header;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.RecordDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PayloadTest {
    @Test
    void distinguishesNullEmptyAndBinary() {
        assertThat(Payload.of(null, 8)).isNull();
        assertThat(Payload.of(new byte[0], 8)).isEqualTo(new Payload(0, false, "", null));
        assertThat(Payload.of(new byte[] {0, 'a'}, 8)).isEqualTo(new Payload(2, false, null, "0061"));
        assertThat(Payload.of(new byte[] {'a', (byte) 0xc3}, 8)).isEqualTo(new Payload(2, false, null, "61c3"));
    }

    @Test
    void textStaysTextWhenTruncationSplitsACharacter() {
        assertThat(Payload.of("a\n€".getBytes(StandardCharsets.UTF_8), 4)).isEqualTo(new Payload(5, true, "a\n", null));
    }

    @Test
    void everyPartOfALargeRecordIsTruncated() {
        byte[] large = new byte[100_000];
        List<Header> headers = Collections.nCopies(1_000, new Header("k".repeat(100_000), large));
        RecordPreview preview =
                RecordPreview.of(new ConsumerRecord("t", 0, 0, 0, large, large, headers), RecordDecoder.NONE);
        assertThat(preview.toString()).hasSizeLessThan(60_000);
        assertThat(preview.headerCount()).isEqualTo(1_000);
    }
}
