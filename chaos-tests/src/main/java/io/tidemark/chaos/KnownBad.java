// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.RunResult;
import io.tidemark.chaos.runner.Runner;
import io.tidemark.chaos.runner.Workload;
import io.tidemark.simulator.mutation.AgentJar;
import io.tidemark.simulator.mutation.Mutant;
import io.tidemark.simulator.mutation.Mutants;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs each known-bad build under a common schedule until a run detects it, and reports how long that took. The
 * replicas' own assertions are disabled, so only external evidence counts. An interrupted search can be resumed. Exits
 * with code 1 if a build passed every run. Builds that this machine cannot test are skipped and reported.
 */
@Command(name = "known-bad", description = "Check that chaos runs detect builds with known bugs.")
final class KnownBad implements Workload {
    @Option(names = "--seconds", description = "length of each run's load (${DEFAULT-VALUE})")
    private int seconds = 60;

    @Option(names = "--build", split = ",", description = "only builds whose names begin so (default: all)")
    private List<String> only = new ArrayList<>();

    @Option(names = "--sound", description = "run the sound build under the same schedule instead: it must pass")
    private boolean isSound;

    private final Map<String, List<RunResult>> done = new LinkedHashMap<>();
    private final ChaosRun.Performer performer;

    KnownBad(ChaosRun.Performer performer) {
        this.performer = performer;
    }

    @Override
    public int defaultRuns() {
        return 10;
    }

    @Override
    public long defaultSeed() {
        return 1;
    }

    @Override
    public boolean resumes() {
        return true;
    }

    @Override
    public void validate() {
        String limits = KnownBadSchedule.ofThisMachine().limits(builds());
        if (!limits.isEmpty()) {
            System.out.println(limits);
        }
    }

    private List<Mutant> builds() {
        return isSound ? List.of() : KnownBadSchedule.builds(only);
    }

    @Override
    public void run(Runner runner) throws IOException, InterruptedException {
        KnownBadSchedule schedule = KnownBadSchedule.ofThisMachine();
        if (isSound) {
            runner.run("sound", Map.of(), run -> perform(run, schedule.mix(), List.of()));
            return;
        }
        for (Mutant build : builds().stream().filter(schedule::allows).toList()) {
            List<RunResult> results = done.computeIfAbsent(build.name(), unused -> new ArrayList<>());
            if (!KnownBadTable.isFound(results)) {
                results.add(runner.run(build.name(), Map.of("--build", build.name()), run -> {
                    String agent = AgentJar.write(run.directory()) + "=" + build.name() + Mutants.UNASSERTED;
                    perform(run, schedule.mix(), List.of("-javaagent:" + agent));
                }));
            }
        }
        Files.writeString(runner.directory().resolve("known-bad.md"), KnownBadTable.of(builds(), done));
    }

    private void perform(Run run, Mix mix, List<String> jvmOptions) throws IOException, InterruptedException {
        RunPlan plan = new RunPlan(
                run.seed(),
                mix.setup(run.home(), run.directory()).with(jvmOptions),
                mix.isNamespaced(),
                mix.faults(),
                Duration.ofSeconds(seconds),
                mix.topicConfig());
        performer.perform(run, plan);
    }

    @Override
    public boolean passes(List<RunResult> results) {
        if (isSound) {
            return Workload.super.passes(results);
        }
        System.out.println(KnownBadTable.of(builds(), done));
        return done.values().stream().allMatch(KnownBadTable::isFound);
    }
}
