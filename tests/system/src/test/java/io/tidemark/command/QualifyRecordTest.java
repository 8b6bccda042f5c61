// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The committed record takes a qualification to another machine. */
@Timeout(120)
@Tag("ci")
class QualifyRecordTest extends QualifyFixture {
    private void saveAndChangeMachine() throws Exception {
        assertThat(qualify("--save")).as(output).isZero();
        commit();
        shell("rm -r ../kept");
    }

    private String saved() throws Exception {
        return Files.readString(directory.resolve("repo/build/qualify-record"));
    }

    @Test
    void anotherMachineRunsOnlyTheMissingPartsAndAThirdSeesTheResult() throws Exception {
        commit(TWO_PARTS);
        qualify("first");
        saveAndChangeMachine();

        assertThat(qualify("--report")).isEqualTo(1);
        assertThat(qualify()).isZero();
        assertThat(output)
                .contains("first 001 passed", "1 tests", "rest 002 passed")
                .doesNotContain(" 003 ");

        saveAndChangeMachine();
        assertThat(qualify("--report")).isZero();
    }

    @Test
    void aFailureStandsOnAnotherMachineUntilItsSeedPassesAfterAChange() throws Exception {
        commit(TWO_PARTS);
        qualify("first", FAILURE);
        saveAndChangeMachine();

        assertThat(qualify("first", "rest")).isEqualTo(1);
        assertThat(output).contains("first 001 failed", "first 002 passed", "Failed attempts: 1");
        saveAndChangeMachine();

        change("two/src/main/java/a/Product.java");
        saveAndChangeMachine();
        assertThat(saved()).contains("|failed|").doesNotContain("|passed|");

        assertThat(qualify()).isZero();
        assertThat(output).contains("(replay)", "Cleared: 001-first");
        saveAndChangeMachine();
        assertThat(saved()).doesNotContain("|failed|");
    }

    @Test
    void aChangeOfTheProductVoidsTheRecordedPasses() throws Exception {
        commit(TWO_PARTS);
        qualify();
        saveAndChangeMachine();

        change("two/src/main/java/a/Product.java");

        assertThat(qualify("--report")).isEqualTo(1);
        assertThat(output).contains("first - missing", "rest - missing");
    }

    @Test
    void aDamagedLineIsRefusedAndNotSkipped() throws Exception {
        commit(TWO_PARTS);
        qualify("first", FAILURE);
        saveAndChangeMachine();
        write("repo/build/qualify-record", saved().replace("|failed|", "|fai"));
        commit();

        assertThat(qualify()).isEqualTo(2);

        assertThat(output).contains("line 2 of build/qualify-record is no attempt");
    }
}
