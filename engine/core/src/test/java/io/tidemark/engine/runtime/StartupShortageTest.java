// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.runtime.replica.ShortageWait;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.FileSystemException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker starts with a log of one record while its store is short of descriptors or space. */
class StartupShortageTest {
    private static final PartitionKey KEY = new PartitionKey(TestCluster.TOPIC_ID, 0);

    private final TopicImage topic = TestCluster.topic(TestCluster.partition(1, 0, 0, List.of(1)));
    private final ClusterImage image = TestCluster.image(5, topic);
    private final MemoryLogStore store = new MemoryLogStore(System::currentTimeMillis, null);
    private final Deque<IOException> failures = new ArrayDeque<>();
    private final StoredLogs logs = new StoredLogs(
            failing(), new TopicSettings(new TopicDefaults(1 << 20, 60_000, -1, -1, 1 << 20), () -> image));
    private String failingMethod = "open";

    @BeforeEach
    void write() throws IOException {
        try (PartitionLog log =
                store.open("orders", KEY.topicId(), 0, LogConfig.DEFAULT).log()) {
            log.append(TestBatches.batch(0, 0), 0);
        }
    }

    private LogStore failing() {
        return (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(), new Class<?>[] {LogStore.class}, (self, method, arguments) -> {
                    if (method.getName().equals(failingMethod) && !failures.isEmpty()) {
                        throw failures.remove();
                    }
                    return method.invoke(store, arguments);
                });
    }

    private static IOException noDescriptor() {
        return new FileSystemException("mark", null, "Too many open files");
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "open"})
    void recoveryWaitsForDescriptorsAndReportsNoLoss(String method) throws IOException {
        failingMethod = method;
        failures.add(noDescriptor());

        assertThat(logs.recoverAll(image, Runnable::run)).containsExactly(new RecoveredPartition(KEY, 1, 0, false));
        assertThat(logs.closeAll()).hasSize(1);
    }

    static Stream<IOException> shortages() {
        return Stream.of(noDescriptor(), new DiskFullException("not enough disk space"));
    }

    @ParameterizedTest
    @MethodSource("shortages")
    void aLogThatRecoveryGaveUpOnCountsAsUncleanAndOpensLater(IOException shortage) throws IOException {
        failures.addAll(List.of(shortage, shortage));

        assertThat(logs.recoverAll(image, Runnable::run, new ShortageWait(0)))
                .containsExactly(new RecoveredPartition(KEY, -1, -1, true));
        assertThatThrownBy(() -> logs.take(KEY, topic)).isSameAs(shortage);
        assertThat(logs.hasFailed(KEY)).isFalse();

        assertThat(logs.take(KEY, topic).logEndOffset()).isEqualTo(1);
        assertThat(logs.closeAll()).hasSize(1);
    }

    @Test
    void anIoErrorAfterTheShortageKeepsTheLogOffline() throws IOException {
        failures.addAll(List.of(noDescriptor(), new IOException("Input/output error")));

        logs.recoverAll(image, Runnable::run);

        assertThat(logs.hasFailed(KEY)).isTrue();
        assertThatThrownBy(() -> logs.take(KEY, topic)).hasMessage("Input/output error");
    }
}
