// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.tidemark.engine.log.CompactionReport;
import io.tidemark.engine.log.KeyedRecord;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Policies;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Deleting a log in the middle of background work is not a disk error. */
class BusyDeletionTest {
    private static final UUID TOPIC_ID = new UUID(1, 1);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.tidemark.engine.log");
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    /** Per thread, so that background threads do not trigger it. */
    private final Map<Thread, String> deleteAtSuffix = new ConcurrentHashMap<>();

    private ChronicleLogStore store;
    private PartitionLog log;

    @BeforeEach
    void open(@TempDir Path temporary) throws IOException {
        Path directory = new FaultyFiles((operation, file) -> beforeUseOf(file)).of(temporary);
        store = ChronicleLogStore.open(directory);
        log = store.open("busy", TOPIC_ID, 0, new LogConfig(1, Long.MAX_VALUE, 1 << 20))
                .log();
        log.append(KeyedRecord.batch(0, 0, Compression.NONE, "a=1", "a=2"), 0);
        events.start();
        logger.addAppender(events);
    }

    private void beforeUseOf(Path file) throws IOException {
        String suffix = deleteAtSuffix.get(Thread.currentThread());
        if (suffix != null && file.toString().endsWith(suffix)) {
            deleteAtSuffix.clear();
            log.discard();
            store.delete(TOPIC_ID, 0);
        }
    }

    @AfterEach
    void nothingWasLogged() throws IOException {
        store.close();
        logger.detachAppender(events);
        assertThat(store.list()).isEmpty();
        assertThat(events.list).noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.WARN));
    }

    @Test
    void duringAnFsync() {
        deleteAtSuffix.put(Thread.currentThread(), ".cq4");

        assertThatThrownBy(log::flush).isInstanceOf(IOException.class);
    }

    @Test
    void duringCompaction() throws IOException {
        log.append(KeyedRecord.batch(2, 0, Compression.NONE, "a=3"), 2);
        deleteAtSuffix.put(Thread.currentThread(), ".cleaned");

        CompactionReport report = log.compact(Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE), 1000, 3);

        assertThat(report.bytesBefore()).isZero();
    }
}
