// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.runner.RealRuns;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine.Command;

@Tag("full")
@Tag("exclusive")
@Timeout(600)
class ShareRunTest {
    @Test
    void theLowerMinimumBesideLargeWritesStillFailsWithoutShares() throws IOException {
        List<String> failures = new ArrayList<>();

        RealRuns.assertPasses(new WithoutShares(failures));

        assertThat(failures).contains("the tenant kept less than 20 % of its throughput");
    }

    /** Both callers are super users, among which nothing is divided. */
    @Command(name = "overload")
    private record WithoutShares(List<String> failures) implements Workload {
        @Override
        public void run(Runner runner) throws IOException, InterruptedException {
            runner.run("without-shares", Map.of("--profile", "small"), run -> {
                ClusterSetup setup = run.setup(3)
                        .with(List.of("@" + run.home().resolve("conf/jvm-small.options")))
                        .withDefault(
                                "super.users",
                                "User:admin;User:" + SharedCluster.GREEDY + ";User:" + SharedCluster.TENANT);
                try (ShareRun shares = new ShareRun(run, setup, 1)) {
                    failures.addAll(shares.measure(ShareCase.LARGE_WRITES, Protocol.KAFKA, Duration.ofSeconds(10))
                            .failures());
                }
            });
        }
    }
}
