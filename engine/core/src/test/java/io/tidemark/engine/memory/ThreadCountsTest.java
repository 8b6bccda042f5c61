// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ThreadCountsTest {
    @ParameterizedTest
    @CsvSource({
        "1, 1024, 2, 1",
        "2, 96, 2, 1",
        "2, 8192, 2, 1",
        "8, 4096, 4, 4",
        "64, 96, 2, 2",
        "64, 1024, 2, 4",
        "64, 8192, 16, 32",
        "128, 65536, 32, 64"
    })
    void followTheProcessorsAsFarAsTheHeapAllows(int processors, long heapMib, int shards, int network) {
        ThreadCounts counts = new ThreadCounts(processors, heapMib << 20);

        assertThat(counts.shards()).isEqualTo(shards);
        assertThat(counts.network()).isEqualTo(network);
        assertThat(counts.workers(256)).isEqualTo(shards);
        assertThat(counts.workers(1)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"1, 1024, 2", "8, 4096, 8", "64, 96, 2", "64, 1024, 4", "128, 65536, 16"})
    void recoveryUsesEveryProcessorWithinItsBounds(int processors, long heapMib, int threads) {
        assertThat(new ThreadCounts(processors, heapMib << 20).logs()).isEqualTo(threads);
    }

    @ParameterizedTest
    @ValueSource(longs = {96, 512, 1000, 1024, 4096, 8192, 65536})
    void theLargestRequestsOfAllNetworkThreadsFitAQuarterOfTheHeap(long heapMib) {
        long heap = heapMib << 20;
        MemoryLimits limits = new MemoryLimits(heap, heap / 2);
        long perThread = Math.max(limits.messageObjectBytes(), limits.decompressedBytes());
        assertThat(new ThreadCounts(256, heap).network() * perThread).isLessThanOrEqualTo(heap / 4);
    }
}
