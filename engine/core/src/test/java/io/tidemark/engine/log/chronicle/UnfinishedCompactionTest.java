// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.AbortedBatches;
import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.Policies;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pass has removed the record at offset 0 for the one at offset 100, and has then failed. */
class UnfinishedCompactionTest {
    private static final CompactionPolicy POLICY = Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE);

    private final LogFiles files;

    UnfinishedCompactionTest(@TempDir Path directory) throws IOException {
        files = new LogFiles(directory);
        write(200);
        AbortedBatches failing = new AbortedBatches() {
            @Override
            public boolean contains(ByteBuffer batch) {
                return false;
            }

            @Override
            public boolean isVoid(ByteBuffer batch) {
                if (!hasFirstRecord()) {
                    throw new IllegalStateException("the pass ends here");
                }
                return false;
            }
        };
        assertThatThrownBy(() -> files.log().compact(POLICY.dropping(failing), 5000, 200))
                .hasMessage("the pass ends here");
    }

    @AfterEach
    void close() throws IOException {
        files.close();
    }

    @Test
    void theLogRemembersHowFarThePassHadRead() throws IOException {
        long readEndOffset = files.log().compactingEndOffset();
        assertThat(readEndOffset).isGreaterThan(100);

        files.reopenClean();

        assertThat(hasFirstRecord()).isFalse();
        assertThat(files.log().compactedEndOffset()).isZero();
        assertThat(files.log().compactingEndOffset()).isEqualTo(readEndOffset);
    }

    @Test
    void recordsThatFollowATruncationWereNotRead() throws IOException {
        files.reopenClean();
        files.log().truncateTo(50, 0);
        write(10);
        assertThat(files.log().compactingEndOffset()).isEqualTo(50);

        files.reopenAfterCrash();

        assertThat(files.log().logEndOffset()).isEqualTo(60);
        assertThat(files.log().compactingEndOffset()).isEqualTo(50);
    }

    @Test
    void aTruncationCountsBeforeTheManifestRecordsIt() throws IOException {
        files.reopenClean();
        Map<Path, byte[]> before = new HashMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(files.files().directory())) {
            for (Path file : all) {
                before.put(file, Files.readAllBytes(file));
            }
        }
        files.log().truncateTo(50, 0);
        write(10);
        files.crash();
        // Undo the housekeeping, which saves the manifest and then deletes the truncated segments.
        Files.delete(files.files().manifest());
        for (Map.Entry<Path, byte[]> file : before.entrySet()) {
            if (Files.notExists(file.getKey())) {
                Files.write(file.getKey(), file.getValue());
            }
        }

        files.recover();

        assertThat(files.log().logEndOffset()).isEqualTo(60);
        assertThat(files.log().compactingEndOffset()).isEqualTo(50);
    }

    @Test
    void theNextPassCatchesUp() throws IOException {
        files.log().compact(POLICY, 5000, 200);
        files.reopenClean();

        assertThat(files.log().compactedEndOffset())
                .isGreaterThan(100)
                .isEqualTo(files.log().compactingEndOffset());
    }

    @Test
    void aTruncationBeforeAPassDoesNotLowerItsEndAtTheNextStart() throws IOException {
        files.log().truncateTo(120, 0);
        write(130);
        files.log().compact(POLICY, 5000, 250);
        long readEndOffset = files.log().compactingEndOffset();
        assertThat(readEndOffset).isGreaterThan(200);

        files.reopenClean();

        assertThat(files.log().compactingEndOffset()).isEqualTo(readEndOffset);
    }

    private void write(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            long offset = files.log().logEndOffset();
            BatchBuilder builder = new BatchBuilder(Compression.NONE);
            builder.append(1, new byte[] {(byte) (offset == 100 ? 0 : offset)}, new byte[1000], List.of());
            files.log().append(builder.build(offset, 0), offset);
        }
    }

    private boolean hasFirstRecord() {
        try (LogSlice first = files.log().read(0, 1, Long.MAX_VALUE)) {
            return first.buffers().stream().anyMatch(batch -> RecordBatch.count(batch) > 0);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
