// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicationLimitTest {
    @Test
    void everyRoleVerifiesEveryBatchAndNoFileRemains(@TempDir Path directory) throws Exception {
        assertThat(ReplicationLimit.measure(directory, 20))
                .containsOnlyKeys(
                        "replicatedWriteMbPerSecond",
                        "replicatedWriteNodeCpuSecondsPerGb",
                        "fanOutMbPerSecond",
                        "fanOutNodeCpuSecondsPerGb",
                        "catchUpMbPerSecond",
                        "catchUpNodeCpuSecondsPerGb");
        assertThat(directory).isEmptyDirectory();
    }
}
