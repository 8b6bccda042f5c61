// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.engine.log.BatchCount;
import io.tidemark.engine.log.CompactionPolicy;
import io.tidemark.engine.log.Platform;
import io.tidemark.engine.log.Policies;
import java.io.IOException;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JVM reports an unreadable page late. Each operation must take that error itself, or the thread's next task gets it. */
class PendingFaultTest {
    @ParameterizedTest
    @ValueSource(strings = {"read", "verify", "time", "scan", "fold", "truncate", "compact", "append"})
    void anOperationOnAnUnreadablePageFailsAndLeavesNoErrorBehind(String operation, @TempDir Path directory)
            throws IOException {
        LogFiles files = new LogFiles(directory);
        LogFiles.openQueue(files.log());
        files.fill(30);
        files.log().flush();
        // Maps the files, and has the reading code compiled.
        for (int i = 0; i < 2_000; i++) {
            files.log().read(0, 1 << 20, 30).close();
        }
        files.cut(files.files().segment(operation.matches("fold|append") ? 1 : 0), 0);
        ThrowingCallable call = call(operation, files);

        Throwable thrown = catchThrowable(call);
        Throwable left = catchThrowable(Platform::throwPendingFault);

        assertThat(left).isNull();
        assertThat(thrown).isInstanceOf(IOException.class).hasRootCauseInstanceOf(InternalError.class);
        files.abandon();
    }

    private static ThrowingCallable call(String operation, LogFiles files) {
        CompactionPolicy policy = Policies.plain(0, 0, 1 << 20, Long.MAX_VALUE);
        return switch (operation) {
            case "read" -> () -> files.log().read(0, 1 << 20, 30).close();
            case "verify" -> () -> files.log().readVerified(0, 1 << 20, 30).close();
            case "time" -> () -> files.log().offsetForTime(0, 30);
            case "scan" -> () -> files.log().scan(0, batch -> {});
            case "fold" -> () -> files.log().fold(new BatchCount());
            case "truncate" -> () -> files.log().truncateTo(3, 1);
            case "compact" -> () -> files.log().compact(policy, 2000, 30);
            default -> () -> files.fill(1);
        };
    }
}
