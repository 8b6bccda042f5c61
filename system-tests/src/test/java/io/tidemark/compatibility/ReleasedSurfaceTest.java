// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.spi.ToolProvider;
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

    /** A public type is permanent, so each new one is a decision that the compatibility page records. */
    @Test
    void everyNewPublicTypeIsNamedInTheManual() throws Exception {
        Set<String> released = Release.LAST.surface("java-api").owners();
        String page = Files.readString(CHECKOUT.resolve("docs/reference/compatibility.md"));

        assertThat(JavaApi.of(CHECKOUT).owners())
                .filteredOn(type -> !released.contains(type))
                .filteredOn(type -> !page.contains("`" + type.replace('$', '.') + "`"))
                .as("new public types; make them package-private, or move them to a package named internal")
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

    @Test
    void aKeyThatWasNullMustStayAndHaveTheExpectedType() {
        Surface released = Surface.parse("A\n $.lag").withValue("A", "$.lag", "number");

        assertThat(released.breaksIn(Surface.parse("A\n $.lag number"))).isEmpty();
        assertThat(released.breaksIn(Surface.parse("A\n $.lag string"))).containsExactly("A lost $.lag number");
        assertThat(released.breaksIn(Surface.parse("A\n $.other"))).containsExactly("A lost $.lag number");
    }
}
