// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.aged;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.repository.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(300)
class GeneratedStoreTest {
    @Test
    void theBackupContinuesTheGeneratedHistoryWithoutAGapOrANewTimeline(@TempDir Path directory) throws IOException {
        Workload workload = new Workload(8, 10);
        try (GeneratedStore store = new GeneratedStore(directory, workload, Duration.ZERO)) {
            store.history.writeJournal(store);
            int timelines = Repository.open(store, null).state().timelines().size();

            WorkloadSource.backUp(workload, store);

            Repository repository = Repository.open(store, null);
            long endMs = Workload.readMs(store.history.lastTick() + History.REAL_TICKS);
            assertThat(repository.catalog().windows()).containsExactly(new Window(Workload.arrivalMs(0), endMs));
            assertThat(repository.state().timelines()).hasSize(timelines);
            assertThat(repository.findMissingObjects()).isEmpty();
            assertThat(store.meanIndexBytes(true) / store.meanIndexBytes(false)).isBetween(0.9, 1.1);
        }
    }
}
