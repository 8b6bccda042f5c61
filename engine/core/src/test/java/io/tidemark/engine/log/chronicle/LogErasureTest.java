// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.engine.log.ErasableLog;
import io.tidemark.engine.log.ErasedKeys;
import io.tidemark.engine.log.Erasure;
import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.RetractedSpan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogErasureTest {
    private static final String SECRET = "card-4111";

    @TempDir
    Path directory = Path.of("");

    private JournaledStore store;

    @BeforeEach
    void open() throws IOException {
        store = new JournaledStore(directory, 4 << 20);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    /** Returns the offset of the first value. */
    private long append(String... values) throws IOException {
        long end = store.log(0).logEndOffset();
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        for (String value : values) {
            builder.append(0, null, value.getBytes(StandardCharsets.UTF_8), List.of());
        }
        store.log(0).append(builder.build(end, 0), end);
        store.commit(0);
        return end;
    }

    private ErasableLog erasable() throws IOException {
        return ((ErasableLog.Owner) store.log(0)).erasable();
    }

    private static HiddenRecords recordAt(long offset) {
        return new HiddenRecords(List.of(RetractedSpan.newBuilder()
                .setStartOffset(offset)
                .setEndOffset(offset + 1)
                .setArrivedUntilMs(Long.MAX_VALUE)
                .build()));
    }

    private void erase(long offset) throws IOException {
        Erasure erasure = new Erasure(recordAt(offset), store.log(0).logStartOffset(), 0, 0, batch -> false);
        if (erasable().erase(erasure, Long.MAX_VALUE, () -> false) == ErasableLog.Outcome.NEEDS_ROLL) {
            erasable().roll();
        }
        await().pollInSameThread()
                .until(() -> erasable().erase(erasure, Long.MAX_VALUE, () -> false) == ErasableLog.Outcome.CLEAN);
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString())
                    .toList();
        }
    }

    private List<String> filesWithTheSecret() throws IOException {
        List<String> found = new ArrayList<>();
        for (String file : files()) {
            if (Files.readString(directory.resolve(file), StandardCharsets.ISO_8859_1)
                    .contains(SECRET)) {
                found.add(file);
            }
        }
        return found;
    }

    @Test
    void theJournalKeepsNoCopyAndAPowerCutBringsNothingBack() throws IOException {
        store.enlist(0);
        long offset = append("x".repeat(1_000), SECRET, "after");
        erase(offset + 1);
        assertThat(filesWithTheSecret()).containsExactly("journal");
        store.enlist(0);
        BooleanSupplier isWiped = store.wipeJournal();
        append("during");
        await().until(isWiped::getAsBoolean);
        append("later");
        List<ByteBuffer> acknowledged = store.batches(0);

        store.cutPower();
        assertThat(filesWithTheSecret()).isEmpty();
        store.start();
        assertThat(store.opened(0).damaged()).isFalse();
        assertThat(store.batches(0)).isEqualTo(acknowledged);
        assertThat(acknowledged)
                .filteredOn(batch -> RecordBatch.baseOffset(batch) == offset)
                .extracting(RecordBatch::count)
                .containsExactly(2);
    }

    @Test
    void oneRecordCostsTheRewriteOfItsSegmentAlone() throws IOException {
        for (int segment = 0; segment < 5; segment++) {
            append("first", segment == 2 ? SECRET : "second");
            erasable().roll();
        }
        erase(5);
        assertThat(files()).filteredOn(name -> name.endsWith(".cleaned")).hasSize(1);
        assertThat(files()).filteredOn(name -> name.endsWith(".cq4")).hasSize(5);
        assertThat(filesWithTheSecret()).isSubsetOf("journal");
    }

    @Test
    void trimmedAndTruncatedRecordsGoTooBecauseNoSearchFindsThem() throws IOException {
        append(SECRET, "kept");
        long wanted = append(SECRET);
        store.log(0).trimTo(1);
        store.log(0).truncateTo(append(SECRET), 0);
        erase(wanted);
        assertThat(filesWithTheSecret()).isSubsetOf("journal");
        assertThat(store.log(0).logEndOffset()).isEqualTo(3);
    }

    /** Kills the process during an append, and restarts it. */
    private void tearAnAppend() throws IOException {
        Segment last = store.lastSegment(0);
        store.kill();
        overwrite(last, last.endPosition() + 100, SECRET);
        overwrite(last, last.endPosition() + 100_000, SECRET);
        store.start();
    }

    private static void overwrite(Segment segment, long position, String text) throws IOException {
        try (FileChannel file = FileChannel.open(Path.of(segment.file().path().toString()), StandardOpenOption.WRITE)) {
            file.write(StandardCharsets.UTF_8.encode(text), position);
        }
    }

    @Test
    void aTornCopyGoesWithTheRecordThatWasFetchedAgain() throws IOException {
        append("kept");
        tearAnAppend();
        erase(append(SECRET));
        assertThat(filesWithTheSecret()).isSubsetOf("journal");
        store.close();
        store.start();
        assertThat(store.opened(0).damaged()).isFalse();
        assertThat(store.batches(0)).extracting(RecordBatch::count).containsExactly(1, 0);
    }

    @Test
    void aTornTailGoesAlsoFromTheLastSegmentAndAfterACleanRestart() throws IOException {
        append("erased");
        erasable().roll();
        append("kept");
        tearAnAppend();
        assertThat(store.log(0).logEndOffset()).isEqualTo(2);
        store.close();
        store.start();
        erase(0);
        assertThat(filesWithTheSecret()).isSubsetOf("journal");
        assertThat(store.batches(0)).extracting(RecordBatch::count).containsExactly(0, 1);
    }

    @Test
    void theRecordsBehindCorruptionGoFromTheSegmentAndItsQuarantinedName() throws IOException {
        append("kept");
        Segment first = store.lastSegment(0);
        long corruptPosition = first.endPosition() + 500;
        append("x".repeat(1_000));
        append(SECRET);
        store.kill();
        overwrite(first, corruptPosition, "corrupt");
        store.start();
        assertThat(store.opened(0).damaged()).isTrue();
        append("x".repeat(1_000));
        long offset = append(SECRET);
        long erasedMs = System.currentTimeMillis();
        // File times lag the clock.
        await().until(() -> System.currentTimeMillis() > erasedMs + 50);

        erase(offset);

        assertThat(store.deleteRemnants(erasedMs)).isEmpty();
        assertThat(filesWithTheSecret()).isSubsetOf("journal");
        assertThat(store.batches(0)).extracting(RecordBatch::count).containsExactly(1, 1, 0);
    }

    @Test
    void aTruncatedCopyGoesWithTheRecordThatWasFetchedAgain() throws IOException {
        append("kept");
        store.log(0).truncateTo(append(SECRET), 0);
        store.kill();
        store.start();
        erase(append(SECRET));
        assertThat(filesWithTheSecret()).isSubsetOf("journal");
    }

    @Test
    void whatTheQueueAndARestartLeaveInASegmentCostsNoRewrite() throws IOException {
        append(SECRET);
        for (int segment = 0; segment < 6; segment++) {
            if (segment % 2 == 1) {
                LogFiles.openQueue(store.log(0));
            }
            erasable().roll();
            append("x".repeat(1 + segment * 5_001));
            if (segment == 3) {
                store.kill();
                store.start();
            }
        }
        erase(0);
        assertThat(files()).filteredOn(name -> name.endsWith(".cleaned")).hasSize(1);
    }

    @Test
    void reservedBlocksAndMappedAppendsCostNoRewrite(@TempDir Path other) throws IOException {
        LogFiles busy = new LogFiles(other, new LogConfig(1_200_000, Long.MAX_VALUE, 1 << 20));
        try {
            busy.fill(4_000);
            ErasableLog log = ((ErasableLog.Owner) busy.log()).erasable();
            await().pollInSameThread()
                    .until(() -> log.erase(Erasure.of(recordAt(0)), Long.MAX_VALUE, () -> false)
                            == ErasableLog.Outcome.CLEAN);
            try (Stream<Path> all = Files.list(busy.files().directory())) {
                assertThat(all.filter(file -> file.toString().endsWith(".cleaned")))
                        .hasSize(1);
            }
        } finally {
            busy.close();
        }
    }

    @Test
    void anOldFileThatIsQuarantinedAfterTheErasureStays() throws IOException {
        append("kept");
        Path old = Files.writeString(store.directoryOf(0).resolve("19700101-000009P.cq4"), "the only copy");
        Files.setLastModifiedTime(old, FileTime.fromMillis(0));
        Path damaged = SegmentFiles.setAside(old, "damaged");
        assertThat(store.deleteRemnants(1_000)).endsWith(".damaged");
        assertThat(damaged).exists();
    }

    @Test
    void onlyFilesThatWereQuarantinedBeforeTheErasureAreDeleted() throws IOException {
        append("kept");
        Path damaged = Files.writeString(store.directoryOf(0).resolve("19700101-000009P.cq4.damaged"), SECRET);
        assertThat(store.deleteRemnants(0)).endsWith(".damaged");
        assertThat(damaged).exists();
        assertThat(store.deleteRemnants(Long.MAX_VALUE)).isEmpty();
        assertThat(damaged).doesNotExist();
    }

    @Test
    void aWholeKeyTakesItsOlderValuesFromEverySegmentButNoLaterOne() throws IOException {
        for (String entry : List.of("ann=" + SECRET, "bob=old", "bob=new", "ann=" + SECRET, "ann=later")) {
            String[] parts = entry.split("=", 2);
            long end = store.log(0).logEndOffset();
            BatchBuilder builder = new BatchBuilder(Compression.NONE);
            builder.append(
                    0, parts[0].getBytes(StandardCharsets.UTF_8), parts[1].getBytes(StandardCharsets.UTF_8), List.of());
            store.log(0).append(builder.build(end, 0), end);
            store.commit(0);
            erasable().roll();
        }
        HiddenRecords latest = recordAt(3);
        await().pollInSameThread()
                .until(() -> erasable()
                                .erase(
                                        new Erasure(latest, 0, 0, 0, batch -> false, new ErasedKeys(latest)),
                                        Long.MAX_VALUE,
                                        () -> false)
                        == ErasableLog.Outcome.CLEAN);

        assertThat(filesWithTheSecret()).isSubsetOf("journal");
        assertThat(store.batches(0)).extracting(RecordBatch::count).containsExactly(0, 1, 1, 0, 1);
    }

    @Test
    void aHurriedPassIgnoresItsRateLimit() throws IOException {
        append(SECRET.repeat(100));
        erasable().roll();
        await().until(() -> erasable().erase(Erasure.of(recordAt(0)), 1, () -> true) == ErasableLog.Outcome.CLEAN);
        assertThat(filesWithTheSecret()).isSubsetOf("journal");
    }
}
