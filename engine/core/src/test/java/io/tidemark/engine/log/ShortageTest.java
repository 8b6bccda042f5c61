// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortageTest {
    @Test
    void translatedShortagesAreRecognizedAndATranslatedIoErrorIsNot() {
        Shortage.addMessages(List.of("Zu viele offene Dateien", ""), List.of("Kein Speicherplatz"));

        assertThat(Shortage.caused(new IOException("Zu viele offene Dateien"))).isTrue();
        assertThat(Shortage.caused(new FileSystemException("log", null, "Kein Speicherplatz")))
                .isTrue();
        assertThat(Shortage.caused(new FileSystemException("log", null, "Eingabe-/Ausgabefehler")))
                .isFalse();
        assertThat(Shortage.caused(new IOException("Kein Speicherplatz")))
                .as("a failed write or fsync")
                .isFalse();
    }
}
