// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.TestCluster;
import io.tidemark.engine.runtime.replica.LogEndReports.LogEnd;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogEndReportsTest {
    private final List<Map<PartitionKey, LogEnd>> sent = new ArrayList<>();
    private final CompletableFuture<Boolean> firstCall = new CompletableFuture<>();
    private final LogEndReports reports = new LogEndReports(1, ends -> {
        sent.add(ends);
        return firstCall;
    });

    private static PartitionKey key(int partition) {
        return new PartitionKey(TestCluster.TOPIC_ID, partition);
    }

    private void report(int partition, long logEndOffset) {
        reports.add(key(partition), new LogEnd(3, logEndOffset));
        reports.run();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsWaitForTheCallInFlightAndThenShareOne(boolean succeeds) {
        report(0, 10);
        report(1, 20);
        report(2, 30);
        report(1, 21);
        assertThat(sent).containsExactly(Map.of(key(0), new LogEnd(3, 10)));

        if (succeeds) {
            firstCall.complete(true);
        } else {
            firstCall.completeExceptionally(new IllegalStateException("no controller"));
        }

        assertThat(sent).hasSize(2).last().isEqualTo(Map.of(key(1), new LogEnd(3, 21), key(2), new LogEnd(3, 30)));
    }

    @Test
    void aReportIsSentAtOnceWhenNoCallIsInFlight() {
        firstCall.complete(true);
        reports.run();
        report(0, 10);
        report(0, 10);

        assertThat(sent).hasSize(2).containsOnly(Map.of(key(0), new LogEnd(3, 10)));
    }
}
