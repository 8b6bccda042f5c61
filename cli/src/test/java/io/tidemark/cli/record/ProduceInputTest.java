// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.FakeCluster;
import io.tidemark.client.Header;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProduceInputTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Path file;

    ProduceInputTest(@TempDir Path directory) {
        file = directory.resolve("input");
        cluster.create("t", 1, 1);
    }

    private CommandRun produce(String text, String charset, String... options) throws IOException {
        Files.writeString(file, text, Charset.forName(charset));
        return CommandRun.of(
                cluster,
                Stream.concat(Stream.of("produce", "t", "-f", file.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private List<ConsumerRecord> stored() {
        return cluster.log(new TopicPartition("t", 0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"key":"k","payload":"a"}         | UTF-8      | "value" is missing
            {"value":"café"}                  | ISO-8859-1 | not UTF-8
            {"value":"a"}                     | UTF-16     | is UTF-16
            {"value":"a"}                     | UTF-16LE   | NUL bytes, as UTF-16 does
            {"value":{"a":1}}                 | UTF-8      | "value" must be a string or null
            {"value":["a"]}                   | UTF-8      | "value" must be a string or null
            {"value":"\\ud800"}               | UTF-8      | unpaired surrogate
            {"value":"v","headers":{"a":"b"}} | UTF-8      | "headers" must be an array
            {"valueBase64":"!"}               | UTF-8      | not valid Base64
            {"value":"a","timestampMs":1e30}  | UTF-8      | "timestampMs" must be
            {"value":"a"}{"value":"b"}        | UTF-8      | one complete object per line
            """)
    void invalidJsonLinesNameTheCause(String line, String charset, String cause) throws IOException {
        CommandRun run = produce(line, charset, "--input", "json");

        assertThat(run.err()).startsWith("error: line 1: ").contains(cause, "0 record(s) written");
        assertThat(run.exitCode()).isEqualTo(1);
        assertThat(stored()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "timestampMs":1767225600            | in seconds
            "timestampMs":1767225600.25         | in seconds
            "timestampMs":1767225600000000      | in microseconds or nanoseconds
            "timestampMs":1767225600000         |
            "timestampMs":1000                  |
            "timestampMs":1767225600,"offset":7 |
            """)
    void aTimestampInAnotherUnitIsReportedOnceUnlessItIsAStoredRecords(String fields, String unit) throws IOException {
        CommandRun run = produce(("{\"value\":\"a\"," + fields + "}\n").repeat(2), "UTF-8", "--input", "json");

        assertThat(run.exitCode()).isZero();
        assertThat(run.err().lines()).hasSize(unit == null ? 0 : 1).allMatch(line -> line.contains(unit));
        assertThat(stored()).hasSize(2);
    }

    @Test
    void jsonLinesMayHaveABomCrlfAndBlankLines() throws IOException {
        CommandRun run = produce("\uFEFF{\"value\":\"a\"}\r\n\r\n{\"value\":1.50}\r\n \n", "UTF-8", "--input", "json");

        assertThat(run.err()).isEmpty();
        assertThat(CommandRun.of(cluster, "consume", "t").out()).isEqualTo("a\n1.50\n");
    }

    @Test
    void rawLinesKeepTheirBytesAndWarnOnce() throws IOException {
        String text = "\uFEFFa:1\r\na:2\r\n";

        assertThat(produce(text, "UTF-8").errLines()).singleElement().asString().contains("BOM", "CRLF");
        assertThat(CommandRun.of(cluster, "consume", "t").out()).isEqualTo(text);
        assertThat(produce(text, "UTF-16LE").errLines())
                .singleElement()
                .asString()
                .contains("UTF-16");
    }

    @Test
    void repeatedHeadersAreKept() throws IOException {
        produce("v", "UTF-8", "--header", "a=1", "--header", "a=2=3");

        assertThat(stored().get(0).headers())
                .extracting(Header::value)
                .containsExactly(new byte[] {'1'}, new byte[] {'2', '=', '3'});
    }
}
