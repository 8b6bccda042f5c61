// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.LogHarness;
import io.tidemark.engine.log.PartitionLogContract;
import io.tidemark.engine.log.Platform;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** The whole log contract without Linux facilities. */
@Tag("full")
class PortableLogTest extends PartitionLogContract {
    @BeforeAll
    static void forcePortableCode() {
        System.setProperty(Platform.PORTABLE_PROPERTY, "true");
    }

    @AfterAll
    static void restorePlatform() {
        System.clearProperty(Platform.PORTABLE_PROPERTY);
    }

    @Override
    protected LogHarness harness(Path dir) throws IOException {
        return new ChronicleHarness(dir);
    }
}
