// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A small case of every load, on real nodes with the small profile. */
@Tag("exclusive")
@Timeout(600)
class OverloadTest {
    private static final Path HOME = Path.of(System.getProperty("tidemark.home"));

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nodesSurviveAndWellBehavedClientsFinish(int nodeCount, @TempDir Path directory) throws IOException {
        try (OverloadRun run = new OverloadRun(HOME, directory, nodeCount, OverloadRun.Profile.SMALL)) {
            for (Load load : Load.ALL) {
                // Filling all budgets has no small case.
                if (load.nodeCount() == nodeCount && !load.equals(AllBudgets.LOAD)) {
                    assertThat(run.apply(load, scaleOf(load)).failures())
                            .as(load.name())
                            .isEmpty();
                }
            }
        }
    }

    /** The loads that read ask for more than the node's direct memory at once. */
    private static Scale scaleOf(Load load) {
        return switch (load.name()) {
            case "many-consumers", "stalled-readers" -> new Scale(0.1, 0.5);
            case "returning-follower" -> new Scale(0.35, 0.8);
            default -> new Scale(0.1, 0.03);
        };
    }
}
