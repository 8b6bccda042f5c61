// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.gray.GrayFailover;
import io.tidemark.chaos.mirror.MirrorChaos;
import io.tidemark.chaos.overload.Overload;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import io.tidemark.chaos.soak.Soak;
import io.tidemark.chaos.tier.TierChaos;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;

/** The entry point of {@code chaos-tests/chaos}. Its first argument names a workload. */
final class Chaos {
    private Chaos() {}

    public static void main(String[] arguments) {
        List<Workload> workloads = List.of(
                new Campaign(ChaosRun::perform),
                new KnownBad(ChaosRun::perform),
                new Soak(),
                new GrayFailover(),
                new MirrorChaos(),
                new TierChaos(),
                new Overload());
        for (Workload workload : workloads) {
            if (arguments.length > 0 && arguments[0].equals(name(workload))) {
                System.exit(Runner.execute(workload, Arrays.copyOfRange(arguments, 1, arguments.length)));
            }
        }
        List<String> names = workloads.stream().map(Chaos::name).toList();
        System.err.println("usage: chaos-tests/chaos " + String.join("|", names) + "|simulate|mutants [options]");
        System.exit(ExitCode.USAGE);
    }

    private static String name(Workload workload) {
        return Objects.requireNonNull(workload.getClass().getAnnotation(Command.class))
                .name();
    }
}
