// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.files.LogMark;
import io.tidemark.engine.log.chronicle.files.MarkFile;
import io.tidemark.engine.log.chronicle.journal.Journal;
import io.tidemark.engine.log.chronicle.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JournalTest {
    @TempDir
    Path directory = Path.of("");

    private JournaledStore store;

    @BeforeEach
    void open() throws IOException {
        store = new JournaledStore(directory, 4 << 20);
    }

    @AfterEach
    void close() throws IOException {
        store.faults = (operation, file) -> {};
        store.close();
    }

    private void commitThroughJournal(int partition, int records) throws IOException {
        for (int i = 0; i < records; i++) {
            store.append(partition, 100, 1000);
            assertThat(store.commit(partition)).isTrue();
        }
    }

    private void assertSurvivesAPowerCut(int partition) throws IOException {
        List<ByteBuffer> acknowledged = store.batches(partition);
        store.cutPower();
        store.start();
        assertThat(store.opened(partition).damaged())
                .as(store.opened(partition).detail())
                .isFalse();
        assertThat(store.batches(partition)).isEqualTo(acknowledged);
    }

    private static boolean isSegment(Path file) {
        return file.toString().endsWith(".cq4");
    }

    @Test
    void oneFsyncCommitsTheWritesOfManyLogs() throws IOException {
        for (int partition = 0; partition < 5; partition++) {
            store.enlist(partition);
        }
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        store.faults = (operation, file) -> {
            if (operation == Operation.FORCE && file.equals(store.journal())) {
                busy.complete(true);
                released.join();
            }
        };
        store.fsyncs.clear();
        List<CompletableFuture<Long>> results = new ArrayList<>();
        for (int partition = 0; partition < 5; partition++) {
            store.append(partition, 100, 1000);
            results.add(new CompletableFuture<>());
            Objects.requireNonNull(store.log(partition).commit(JournaledStore.into(results.get(partition))))
                    .run();
            busy.join();
        }
        assertThat(results).noneMatch(CompletableFuture::isDone);
        released.complete(true);

        for (int partition = 0; partition < 5; partition++) {
            assertThat(results.get(partition).join())
                    .isEqualTo(store.log(partition).logEndOffset());
        }
        assertThat(store.fsyncsOf(Journal.FILE)).isEqualTo(2);
        assertThat(store.fsyncsOf("segment")).isZero();
        assertSurvivesAPowerCut(4);
    }

    @Test
    void aFileSystemWithoutDirectIoHasAJournalToo() throws IOException {
        store.allowsDirectIo = false;
        store.enlist(0);
        commitThroughJournal(0, 3);
        assertSurvivesAPowerCut(0);
    }

    @Test
    void aLongTailIsFsyncedInItsSegment() throws IOException {
        store.enlist(0);
        store.append(0, Journal.TAIL_MAX_BYTES, 1000);

        assertThat(store.commit(0)).isFalse();
        commitThroughJournal(0, 1);
        assertSurvivesAPowerCut(0);
    }

    @Test
    void aTornLastFrameIsIgnored() throws IOException {
        store.enlist(0);
        commitThroughJournal(0, 3);
        long endOffset = store.log(0).logEndOffset();
        store.cutPower();
        store.corruptFrame(0);
        store.start();

        assertThat(store.opened(0).damaged()).isFalse();
        assertThat(store.log(0).logEndOffset()).isEqualTo(endOffset - 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"frame", "file", "headers", "end", "ring"})
    void aLogWhoseEntriesAreLostSaysSoAlsoAfterAnotherStart(String lost) throws IOException {
        store.enlist(0);
        store.enlist(1);
        store.log(1).close();
        commitThroughJournal(0, 3);
        store.cutPower();
        switch (lost) {
            case "frame" -> store.corruptFrame(1);
            case "file" -> Files.delete(store.journal());
            case "end" -> shorten(JournaledStore.RING_START + JournaledStore.BLOCK);
            case "ring" -> shorten(JournaledStore.RING_START);
            default -> zeroHeaders(2);
        }
        store.start();
        store.enlist(2);
        store.close();
        store.start();

        assertThat(store.opened(0).damaged()).isTrue();
        assertThat(store.opened(0).detail()).contains("journal");
        assertThat(store.opened(1).damaged()).isFalse();
        store.enlist(0);
        assertSurvivesAPowerCut(0);
    }

    private void shorten(int bytes) throws IOException {
        Files.write(store.journal(), Arrays.copyOf(Files.readAllBytes(store.journal()), bytes));
    }

    private void zeroHeaders(int copies) throws IOException {
        try (FileChannel file = FileChannel.open(store.journal(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(copies * JournaledStore.BLOCK), 0);
        }
    }

    @Test
    void oneCopyOfTheHeaderIsEnough() throws IOException {
        store.enlist(0);
        zeroHeaders(1);
        assertSurvivesAPowerCut(0);
    }

    @Test
    void withoutAPowerFailureNoLogMissesTheJournal() throws IOException {
        store.enlist(0);
        List<ByteBuffer> acknowledged = store.batches(0);
        store.kill();
        Files.delete(store.journal());
        store.start();

        assertThat(store.opened(0).damaged()).isFalse();
        assertThat(store.batches(0)).isEqualTo(acknowledged);
    }

    @Test
    void theEntriesOfADeletedReplicaDoNotReachItsSuccessor() throws IOException {
        store.enlist(0);
        commitThroughJournal(0, 5);
        store.delete(0);
        for (int i = 0; i < 30; i++) {
            store.append(0, 333, 2000);
        }
        store.log(0).flush();
        store.enlist(0);

        assertSurvivesAPowerCut(0);
    }

    @Test
    void truncatedRecordsDoNotReturn() throws IOException {
        store.enlist(0);
        commitThroughJournal(0, 5);
        store.log(0).truncateTo(store.log(0).logEndOffset() - 3, 1);
        assertThat(store.log(0).flushedEndOffset()).isEqualTo(store.log(0).logEndOffset());
        store.append(0, 7, 2000);

        assertThat(store.commit(0)).isFalse();
        assertSurvivesAPowerCut(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"WRITE", "FORCE"})
    void aReplayThatIsCutShortIsRepeated(Operation failing) throws IOException {
        store.enlist(0);
        commitThroughJournal(0, 3);
        List<ByteBuffer> acknowledged = store.batches(0);
        store.cutPower();
        store.faults = (operation, file) -> {
            if (operation == failing && isSegment(file)) {
                throw new IOException("Input/output error");
            }
        };
        assertThatThrownBy(store::start).hasMessageContaining("cannot replay the journal");
        assertThat(MarkFile.read(store.directoryOf(0).resolve("mark")))
                .as("whether the next recovery writes the pages of a failed fsync again")
                .returns(failing == Operation.FORCE, LogMark::failed);
        store.faults = (operation, file) -> {};
        store.loseUnflushed();
        store.start();
        store.cutPower();
        store.start();

        assertThat(store.batches(0)).isEqualTo(acknowledged);
    }

    @ParameterizedTest
    @ValueSource(strings = {"WRITE", "FORCE"})
    void afterAFailedWriteEveryLogFsyncsItsOwnSegment(Operation failing) throws IOException {
        store.enlist(0);
        store.enlist(1);
        AtomicInteger attempts = new AtomicInteger();
        store.faults = (operation, file) -> {
            if (operation == failing && file.equals(store.journal()) && attempts.incrementAndGet() == 1) {
                throw new IOException("Input/output error");
            }
        };
        for (int i = 0; i < 3; i++) {
            store.append(0, 100, 1000);
            assertThat(store.commit(0)).isFalse();
        }

        assertThat(attempts).hasValue(1);
        assertSurvivesAPowerCut(1);
    }

    @Test
    void aNearlyFullDiskStopsTheRingFromGrowing() throws IOException {
        store.enlist(0);
        long sizeBytes = Files.size(store.journal());
        store.freeBytes.set(50 << 20);

        await().pollInSameThread().pollInterval(1, TimeUnit.MILLISECONDS).until(() -> {
            store.append(0, 60_000, 1000);
            return !store.commit(0);
        });

        assertThat(Files.size(store.journal())).isEqualTo(sizeBytes);
        assertSurvivesAPowerCut(0);
    }

    /** Writes about this many MiB in large frames, and returns how many of its commits the journal has declined. */
    private int writeLaps(int partition, int mebibytes) throws IOException {
        int declined = 0;
        for (int i = 0; i < mebibytes * 18; i++) {
            store.append(partition, 59_000, 1000);
            declined += store.commit(partition) ? 0 : 1;
        }
        return declined;
    }

    @Test
    void theRingIsReusedOnlyAfterItsLogsAreFsynced() throws IOException {
        store.enlist(0);
        store.enlist(1);

        writeLaps(1, 10);

        store.enlist(1);
        assertThat(Files.size(store.journal())).isEqualTo(JournaledStore.RING_START + (4 << 20));
        List<ByteBuffer> busy = store.batches(1);
        assertSurvivesAPowerCut(0);
        assertThat(store.batches(1)).isEqualTo(busy);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogThatCannotBeFsyncedKeepsItsEntries(boolean isDiscarded) throws IOException {
        store.enlist(0);
        store.enlist(1);
        List<ByteBuffer> acknowledged = store.batches(0);
        if (isDiscarded) {
            store.discard(0);
        }
        store.faults = (operation, file) -> {
            if (operation == Operation.FORCE && file.startsWith(store.directoryOf(0)) && isSegment(file)) {
                throw new IOException("Input/output error");
            }
        };

        assertThat(writeLaps(1, 6)).isGreaterThan(2 * 18);

        store.cutPower();
        store.faults = (operation, file) -> {};
        store.start();
        assertThat(store.batches(0)).isEqualTo(acknowledged);
    }

    @Test
    void deletingSuchALogFreesTheRing() throws IOException {
        store.enlist(0);
        store.enlist(1);
        store.discard(0);
        writeLaps(1, 5);

        store.delete(0);

        store.enlist(1);
        assertSurvivesAPowerCut(1);
    }

    @Test
    void aLogThatWasAbsentDuringTheReplaySaysSoWhenItReturns() throws IOException {
        store.enlist(0);
        store.enlist(1);
        store.cutPower();
        Path away = Files.move(store.directoryOf(0), directory.resolve("away"));
        store.start();
        store.enlist(1);
        store.close();
        Files.move(away, store.directoryOf(0));
        store.start();

        assertThat(store.opened(0).damaged()).isTrue();
        assertThat(store.opened(1).damaged()).isFalse();
    }

    @Test
    void aJournalThatIsDeletedWhileItIsInUseTakesNoMoreWrites() throws IOException {
        store.enlist(0);
        store.enlist(1);
        List<ByteBuffer> acknowledged = store.batches(1);
        Files.delete(store.journal());

        await().pollInSameThread().until(() -> {
            store.append(0, 10, 1000);
            return !store.commit(0);
        });
        await().until(store.lastSegment(1)::isForced);
        store.append(0, 10, 1000);
        assertThat(store.commit(0)).isFalse();
        store.cutPower();
        store.start();

        assertThat(store.batches(1)).isEqualTo(acknowledged);
        assertThat(store.opened(0).damaged()).as(store.opened(0).detail()).isFalse();
    }

    @Test
    void aSegmentThatRetentionDropsIsFsyncedWhileTheManifestStillListsIt() throws IOException {
        store.enlist(0);
        store.enlist(1);
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Segment first = store.lastSegment(0);
        store.faults = (operation, file) -> {
            if (Thread.currentThread().getName().equals("log-housekeeping") && operation == Operation.FORCE) {
                busy.complete(true);
                released.join();
            }
        };
        try {
            store.log(1).trimTo(store.log(1).logEndOffset());
            store.log(1).rollIfDue();
            busy.orTimeout(10, TimeUnit.SECONDS).join();
            store.log(0).trimTo(store.log(0).logEndOffset());
            store.log(0).rollIfDue();
            // As retention on a full disk and compaction do, before the segment's seal has fsynced it.
            store.state(0).append(store.state(0).view().withoutFirst(1));

            store.log(0).flush();

            assertThat(first.isForced()).isTrue();
        } finally {
            released.complete(true);
        }
    }

    @Test
    void anOfflineCheckAfterAPowerCutDoesNotCallALogWithEntriesSound() throws IOException {
        store.enlist(0);
        store.cutPower();

        try (LogInspector inspector = LogInspector.open(directory)) {
            assertThat(inspector
                            .verify(String.valueOf(store.directoryOf(0).getFileName()))
                            .faults())
                    .singleElement()
                    .asString()
                    .contains("journal");
        }
        store.start();
    }

    @Test
    void aCleanStopLeavesNothingInTheJournal() throws IOException {
        store.enlist(0);
        List<ByteBuffer> acknowledged = store.batches(0);
        store.close();

        assertThat(Files.size(store.journal())).isEqualTo(JournaledStore.RING_START);
        Files.delete(store.journal());
        store.loseUnflushed();
        store.start();
        assertThat(store.opened(0).clean()).isTrue();
        assertThat(store.batches(0)).isEqualTo(acknowledged);
    }

    @Test
    void randomWorkLosesNoAcknowledgedRecord() throws IOException {
        long seed = Long.getLong("test.seed", 1);
        Random random = new Random(seed);
        store.close();
        store = new JournaledStore(directory, 40_000);
        List<List<ByteBuffer>> written = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        int[] acknowledged = new int[written.size()];
        int journaled = 0;
        for (int step = 0; step < Integer.getInteger("journal.steps", 1500); step++) {
            int partition = random.nextInt(written.size());
            List<ByteBuffer> batches = written.get(partition);
            int choice = random.nextInt(100);
            if (choice < 90) {
                batches.add(store.append(partition, 1 + random.nextInt(choice < 5 ? 12_000 : 900), step));
                if (choice % 3 > 0) {
                    journaled += store.commit(partition) ? 1 : 0;
                    acknowledged[partition] = batches.size();
                }
            } else if (choice < 93) {
                batches.subList(Math.max(0, batches.size() - 1 - random.nextInt(4)), batches.size())
                        .clear();
                store.log(partition).truncateTo(batches.size(), 0);
                acknowledged[partition] = Math.min(acknowledged[partition], batches.size());
            } else if (choice < 94) {
                store.delete(partition);
                batches.clear();
                acknowledged[partition] = 0;
            } else if (choice < 96) {
                store.discard(partition);
            } else if (choice < 98) {
                store.log(partition).rest();
            } else {
                restart(random.nextBoolean(), written, acknowledged, "seed " + seed + ", step " + step);
            }
        }
        restart(true, written, acknowledged, "seed " + seed);
        assertThat(journaled).isGreaterThan(100);
    }

    private void restart(boolean cutsPower, List<List<ByteBuffer>> written, int[] acknowledged, String which)
            throws IOException {
        store.kill();
        if (cutsPower) {
            store.loseUnflushed();
        }
        store.start();
        for (int partition = 0; partition < written.size(); partition++) {
            List<ByteBuffer> batches = written.get(partition);
            List<ByteBuffer> found = store.batches(partition);
            int kept = cutsPower ? acknowledged[partition] : batches.size();
            assertThat(store.opened(partition).damaged())
                    .as(which + ": " + store.opened(partition).detail())
                    .isFalse();
            assertThat(found.size()).as(which).isGreaterThanOrEqualTo(kept);
            assertThat(found.subList(0, kept)).as(which).isEqualTo(batches.subList(0, kept));
            batches.clear();
            batches.addAll(found);
        }
    }
}
