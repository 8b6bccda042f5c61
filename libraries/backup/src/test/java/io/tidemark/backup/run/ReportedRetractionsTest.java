// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReportedRetractionsTest {
    private static final int STEPS = 30;

    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final List<Long> reportedMs = new ArrayList<>();
    private long retractedMs;

    @Test
    void aContinuousBackupReportsOnceThatItHasARetraction() {
        source.define("orders", 1, Map.of()).fill(1);
        AtomicReference<Backup> running = new AtomicReference<>();
        BackupListener listener = new BackupListener() {
            @Override
            public void onProgress(BackupProgress progress) {
                if (reportedMs.size() == STEPS) {
                    Objects.requireNonNull(running.get()).stop();
                } else if (progress.lastRestorableMs() == source.nowMs()) {
                    step();
                }
            }
        };
        BackupOptions options = ModelSource.QUICK.withInterval(Duration.ofMillis(1));
        try (Backup backup = Backup.create(source, store, options.withListener(listener))) {
            running.set(backup);
            backup.follow();
        }

        assertThat(reportedMs.stream().distinct()).hasSize(2).last().matches(timeMs -> timeMs >= retractedMs);
    }

    private void step() {
        reportedMs.addAll(source.reported(store.location()).values());
        source.advance(10);
        if (reportedMs.size() == STEPS / 2) {
            retractedMs = source.nowMs();
            source.retract();
        }
    }
}
