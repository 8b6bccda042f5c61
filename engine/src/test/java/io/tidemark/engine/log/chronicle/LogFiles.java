// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogStore.OpenedLog;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.LogMark;
import io.tidemark.engine.log.chronicle.files.MarkFile;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** The files of one log, for tests that damage them. */
public final class LogFiles {
    public static final LogIdentity IDENTITY = new LogIdentity(new UUID(3, 4), 5);
    public static final LogConfig CONFIG = new LogConfig(20_000, Long.MAX_VALUE, 1 << 20);

    private final @Nullable ChronicleHarness harness;
    private final SegmentFiles files;
    private final LogConfig config;
    private @Nullable PartitionLog log;
    private @Nullable OpenedLog opened;

    public LogFiles(Path directory) throws IOException {
        this(directory, CONFIG);
    }

    public LogFiles(Path directory, LogConfig config) throws IOException {
        this.config = config;
        harness = new ChronicleHarness(directory);
        files = new SegmentFiles(directory.resolve(LogDirectory.name("orders", IDENTITY)));
        open();
    }

    /** Only to find and damage the files of a log that nobody has open. */
    static LogFiles notOpened(Path directory) {
        return new LogFiles(new SegmentFiles(directory.resolve(LogDirectory.name("orders", IDENTITY))));
    }

    private LogFiles(SegmentFiles files) {
        this.harness = null;
        this.config = CONFIG;
        this.files = files;
    }

    private ChronicleHarness harness() {
        return Objects.requireNonNull(harness);
    }

    /** Leaves everything as it is, as the end of the process does. */
    public void abandon() throws IOException {
        store().abandon();
    }

    private void open() throws IOException {
        opened = harness().store().open("orders", IDENTITY.topicId(), IDENTITY.partition(), config);
        log = opened.log();
    }

    /** Opens again after {@link #crash}, as a starting broker does. */
    void recoverKeepingCorruption() throws IOException {
        opened = store().openKeepingCorruption("orders", IDENTITY.topicId(), IDENTITY.partition(), config);
        log = opened.log();
    }

    public PartitionLog log() {
        return Objects.requireNonNull(log);
    }

    public OpenedLog opened() {
        return Objects.requireNonNull(opened);
    }

    public ChronicleLogStore store() {
        return (ChronicleLogStore) harness().store();
    }

    public SegmentFiles files() {
        return files;
    }

    /** Appends batches of one record and about a kilobyte. */
    public void fill(int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            long end = log().logEndOffset();
            log().append(TestBatches.batch(end, 1, 0, 1000, 1000), end);
        }
    }

    /**
     * Opens the queue of an open log, as its 1,024th record would. It stays open until the log closes its files. This counts as a
     * use, because housekeeping closes the files of an unused log.
     */
    public static void openQueue(PartitionLog log) {
        try {
            Lock writing = (Lock) field(log, "writing");
            writing.lock();
            try {
                method(log, "touch").invoke(log);
                Object appender = field(log, "appender");
                method(appender, "openWriter", boolean.class).invoke(appender, true);
            } finally {
                writing.unlock();
            }
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    private static Method method(Object owner, String name, Class<?>... parameters) throws NoSuchMethodException {
        Method method = owner.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

    public void crash() throws IOException {
        harness().crash();
    }

    public void reopenAfterCrash() throws IOException {
        harness().crash();
        open();
    }

    /** Opens again after {@link #crash}. */
    public void recover() throws IOException {
        open();
    }

    public void reopenClean() throws IOException {
        log().close();
        harness().reopen();
        open();
    }

    public void close() throws IOException {
        harness().close();
    }

    /** Where the records of a segment begin. */
    public List<Long> records(int segmentNumber) throws IOException {
        return records(files.segment(segmentNumber));
    }

    List<Long> records(Path segment) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment)).order(ByteOrder.LITTLE_ENDIAN);
        List<Long> found = new ArrayList<>();
        long position = 0;
        int header = bytes.getInt(0);
        while (DocumentHeader.isCommitted(header)) {
            if (!DocumentHeader.isMeta(header)) {
                found.add(position + DocumentHeader.BYTES);
            }
            position = DocumentHeader.next(position, header);
            header = position + Integer.BYTES <= bytes.limit() ? bytes.getInt((int) position) : 0;
        }
        return found;
    }

    public void flip(Path path, long position, int mask) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            one.put(0, (byte) (one.get(0) ^ mask)).flip();
            channel.write(one, position);
        }
    }

    public void zero(Path path, long position, int lengthBytes) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(lengthBytes), position);
        }
    }

    public void cut(Path path, long lengthBytes) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.truncate(lengthBytes);
        }
    }

    /** Makes the mark look as if the machine had been started again since. */
    public void startMachineAgain() throws IOException {
        try (MarkFile file = MarkFile.open(files.mark())) {
            LogMark mark = Objects.requireNonNull(file.newest());
            file.write(new LogMark(
                    mark.segmentNumber(),
                    mark.flushedEndOffset(),
                    mark.logStartOffset(),
                    mark.endPosition(),
                    mark.bootId() + 1,
                    mark.clean(),
                    mark.rollNext(),
                    mark.damaged(),
                    mark.failed()));
        }
    }

    /** Like {@link #startMachineAgain}, for whatever files a power failure has left. */
    void reboot() throws IOException {
        if (MarkFile.read(files.mark()) != null) {
            startMachineAgain();
        }
        Path notice = files.directory().resolve(Long.toHexString(BootId.current()) + ".unflushed");
        if (Files.exists(notice)) {
            Files.move(notice, notice.resolveSibling("1.unflushed"));
        }
    }

    /** Checks that the whole log reads back intact and without gaps, and that it accepts appends. */
    public void assertSound() throws IOException {
        assertReadable();
        long end = log().logEndOffset();
        fill(3);
        reopenAfterCrash();
        assertThat(log().logEndOffset()).isEqualTo(end + 3);
        assertThat(opened().damaged()).as(opened().detail()).isFalse();
        assertReadable();
    }

    private void assertReadable() throws IOException {
        long[] next = {log().logStartOffset()};
        log().scan(next[0], batch -> {
            boolean spansStart = next[0] == log().logStartOffset() && RecordBatch.baseOffset(batch) <= next[0];
            assertThat(spansStart || RecordBatch.baseOffset(batch) == next[0]).isTrue();
            assertThat(Crc.matches(batch)).isTrue();
            next[0] = RecordBatch.endOffset(batch);
        });
        assertThat(next[0]).isEqualTo(log().logEndOffset());
    }
}
