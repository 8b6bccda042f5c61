// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.tidemark.chaos.runner.RealRuns;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine.Command;

/** A small case of every load, on real nodes with the small profile. */
@Tag("exclusive")
@Timeout(600)
class OverloadTest {
    @Test
    void oneNodeSurvivesAndWellBehavedClientsFinish() throws IOException {
        RealRuns.assertPasses(new SmallCases(1));
    }

    @Test
    @Tag("ci")
    void threeNodesSurviveAndWellBehavedClientsFinish() throws IOException {
        RealRuns.assertPasses(new SmallCases(3));
    }

    /** The loads that need a cluster of this size share one. */
    @Command(name = "overload")
    private record SmallCases(int nodeCount) implements Workload {
        @Override
        public void run(Runner runner) throws IOException, InterruptedException {
            runner.run("small-cases", Map.of("--profile", "small"), run -> {
                OverloadRun cluster = new OverloadRun(run, nodeCount, OverloadRun.Profile.SMALL);
                for (Load load : Load.ALL) {
                    // Filling all budgets has no small case.
                    if (load.nodeCount() == nodeCount
                            && !load.equals(AllBudgets.LOAD)
                            && run.verdict().isGood()) {
                        cluster.apply(load, scaleOf(load));
                    }
                }
            });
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
