// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.client.Header;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.console.schema.RecordDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordWriterTest {
    private static final String HOSTILE = "é\u001b[2J\u009b1m\r" + (char) 0x202e;
    private static final String ESCAPED = "é\\u001b[2J\\u009b1m\\u000d\\u202e";

    private static byte[] print(byte[] bytes, boolean json, boolean terminal) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new RecordWriter(out, json, "=", terminal, new DecodedRecords(RecordDecoder.NONE, warning -> {}))
                .write(new ConsumerRecord("t", 0, 0, 0, bytes, bytes, List.of(new Header(HOSTILE, bytes))));
        return out.toByteArray();
    }

    @Test
    void aTerminalGetsNoControlCharacters() throws IOException {
        assertThat(print(HOSTILE.getBytes(UTF_8), false, true))
                .asString(UTF_8)
                .isEqualTo(ESCAPED + "=" + ESCAPED + "\n");
        assertThat(print(new byte[] {(byte) 0x9b}, false, true)).asString(UTF_8).isEqualTo("\ufffd=\ufffd\n");
    }

    @Test
    void jsonOnATerminalIsEscapedAndKeepsItsValues() throws IOException {
        String line = new String(print(HOSTILE.getBytes(UTF_8), true, true), UTF_8);

        assertThat(line).matches("[é\\p{Print}]*\n");
        assertThat(JsonParser.parseString(line).getAsJsonObject().get("value").getAsString())
                .isEqualTo(HOSTILE);
    }

    @Test
    void aPipeGetsTheExactBytes() throws IOException {
        assertThat(print(new byte[] {0x1b, (byte) 0x9b}, false, false))
                .containsExactly(0x1b, 0x9b, '=', 0x1b, 0x9b, '\n');
    }
}
