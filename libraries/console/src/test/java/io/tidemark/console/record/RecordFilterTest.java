// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Header;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.Decoding;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RecordFilterTest {
    @Test
    void aKeyMatchesWholeAsTextAsANumberOrDecoded() {
        RecordFilter filter = new RecordFilter("42", "");

        assertThat(filter.matchesKey("42".getBytes(UTF_8), null)).isTrue();
        assertThat(filter.matchesKey(ByteBuffer.allocate(8).putLong(42).array(), null))
                .isTrue();
        assertThat(filter.matchesKey(ByteBuffer.allocate(4).putInt(42).array(), null))
                .isTrue();
        assertThat(filter.matchesKey(new byte[8], new Decoding(1, "Avro", "\"42\"", null)))
                .isTrue();
        assertThat(filter.matchesKey("420".getBytes(UTF_8), null)).isFalse();
        assertThat(filter.matchesKey(null, null)).isFalse();
    }

    @Test
    void textIsFoundInAnyCaseAcrossThePiecesOfALargeValue() {
        RecordFilter filter = new RecordFilter("", "köln");
        for (int before = RecordFilter.WINDOW_BYTES - 6; before <= RecordFilter.WINDOW_BYTES; before++) {
            byte[] value = ("x".repeat(before) + "KÖLN").getBytes(UTF_8);

            assertThat(filter.matchesText(record(value), null, null)).isTrue();
        }
    }

    @Test
    void textIsFoundBehindJsonEscapes() {
        assertThat(finds("köln", "{\"city\":\"K\\u00F6ln\"}")).isTrue();
        assertThat(finds("k\\u00f6ln", "{\"city\":\"K\\u00f6ln\"}")).isTrue();
        assertThat(finds("a/\"b\"", "\"a\\/\\\"b\\\"\"")).isTrue();
        assertThat(finds(Character.toString(0x1F600), "\\ud83d\\ude00")).isTrue();
        assertThat(finds("ö", "\\\\u00f6 \\u00fz \\u00f")).isFalse();
        assertThat(finds("ö", "\\")).isFalse();
        for (int before = RecordFilter.WINDOW_BYTES - 20; before <= RecordFilter.WINDOW_BYTES; before++) {
            assertThat(finds("äöü", "x".repeat(before) + "\\u00e4\\u00f6\\u00fc"))
                    .isTrue();
        }
    }

    @Test
    void whiteSpaceBetweenJsonTokensIsIgnoredButNotInStrings() {
        String compact = "{'customer':'alice','note':'a, \\'b\\': c','sizes':[1,2]}".replace('\'', '"');
        String spaced =
                "{\n  'customer' : 'alice',\n  'note': 'a, \\'b\\': c',\n  'sizes': [ 1, 2 ]\n}".replace('\'', '"');
        for (String value : List.of(compact, spaced, "x".repeat(RecordFilter.WINDOW_BYTES - 9) + spaced)) {
            for (String text : List.of(
                    "'customer': 'alice'",
                    "'customer':'ali",
                    "mer': 'alice',   'note",
                    " 'sizes': [ 1,2 ] }",
                    "'note':'a, \\'b\\': c'")) {
                assertThat(finds(text.replace('\'', '"'), value)).as(text).isTrue();
            }
            for (String text : List.of("'customer': 'bob'", "'note': 'a,\\'b", "'customer': ' alice'", "[12]")) {
                assertThat(finds(text.replace('\'', '"'), value)).as(text).isFalse();
            }
        }
        RecordFilter key = new RecordFilter("{ \"id\": 7 }", "");
        assertThat(key.matchesKey("{\"id\":7}".getBytes(UTF_8), null)).isTrue();
        assertThat(key.matchesKey(new byte[6], new Decoding(1, "Avro", "{\"id\":7}", null)))
                .isTrue();
        assertThat(key.matchesKey("{\"id\":71}".getBytes(UTF_8), null)).isFalse();
    }

    private static boolean finds(String text, String value) {
        return new RecordFilter("", text).matchesText(record(value.getBytes(UTF_8)), null, null);
    }

    @Test
    void textIsFoundInHeadersAndDecodedValues() {
        RecordFilter filter = new RecordFilter("", "paid");

        assertThat(filter.matchesText(record(new byte[1]), null, null)).isFalse();
        assertThat(filter.matchesText(record(new byte[1]), null, new Decoding(1, "Avro", "\"PAID\"", null)))
                .isTrue();
        assertThat(filter.matchesText(record(new byte[1], new Header("state", "Paid".getBytes(UTF_8))), null, null))
                .isTrue();
    }

    @Test
    void aKeyIsFoundAlsoIfItsJsonEscapesItOrItDecodesByChance() {
        assertThat(new RecordFilter("corp\\ann", "")
                        .matchesKey(new byte[6], new Decoding(1, "Avro", "\"corp\\\\ann\"", null)))
                .isTrue();
        // Its bytes are also schema id 1 and the Avro string "ab".
        long number = 0x1_04_61_62L;
        assertThat(new RecordFilter(String.valueOf(number), "")
                        .matchesKey(
                                ByteBuffer.allocate(8).putLong(number).array(),
                                new Decoding(1, "Avro", "\"ab\"", null)))
                .isTrue();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void lettersThatGrowInUpperCaseDoNotStallASearch() {
        Decoding value = new Decoding(1, "Avro", "ß".repeat(1_000_000) + "!", null);

        assertThat(new RecordFilter("", "ss!").matchesText(record(new byte[1]), null, value))
                .isTrue();
    }

    @Test
    void aLetterOfTwoCharsIsFoundAtAnyPosition() {
        for (int before = 0; before < 200; before++) {
            byte[] value = ("x".repeat(before) + Character.toString(0x10428)).getBytes(UTF_8);

            assertThat(new RecordFilter("", Character.toString(0x10400)).matchesText(record(value), null, null))
                    .isTrue();
        }
    }

    private static ConsumerRecord record(byte[] value, Header... headers) {
        return new ConsumerRecord("t", 0, 0, 0, null, value, List.of(headers));
    }
}
