// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("ci")
class QualifyTest extends QualifyFixture {
    private static final String ONE_INVALID = "echo 2 runs: 1 good, 0 with anomalies, 1 invalid, 0 broken off";
    private static final String GOOD = "CHAOS=echo 1 runs: 1 good";
    private static final String ANOMALY = "CHAOS=echo 1 runs: 0 good, 1 with anomalies; exit 1";
    private static final String SEARCHED = "all - no tests *\nfaults no - chaos campaign\n";

    @Test
    void aCommitQualifiesOnceEveryPartHasPassedAndEachClassHasRunOnce() throws Exception {
        commit(TWO_PARTS);

        assertThat(qualify("first")).isEqualTo(1);
        assertThat(output).contains("first 001 passed", "1 tests", "rest - missing", "NOT qualified");
        assertThat(qualify()).isZero();

        assertThat(output)
                .contains("rest 002 passed", "2 tests", "is qualified")
                .doesNotContain(" 003 ");
        assertThat(kept("001-first/log")).contains("-pl one ", "-Dtest=a.OneTest ", "-Dgroups=full | scaled | root");
        assertThat(kept("002-rest/log")).contains("-pl two ", "-Dtest=a.ThreeTest,a.TwoTest ");
    }

    @Test
    void aFailedBuildRunsNoPart() throws Exception {
        commit(TWO_PARTS);

        assertThat(qualify("BUILD=false")).isEqualTo(2);

        assertThat(output).contains("the build failed").doesNotContain("passed");
    }

    @Test
    void aChangeVoidsOnlyTheEvidenceThatDependsOnIt() throws Exception {
        commit("first - no tests one/*/One* +docs/examples\nrest - no tests *\n");
        assertThat(qualify()).isZero();

        change("docs/guide.md");
        assertThat(qualify("--report")).isZero();

        for (String input :
                List.of("one/src/test/java/a/OneTest.java", "one/src/test/resources/a", "docs/examples/a")) {
            change(input);
            assertThat(qualify("--report")).isEqualTo(1);
            assertThat(output).as(input).contains("first - missing").doesNotContain("rest - missing");
            assertThat(qualify()).isZero();
        }

        change("two/src/main/java/a/Product.java");
        assertThat(qualify("--report")).isEqualTo(1);
        assertThat(output).contains("first - missing", "rest - missing");
    }

    @Test
    void aCorrectedTestClearsItsFailureByPassingWithTheSameSeed() throws Exception {
        commit("all - no tests *\n");
        qualify(FAILURE);

        change("one/src/test/java/a/OneTest.java");
        assertThat(qualify()).isZero();

        assertThat(output).contains("all 001 failed", "(other inputs)", "all 002 passed");
        assertThat(seedOf("002-all")).isEqualTo(seedOf("001-all"));
    }

    @Test
    void aFailingSeedStandsUntilItHasPassedAsFarAfterAChange() throws Exception {
        commit("all - no tests *\nfaults no 1 chaos campaign\n");
        // The script takes a campaign that ends early as shortened, so this one moves its start back.
        String runs =
                "CHAOS=sed -i -E 's/^(faults [0-9]+ [0-9]+ )[0-9]+/\\1'$(($(date +%s) - 600))/ ../kept/*/*-faults/start; echo ";
        assertThat(qualify()).isZero();

        assertThat(qualify("--search", runs + "5 runs: 4 good, 1 with anomalies; exit 1"))
                .isEqualTo(1);
        String seed = seedOf("002-faults");
        assertThat(qualify("--search", "--seed", seed, runs + "5 runs: 5 good")).isZero();
        assertThat(qualify()).as("after a rerun").isEqualTo(1);

        change("two/src/main/java/a/Product.java");
        assertThat(qualify(runs + "4 runs: 4 good"))
                .as("after a shorter replay")
                .isEqualTo(1);
        assertThat(output).contains("Failed attempts: 1. Parts without a pass: 0");
        assertThat(seedOf("004-faults")).isEqualTo(seed);
        assertThat(qualify(runs + "5 runs: 5 good")).isZero();
    }

    @Test
    void aPassBeforeTheFaultOrOfARevertedFixClearsNothing() throws Exception {
        commit(SEARCHED);
        change("two/src/main/java/a/Fault.java");
        qualify("--search", "--seed", "7", ANOMALY);

        shell("git checkout -q HEAD~");
        qualify("--search", "--seed", "7", GOOD);
        shell("git checkout -q -");
        change("two/src/main/java/a/Fix.java");
        qualify("--report");
        assertThat(output).contains("Failed attempts: 1.");

        assertThat(qualify(GOOD)).isZero();
        assertThat(output).contains("Cleared: 001-faults, by 'git diff ");
        shell("git rm -q two/src/main/java/a/Fix.java");
        change("tests/simulator/pom.xml");
        qualify("--report");
        assertThat(output).contains("Failed attempts: 1.");
    }

    @Test
    void aFailureOutlastsAShorterSearchAnEmptyResultAndARenamedRow() throws Exception {
        commit(SEARCHED.replace("no - chaos", "no 15 chaos"));
        qualify("--search", "--seed", "7", ANOMALY);
        change("two/src/main/java/a/Fix.java");
        String aMinute = "; sed -i -E 's/ 1 [0-9]+ / 1 '$(($(date +%s) - 60))' /' ../kept/*/002*/start";

        assertThat(qualify("--search", "--seed", "7", "--minutes", "1", GOOD + aMinute))
                .isZero();
        write("kept/attempts/001-faults/result", "");
        commit("all - no tests *\n");

        assertThat(qualify()).isEqualTo(1);
        assertThat(output).contains("restore the row 'faults'");
    }

    @Test
    void theThousandthAttemptFollowsTheOthers() throws Exception {
        commit(SEARCHED);
        qualify();
        shell("cd ../kept/attempts; mv 001-all 999-all");

        assertThat(qualify("--search", ANOMALY)).isEqualTo(1);

        assertThat(output).contains("faults 1000 failed");
    }

    @Test
    void aCampaignDependsOnItsOwnClassAndItsRunnersBuild() throws Exception {
        commit("all - no tests *\nfaults - no chaos campaign\nqueue - no recovery method QueueTest\n");
        qualify("faults", "queue", GOOD);

        change("chaos-tests/pom.xml");
        change("tests/integration/src/test/java/mirror/QueueTest.java");
        qualify("--report");

        assertThat(output).contains("faults - missing", "queue - missing");
    }

    @Test
    void gitHidesNeitherAClassNorAnEdit() throws Exception {
        commit("first - no tests one/*\nsecond - no tests two/*\n");
        shell("git update-index --assume-unchanged .gitignore");
        assertThat(qualify()).isEqualTo(2);

        shell("git update-index --no-assume-unchanged .gitignore; mkdir -p three/src/test/java;"
                + " touch three/src/test/java/$(printf '\\303\\204')Test.java; git add .");
        commit();
        assertThat(qualify()).isEqualTo(2);
        assertThat(output).contains("no row of build/qualify-parts runs");
    }

    @Test
    void aRunningAttemptHoldsItsCheckoutAndTheVerdict() throws Exception {
        commit(TWO_PARTS);
        qualify();
        Process process = startWaiting("RESULT=");
        try {
            assertThat(qualify("QUALIFY_DIR=" + directory + "/other")).isEqualTo(2);
            assertThat(qualify("--report")).isEqualTo(1);
        } finally {
            process.destroy();
            process.waitFor();
        }
    }

    @Test
    void aPartThatFailsAfterItsScriptWasKilledHasFailedInEveryClone() throws Exception {
        commit(SEARCHED);
        shell("git clone -q . ../clone");
        // The stand-in's ancestors are the part, "timeout" and the script.
        String kill = "up() { cut -d' ' -f4 /proc/$1/stat; }; kill -KILL $(up $(up $PPID))";
        String ended = "flock ../kept/attempts/lock flock build true; ";

        qualify("--search", "CHAOS=" + kill + "; exit 1");
        shell(ended);
        qualify("all", FAILURE, "AFTER=" + kill);
        shell(ended + "QUALIFY_DIR=../kept PATH=../bin:$PATH ../clone/build/qualify --report || true");

        assertThat(kept("001-faults/result")).contains("failed", "exit code 1");
        assertThat(kept("002-all/result")).contains("failed", "OneTest");
    }

    @Test
    void aPartThatACommandLeavesOutIsRefusedEvenInALastRowWithoutANewline() throws Exception {
        commit("first - no tests one/*\nall - no tests *");

        assertThat(qualify("all", "--search")).isEqualTo(2);

        assertThat(output).contains("build/search does not run the part all");
    }

    private String seedOf(String attempt) throws IOException {
        return kept(attempt + "/start").split(" ", -1)[1];
    }

    @Test
    void aRerunDoesNotEraseAFailure() throws Exception {
        commit("all - no tests *\n");

        assertThat(qualify(FAILURE, "AFTER=exit 1")).isEqualTo(1);
        assertThat(qualify("all")).isEqualTo(1);

        assertThat(output).contains("all 001 failed", "OneTest", "all 002 passed", "NOT qualified");
        assertThat(kept("001-all/one/surefire-reports/TEST-a.OneTest.xml")).contains("lost");
    }

    @Test
    void aSkippedTestOrAClassThatRanNothingIsNoPass() throws Exception {
        commit("all - no tests *\nempty - no tests *\n");

        qualify("RESULT=<skipped type=\"Aborted\"><![CDATA[Aborted: Assumption failed: run build/install-kafka");
        assertThat(qualify("all", "AFTER=echo >one/target/surefire-reports/TEST-a.TwoTest.xml"))
                .isEqualTo(1);
        qualify("all", "AFTER=echo >one/target/surefire-reports/TEST-a.HeirOfATagTest.xml");

        assertThat(output)
                .containsPattern("all 004 incomplete .* no test of HeirOfATagTest ran")
                .containsPattern("all 001 incomplete .* skipped: run build/install-kafka")
                .containsPattern("empty 002 incomplete .* nothing ran")
                .containsPattern("all 003 incomplete .* no test of TwoTest ran");
    }

    @Test
    void aChangedCheckoutOrATestWithoutAPartIsRefused() throws Exception {
        commit(TWO_PARTS);

        assertThat(qualify("AFTER=touch new-file")).isEqualTo(2);
        assertThat(kept("001-first/result")).contains("incomplete", "the checkout changed");
        assertThat(qualify("--report")).isEqualTo(2);
        assertThat(output).contains("differs from its commit");

        commit("first - no tests one/*\n");
        assertThat(qualify()).isEqualTo(2);
        assertThat(output).contains("two/src/test/java/a/TwoTest.java");
    }

    @Test
    void aChangeThatIsUndoneDuringAPartIsNoPass() throws Exception {
        commit(TWO_PARTS);

        qualify("first", "AFTER=echo x >>one/src/test/java/a/OneTest.java; git checkout -q one");
        qualify("rest", "BUILD=echo >>.gitignore; git checkout -q .gitignore");

        assertThat(output)
                .containsPattern("first 001 incomplete .* the checkout changed")
                .containsPattern("rest 002 incomplete .* the checkout changed");
    }

    @Test
    void aPartReusesOnlyWhatEarlierPartsHaveBuilt() throws Exception {
        commit(TWO_PARTS);
        write("repo/one/target/foreign", "");

        qualify("first", "rest", "AFTER=ls one/target; touch one/target/own");
        write("repo/one/target/foreign", "");
        qualify("rest", "AFTER=ls one/target");

        assertThat(kept("001-first/log")).doesNotContain("foreign");
        assertThat(kept("002-rest/log")).contains("\nown\n");
        assertThat(kept("003-rest/log")).doesNotContain("foreign");
        assertThat(Files.readAllLines(directory.resolve("builds"))).hasSize(2);
    }

    @Test
    void aFailureThatWasOnlyPrintedIsFinal() throws Exception {
        commit(TWO_PARTS);

        qualify("first", "AFTER=echo '[ERROR] Tests run: 2, Failures: 1'; echo '[ERROR] Could not transfer'; exit 1");
        qualify("rest", "AFTER=echo 'VIOLATION seed 7: lost' >one/target/surefire-reports/a-output.txt");

        assertThat(output).contains("first 001 failed", "rest 002 failed");
    }

    @Test
    void aShortenedCampaignShowsItsAmountAndDoesNotQualify() throws Exception {
        commit("all - no tests *\nseeds 15 30 simulate --swarm\n");

        assertThat(qualify("--minutes", "2", "CHAOS=echo 100 seeds done; echo 123 seeds, 0 failed"))
                .isEqualTo(1);

        assertThat(output)
                .contains("all 001 passed")
                .containsPattern("seeds 002 shortened .* 123 seeds \\d+ \\w+ needs 15");
        assertThat(kept("002-seeds/log")).containsPattern("chaos simulate --minutes 2 --first \\d+ --swarm");
    }

    @Test
    void aLongSoakGetsItsMinutesAndALaterLimit() throws Exception {
        commit("all - no tests *\nleaks 60 60 chaos soak --churn\n");

        qualify("leaks", "CHAOS=echo 1 runs: 1 good; xargs -0 </proc/$(cut -d\" \" -f4 /proc/$PPID/stat)/cmdline");

        assertThat(kept("001-leaks/log"))
                .containsPattern("chaos soak --churn .* --minutes=60")
                .contains("timeout --kill-after=60 4200 ");
    }

    @Test
    void anInvalidChaosRunMayBeRepeatedButAnAnomalyIsFinal() throws Exception {
        commit("all - no tests *\nfaults - - chaos campaign\n");

        qualify("faults", "CHAOS=echo Commit 1; " + ONE_INVALID + "; exit 1");
        qualify("faults", "CHAOS=echo 2 runs: 0 good, 1 with anomalies, 1 invalid, 0 broken off; exit 1");

        assertThat(output)
                .contains("faults 001 incomplete", "faults 002 failed", "Add a failing seed to ChaosSelectionTest");
    }

    @Test
    void anInvalidChaosRunDoesNotExcuseARunnerThatCrashesLater() throws Exception {
        commit("all - no tests *\nfaults - - chaos campaign\n");

        qualify("faults", "CHAOS=" + ONE_INVALID + "; echo java.lang.OutOfMemoryError; exit 1");

        assertThat(output).contains("faults 001 failed");
    }

    @Test
    void anInterruptionIsShownButHidesNoFailure() throws Exception {
        commit(TWO_PARTS);

        for (String result : List.of("RESULT=", FAILURE)) {
            Process process = startWaiting(result);
            process.destroy();
            assertThat(finish(process)).isEqualTo(1);
        }

        assertThat(output).contains("first 001 interrupted", "first 002 failed");
        assertThat(ProcessHandle.of(Long.parseLong(
                        Files.readString(directory.resolve("pid")).strip())))
                .isEmpty();
    }

    @Test
    @Tag("full")
    void aKilledAttemptBlocksOthersUntilItsPartEndsAndKeepsItsFailure() throws Exception {
        commit(TWO_PARTS);
        Process process = startWaiting(FAILURE);
        List<ProcessHandle> part = process.descendants().toList();
        try {
            process.destroyForcibly().waitFor();
            assertThat(qualify()).isEqualTo(2);
            qualify("--report");
            assertThat(output).contains("first 001 running");
        } finally {
            part.forEach(ProcessHandle::destroyForcibly);
        }
        Shell.run("sh", "-c", "flock \"$0\"/kept/*/lock true", directory.toString());

        assertThat(qualify()).isEqualTo(1);
        assertThat(output).contains("first 001 failed", "rest 002 passed");
    }

    @Test
    @Tag("full")
    void aPartThatHangsFails() throws Exception {
        commit(TWO_PARTS);

        qualify("first", "LIMIT=1", "AFTER=exec tail -f /dev/null");

        assertThat(output).containsPattern("first 001 failed .* exceeded the time limit");
    }
}
