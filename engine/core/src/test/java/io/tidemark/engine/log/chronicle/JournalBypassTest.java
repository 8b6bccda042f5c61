// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalBypassTest {
    private final JournaledStore store;

    JournalBypassTest(@TempDir Path directory) throws IOException {
        store = new JournaledStore(directory, 4 << 20);
    }

    @AfterEach
    void close() throws IOException {
        store.faults = (operation, file) -> {};
        store.close();
    }

    @Test
    void aJournalThatCannotBeCreatedIsReported() throws IOException {
        assertThat(store.isJournalBypassed()).isFalse();
        store.faults = (operation, file) -> {
            if (file.equals(store.journal())) {
                throw new IOException("Input/output error");
            }
        };

        writeUntilBypassed(100);
    }

    @Test
    void aRingThatAnOfflineLogHoldsIsReportedUntilThatLogIsDeleted() throws IOException {
        store.enlist(0);
        store.enlist(1);
        store.discard(0);
        assertThat(store.isJournalBypassed()).isFalse();

        writeUntilBypassed(59_000);
        store.delete(0);

        await().until(() -> !store.isJournalBypassed());
    }

    private void writeUntilBypassed(int valueBytes) {
        await().pollInSameThread().pollInterval(Duration.ofMillis(5)).until(() -> {
            store.append(1, valueBytes, 1000);
            return !store.commit(1) && store.isJournalBypassed();
        });
    }
}
