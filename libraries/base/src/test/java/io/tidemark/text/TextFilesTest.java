// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void everyEncodingAndLineEndingGivesTheSameText(String charset, @TempDir Path directory) throws IOException {
        String text = "# node\nrack = Zürich \n";
        for (String bom : charset.equals("UTF-8") ? List.of("", "\uFEFF") : List.of("\uFEFF")) {
            for (String ending : List.of("\n", "\r\n", "\r")) {
                Path file = Files.writeString(
                        directory.resolve("f"), bom + text.replace("\n", ending), Charset.forName(charset));
                assertThat(TextFiles.read(file)).isEqualTo(text);
                assertThat(TextFiles.readProperties(file)).isEqualTo(Map.of("rack", "Zürich"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void anEncodingWithoutAByteOrderMarkIsNotGuessed(String charset, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "rack = Zürich\n", Charset.forName(charset));

        assertThatThrownBy(() -> TextFiles.read(file))
                .hasMessageContainingAll(file.toString(), "UTF-16 without a byte order mark", "save it as UTF-8");
    }

    @Test
    void unreadableFilesNameTheCause(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("f");
        assertThatThrownBy(() -> TextFiles.read(file)).hasMessageEndingWith("no such file");
        assertThatThrownBy(() -> TextFiles.read(directory)).hasMessageEndingWith("it is a directory");
        Files.writeString(file, "a\r\ncafé", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> TextFiles.read(file)).hasMessage(file + " is not UTF-8 (line 2); save it as UTF-8");
        Files.write(file, new byte[] {'P', 'K', 3, 4, 0});
        assertThatThrownBy(() -> TextFiles.read(file)).hasMessageContaining("not a text file");
        Files.write(file, new byte[TextFiles.MAX_BYTES + 1]);
        assertThatThrownBy(() -> TextFiles.read(file)).hasMessageContaining("16 MiB");
    }
}
