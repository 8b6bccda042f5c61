// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import io.tidemark.chaos.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class RunnerTest {
    @TempDir
    Path directory = Path.of("");

    private final List<Long> seeds = new ArrayList<>();
    private boolean resumes;

    @Command(name = "example")
    private final class Example implements Workload {
        private final Run.Step work;

        @Option(names = "--text")
        String text = "";

        Example(Run.Step work) {
            this.work = work;
        }

        @Override
        public void validate() {
            if (text.equals("wrong")) {
                throw new IllegalArgumentException("--text must not be wrong");
            }
        }

        @Override
        public boolean resumes() {
            return resumes;
        }

        @Override
        public void run(Runner runner) throws IOException, InterruptedException {
            if (!text.equals("nothing")) {
                runner.run("case", Map.of(), run -> {
                    seeds.add(run.seed());
                    work.apply(run);
                });
            }
        }
    }

    private int execute(String options, Run.Step work) {
        Stream<String> words = Stream.concat(Stream.of("--dir=" + directory), Stream.of(options.split(",", -1)));
        return Runner.execute(new Example(work), words.toArray(String[]::new));
    }

    private String text(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }

    /** Seed 1 is good, 2 has an anomaly, 3 is invalid and 4 throws. */
    private static void everyOutcome(Run run) throws IOException {
        Files.createDirectories(run.directory().resolve("site/node-4/data/log"));
        run.count("writes", 1_000);
        if (run.seed() == 2) {
            run.violation("NoLostWrites", "value 3");
        } else if (run.seed() == 3) {
            run.unproven("no fault");
        } else if (run.seed() == 4) {
            throw new IllegalStateException("no cluster");
        }
    }

    @Test
    void onlyAGoodRunPassesAndNoRunIsRepeated() throws IOException {
        assertThat(Stream.of(1, 2, 3, 4).map(seed -> execute("--seed=" + seed, RunnerTest::everyOutcome)))
                .containsExactly(0, 1, 1, 1);

        assertThat(seeds).containsExactly(1L, 2L, 3L, 4L);
        assertThat(text("summary.md"))
                .contains("4 runs: 1 good, 1 with anomalies, 1 invalid, 1 broken off", "- writes: 2,000");
    }

    @Test
    void aRunThatWasNotGoodKeepsItsReasonAndItsData() throws IOException {
        execute("--seed=1,--runs=4", RunnerTest::everyOutcome);

        assertThat(directory.resolve("run-1-case/site/node-4")).isEmptyDirectory();
        assertThat(directory.resolve("run-2-case/site/node-4/data/log")).exists();
        assertThat(text("run-2-case/failure.txt")).contains("--seed=2", "NoLostWrites", "value 3");
        assertThat(text("run-3-case/failure.txt")).contains("invalid", "no fault");
        assertThat(text("run-4-case/failure.txt")).contains("broken off", "no cluster", "at io.tidemark");
    }

    @Test
    void aViolationCountsEvenIfTheRunThenBreaksOff() throws IOException {
        execute("--seed=1", run -> {
            run.violation("NoLostWrites", "value 3");
            throw new IOException("no such call");
        });

        assertThat(text("run-1-case/failure.txt")).startsWith("anomalies").contains("value 3", "no such call");
    }

    @Test
    void theCommandThatRepeatsARunIsQuotedAndSavedBeforeItBegins() {
        Run.Step check = run -> assertThat(JsonParser.parseString(text("run-7-case/run.json"))
                        .getAsJsonObject()
                        .get("repeat with")
                        .getAsString())
                .isEqualTo("chaos-tests/chaos example --runs=1 --seed=7 '--text=it'\\''s $HOME' --dir=NEW-FOLDER");

        assertThat(execute("--seed=7,--text=it's $HOME", check)).isZero();
    }

    @Test
    void theFirstSeedIsRandom() {
        for (int i = 0; i < 3; i++) {
            execute("--runs=1", run -> {});
        }

        assertThat(seeds.stream().distinct()).hasSizeGreaterThan(1);
    }

    @Test
    void theTimeLimitOrAFailureEndsTheSeeds() {
        assertThat(execute("--seed=1,--time-limit=1e-9", RunnerTest::everyOutcome))
                .isZero();
        assertThat(execute("--seed=1,--time-limit=10,--stop-at-anomaly", RunnerTest::everyOutcome))
                .isEqualTo(1);

        assertThat(seeds).containsExactly(1L, 1L, 2L);
        assertThat(directory.resolve("run-1-case-2")).isDirectory();
    }

    @Test
    void resumingKeepsConclusiveResultsOfTheSameCommandAndCommit() throws IOException {
        resumes = true;
        execute("--seed=1,--runs=4", RunnerTest::everyOutcome);
        Path results = directory.resolve("results.jsonl");
        Files.writeString(results, "{\"commit\":\"torn", StandardOpenOption.APPEND);
        seeds.clear();

        assertThat(execute("--seed=1,--runs=4", run -> {})).isEqualTo(1);
        assertThat(seeds).containsExactly(3L, 4L);

        execute("--seed=1,--text=other", run -> {});
        Files.writeString(results, text("results.jsonl").replace("\"commit\":\"", "\"commit\":\"other"));
        execute("--seed=2", run -> {});
        assertThat(seeds).containsExactly(3L, 4L, 1L, 2L);
        assertThat(text("summary.md")).contains("1 runs: 1 good");
    }

    @Test
    void badOptionsAndAnEmptySelectionDoNotPass() {
        assertThat(Stream.of("--text=wrong", "--runs=0", "--time-limit=0", "--text=nothing")
                        .map(options -> execute(options, run -> {})))
                .containsExactly(2, 2, 2, 1);
        assertThat(seeds).isEmpty();
    }

    @Test
    void marksTheCommitOfAWorkTreeThatDiffersFromIt() throws IOException {
        assumeTrue(Shell.succeeds(List.of("git", "--version")), "needs git");
        String at = directory.toString();
        Path sources = directory.resolve("engine").resolve("src");
        Path source = sources.resolve("A.java");
        Files.createDirectories(sources);
        Files.writeString(source, "class A {}");
        Shell.run("git", "-C", at, "init", "-q");
        Shell.run("git", "-C", at, "add", ".");
        String[] commit = {
            "git",
            "-C",
            at,
            "-c",
            "user.name=a",
            "-c",
            "user.email=a@b",
            "-c",
            "commit.gpgsign=false",
            "commit",
            "-qm",
            "x"
        };
        Shell.run(commit);
        assertThat(Runner.commit(directory)).matches("[0-9a-f]{12}");
        Files.writeString(sources.resolve("B.java"), "class B {}");
        assertThat(Runner.commit(directory)).matches("[0-9a-f]{12}-dirty");
        Files.delete(sources.resolve("B.java"));
        Files.writeString(source, "class A { int changed; }");
        assertThat(Runner.commit(sources)).matches("[0-9a-f]{12}-dirty");
    }
}
