// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new manifest can commit part of a compaction pass, while the records that replace its keys are in any later segment. */
class ManifestOrderTest {
    private final List<String> fsynced = new ArrayList<>();

    @Test
    void segmentsThatAKilledProcessHasSealedAreFsyncedBeforeTheNextManifest(@TempDir Path directory)
            throws IOException {
        Path root = new FaultyFiles((operation, file) -> {
                    if (operation == Operation.FORCE) {
                        fsynced.add(String.valueOf(file.getFileName()));
                    }
                })
                .of(directory);
        SteppedLog killed = new SteppedLog(root);
        append(killed, 1);
        killed.log.flush();
        append(killed, 5);
        killed.log.release();
        SteppedLog restarted = new SteppedLog(root);
        fsynced.clear();

        append(restarted, 2);
        restarted.keepHouse();
        restarted.log.release();

        List<String> segments = LogFiles.notOpened(directory).files().segments().values().stream()
                .skip(1)
                .map(path -> String.valueOf(path.getFileName()))
                .toList();
        assertThat(segments).hasSizeGreaterThan(3);
        assertThat(fsynced).anyMatch(name -> name.startsWith("manifest"));
        assertThat(fsynced.stream().takeWhile(name -> !name.startsWith("manifest")))
                .containsAll(segments);
    }

    private static void append(SteppedLog stepped, int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            long end = stepped.log.logEndOffset();
            stepped.log.append(TestBatches.batch(end, 1, 0, 1000, 7_000), end);
        }
    }
}
