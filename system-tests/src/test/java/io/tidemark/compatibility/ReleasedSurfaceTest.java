// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nothing that a program written against a release can name has disappeared. */
class ReleasedSurfaceTest {
    private static final Path CHECKOUT = Path.of("..");

    @ParameterizedTest
    @EnumSource
    void javaSignaturesRemain(Release release) throws Exception {
        assertThat(release.surface("java-api").breaksIn(JavaApi.of(CHECKOUT))).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void protoFieldsAndMethodsRemain(Release release) throws Exception {
        assertThat(release.surface("proto").breaksIn(Declarations.proto(CHECKOUT)))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void commandsAndFlagsRemain(Release release) throws IOException {
        assertThat(release.surface("commands").breaksIn(Declarations.commands()))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void settingsRemain(Release release) throws IOException {
        assertThat(release.surface("settings").breaksIn(Declarations.settings()))
                .isEmpty();
    }

    /** Covers the keys that one healthy node does not print, such as those of the demo or of a lagging replica. */
    @ParameterizedTest
    @EnumSource
    void everyJsonKeyIsStillDeclared(Release release) throws Exception {
        assertThat(release.surface("json-keys").breaksIn(JsonKeys.declared(CHECKOUT)))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "V0_1_0")
    void metricsRemain(Release release) throws IOException {
        assertThat(release.surface("metrics").breaksIn(Declarations.metrics())).isEmpty();
    }

    @Test
    void removalsAndNewRequirementsAreBreaksButAdditionsAreNot() {
        Surface released = Surface.parse("A\n kept\n removed\n requires old\nB");
        Surface current = Surface.parse("A\n kept\n added\n requires new\nC\n requires any");

        assertThat(released.breaksIn(current)).containsExactly("A lost removed", "A now requires new", "B is gone");
    }
}
