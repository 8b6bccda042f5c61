// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;

/** Nothing that a program written against a release can name has disappeared. */
class ReleasedSurfaceTest {
    private static final Path CHECKOUT = Path.of("..");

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
    void removalsAndNewRequirementsAreBreaksButAdditionsAreNot() {
        Surface released = Surface.parse("A\n kept\n removed\n requires old\nB");
        Surface current = Surface.parse("A\n kept\n added\n requires new\nC\n requires any");

        assertThat(released.breaksIn(current)).containsExactly("A lost removed", "A now requires new", "B is gone");
    }
}
