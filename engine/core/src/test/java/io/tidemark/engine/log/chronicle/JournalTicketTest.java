// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.chronicle.files.SegmentHead;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log keeps its ticket only while it needs the journal. */
class JournalTicketTest {
    @TempDir
    Path directory = Path.of("");

    private JournaledStore store;

    @BeforeEach
    void open() throws IOException {
        store = new JournaledStore(directory, 4 << 20);
        store.enlist(0);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private void assertIntactAfterAPowerCut(boolean losesJournal) throws IOException {
        List<ByteBuffer> acknowledged = store.batches(0);
        // As the kernel does within a minute.
        store.state(0).forceMark();
        store.cutPower();
        if (losesJournal) {
            Files.deleteIfExists(store.journal());
        }
        store.start();
        assertThat(store.opened(0).detail()).isEmpty();
        assertThat(store.batches(0)).isEqualTo(acknowledged);
    }

    @Test
    void theEntriesOfAQuarantinedSegmentDoNotReachOneThatReusesItsNumber() throws IOException {
        store.append(0, 100, 1000);
        assertThat(store.commit(0)).isTrue();
        long endPosition = store.lastSegment(0).endPosition();
        store.lastSegment(0).file().write(ByteBuffer.allocate(32), SegmentHead.BYTES + 4);
        for (int i = 0; i < 2; i++) {
            store.discard(0);
            assertThat(store.opened(0).damaged()).isTrue();
        }
        do {
            store.append(0, 333, 2000);
        } while (store.lastSegment(0).endPosition() < endPosition);
        store.log(0).flush();

        assertThat(store.lastSegment(0).number()).isZero();
        assertIntactAfterAPowerCut(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogWithoutWritesSinceTheStartDoesNotMissTheJournal(boolean isLostBeforeTheStart) throws IOException {
        store.kill();
        if (isLostBeforeTheStart) {
            Files.delete(store.journal());
        }
        store.start();

        assertIntactAfterAPowerCut(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleLogNeedsTheJournalOnlyUntilItIsFsynced(boolean isFsynced) throws IOException {
        if (isFsynced) {
            store.log(0).flush();
        }
        store.log(0).restWhenIdle();
        store.skippedNanos.set(TimeUnit.HOURS.toNanos(1));
        store.log(0).restWhenIdle();

        assertIntactAfterAPowerCut(isFsynced);
    }
}
