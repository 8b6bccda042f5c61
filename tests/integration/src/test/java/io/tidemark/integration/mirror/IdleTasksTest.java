// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import org.junit.jupiter.api.Test;

class IdleTasksTest {
    private static final String FOUND = """
            WARN stream-thread [app-standby_1-StreamThread-1] Encounter corrupted task 0_2, will group it
            WARN stream-thread [app-standby_1-StreamThread-1] Encounter corrupted task 0_1, will group it
            """;

    @Test
    void aCorruptedTaskThatItsInstanceDoesNotRebuildIsIdle() {
        assertThat(IdleTasks.in(FOUND + rebuilt(1, "0_2") + rebuilt(2, "0_1")))
                .extracting(IdleTasks.Task::instance, IdleTasks.Task::id)
                .containsExactly(tuple("app-standby/1", "0_1"));
    }

    /** A store that is wrong in these cases still fails {@link StreamsStateTest}. */
    @Test
    void aTaskThatWasRebuiltOrNeverFoundCorruptedIsNot() {
        assertThat(IdleTasks.in(FOUND + rebuilt(1, "0_2, 0_1"))).isEmpty();
        assertThat(IdleTasks.in("start app-standby/1 1 5\nstore app-standby/1 {1=2}\n"))
                .isEmpty();
    }

    private static String rebuilt(int instance, String tasks) {
        return "WARN stream-thread [app-standby_" + instance + "-StreamThread-1] Detected the states of tasks [" + tasks
                + "] are corrupted.\n";
    }
}
