// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;

/** No name that the last release's manual shows has disappeared. */
class ReleasedSurfaceTest {
    private static final Path CHECKOUT = Path.of("../..");

    @Test
    void javaSignaturesRemain() throws Exception {
        assertThat(Release.LAST.surface("java-api").breaksIn(JavaApi.promised()))
                .isEmpty();
    }

    /** No baseline has this module, because {@code build/install-release} does not build it. */
    @Test
    void theTestcontainersModuleKeepsItsSignatures() {
        StringWriter listing = new StringWriter();
        PrintWriter out = new PrintWriter(listing, true);
        Path type =
                CHECKOUT.resolve("testcontainers/target/classes/io/tidemark/testcontainers/TidemarkContainer.class");

        ToolProvider.findFirst("javap").orElseThrow().run(out, out, "-public", type.toString());

        assertThat(listing.toString().replaceAll("([a-z]+\\.)+", ""))
                .contains(
                        "public final class TidemarkContainer extends GenericContainer<TidemarkContainer>",
                        "public TidemarkContainer(String);",
                        "public TidemarkContainer(DockerImageName);",
                        "public TidemarkContainer withSetting(String, String);",
                        "public String getBootstrapServers();",
                        "public String getNetworkBootstrapServers();");
    }

    @Test
    void protoFieldsAndMethodsRemain() throws Exception {
        assertThat(Release.LAST.surface("proto").breaksIn(Declarations.proto(CHECKOUT)))
                .isEmpty();
    }

    @Test
    void commandsAndFlagsRemain() throws IOException {
        assertThat(Release.LAST.surface("commands").breaksIn(Declarations.commands()))
                .isEmpty();
    }

    @Test
    void settingsRemain() throws IOException {
        assertThat(Release.LAST.surface("settings").breaksIn(Declarations.settings()))
                .isEmpty();
    }

    /** Covers the keys that one healthy node does not print, such as those of the demo or of a lagging replica. */
    @Test
    void everyJsonKeyIsStillDeclared() throws Exception {
        assertThat(Release.LAST.surface("json-keys").breaksIn(JsonKeys.declared(CHECKOUT)))
                .isEmpty();
    }

    @Test
    void metricsRemain() throws IOException {
        assertThat(Release.LAST.surface("metrics").breaksIn(Declarations.metrics()))
                .isEmpty();
    }

    @Test
    void removalsAndNewRequirementsAreBreaksButAdditionsAreNot() {
        Surface released = Surface.parse("A\n kept\n removed\n requires old\nB");
        Surface current = Surface.parse("A\n kept\n added\n requires new\nC\n requires any");

        assertThat(released.breaksIn(current)).containsExactly("A lost removed", "A now requires new", "B is gone");
    }

    @Test
    void aKeyThatWasNullMayGetAValueButMayNotDisappear() {
        Surface released = new Surface();
        Outputs.addJson(released.of("A"), "{filled: null, removed: null, retyped: 1}");
        Surface current = new Surface();
        Outputs.addJson(current.of("A"), "{filled: 1, retyped: one}");

        assertThat(released.breaksIn(current)).containsExactly("A lost $.removed", "A lost $.retyped number");
    }
}
