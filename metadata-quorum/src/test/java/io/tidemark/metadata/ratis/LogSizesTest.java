// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogSizesTest {
    @ParameterizedTest
    @CsvSource({
        "96, 20000, 384, 1875",
        "96, 1000000, 384, 1875",
        "96, 200, 384, 200",
        "512, 20000, 2048, 10000",
        "1024, 20000, 4096, 20000",
        "1024, 1000000, 4096, 1000000",
        "8192, 20000, 4096, 20000"
    })
    void onlyAHeapBelowOneGibShortensTheLog(long heapMib, int configured, long segmentKib, int interval) {
        LogSizes sizes = new LogSizes(heapMib << 20);

        assertThat(sizes.segmentBytes()).isEqualTo(segmentKib << 10);
        assertThat(sizes.snapshotEveryEntries(configured)).isEqualTo(interval);
    }
}
