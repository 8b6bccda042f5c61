// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.KeyedRecord;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogStore.StoredLog;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StrayDirectoriesTest {
    private static final UUID TOPIC_ID = new UUID(1, 2);

    @Test
    void aPartitionCanBeQuarantinedTwice(@TempDir Path directory) throws IOException {
        try (ChronicleLogStore store = ChronicleLogStore.open(directory)) {
            for (int i = 0; i < 2; i++) {
                PartitionLog log = store.open("orders", TOPIC_ID, 0, new LogConfig(1, Long.MAX_VALUE, 1 << 20))
                        .log();
                log.append(KeyedRecord.batch(0, 0, Compression.NONE, "a=1"), 0);
                log.close();

                store.setAside(TOPIC_ID, 0);
            }

            assertThat(store.list()).isEmpty();
        }
        for (String suffix : new String[] {".stray", ".2.stray"}) {
            String name = "orders-0." + TOPIC_ID + suffix;
            assertThat(directory.resolve(name)).isNotEmptyDirectory();
            assertThat(LogDirectory.parseAlsoAside(name)).isEqualTo(new StoredLog("orders", TOPIC_ID, 0));
        }
    }
}
