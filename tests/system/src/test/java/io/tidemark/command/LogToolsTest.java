// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands that read log files, under the launcher's JVM options rather than those of the tests. */
class LogToolsTest {
    private static final UUID TOPIC_ID = new UUID(3, 4);

    @ParameterizedTest
    @CsvSource({"verify, sound", "dump, TRUNCATE"})
    void theyReadALogThatAFailoverHasTruncated(String command, String expected, @TempDir Path directory)
            throws IOException {
        Path topics = directory.resolve("topics");
        try (ChronicleLogStore store = ChronicleLogStore.open(topics);
                PartitionLog log =
                        store.open("orders", TOPIC_ID, 0, LogConfig.DEFAULT).log()) {
            log.appendEpoch(4);
            append(log, 5);
            log.truncateTo(3, 5);
            append(log, 2);
        }

        Distribution.Ended ended = Distribution.built()
                .run(
                        directory,
                        Map.of(),
                        List.of(
                                "log",
                                command,
                                topics.resolve("orders-0." + TOPIC_ID).toString()));

        assertThat(ended.err()).isEmpty();
        assertThat(ended.exitCode()).isZero();
        assertThat(ended.out()).contains(expected);
    }

    private static void append(PartitionLog log, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            BatchBuilder builder = new BatchBuilder(Compression.NONE);
            builder.producer(77, (short) 1, i);
            builder.append(1000, (byte[]) null, new byte[100], List.of());
            log.append(builder.build(log.logEndOffset(), 5), log.logEndOffset());
        }
    }
}
