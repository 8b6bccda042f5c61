// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.tidemark.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Lent batches behave with TLS as they do without. */
@Tag("full")
class TlsLentReadsTest extends LentReadsTest {
    TlsLentReadsTest(@TempDir Path directory) throws IOException {
        super(directory);
    }

    @Override
    NodeTls loadTls(Path directory) throws IOException {
        // The client uses the same certificate, and fetches as broker 2.
        return TlsServerLimitsTest.nodeTls(directory, 2);
    }
}
