// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.repair.Selection;
import io.tidemark.text.Times;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SelectionOptionsTest {
    private static final long NOW_MS = Times.parseEpochMillis("2026-01-31T12:00Z");

    private static Selection parse(String line) {
        return picocli.CommandLine.populateCommand(new SelectionOptions(), ("orders " + line).split(" "))
                .parse(NOW_MS);
    }

    @Test
    void acceptsTheTimesOfARestoreAndRelativeOnes() {
        for (String from :
                List.of("-1h", "-60m", "2026-01-31T11:00Z", "2026-01-31T12:00+01:00", "" + (NOW_MS - 3_600_000))) {
            assertThat(parse("--from " + from + " --to now --producer none,7"))
                    .isEqualTo(Selection.ofTimes(NOW_MS - 3_600_000, NOW_MS, Set.of(-1L, 7L)));
        }
    }

    @Test
    void offsetsAreInclusive() {
        assertThat(parse("--partition 0 --offsets 5")).isEqualTo(Selection.ofOffsets(5, 6, Set.of()));
        assertThat(parse("--partition 0 --offsets 5-7")).isEqualTo(Selection.ofOffsets(5, 8, Set.of()));
    }

    @Test
    void explainsBadInput() {
        Map.of(
                        "--from -1h", "either with --from and --to",
                        "--offsets 5", "with --partition and --offsets",
                        "--partition 0 --offsets 5 --from -1h --to now", "either",
                        "--partition 0 --offsets 7-5", "such as 100-199",
                        "--partition 0 --offsets 99999999999999999999", "such as 100-199",
                        "other --partition 0 --offsets 5", "exactly one topic",
                        "--from 10:00 --to now", "--from must be a time",
                        "--from -1h --to -2h", "is after --to",
                        "--from -1h --to 2026-02-01", "in the future",
                        "--from -1h --to now --producer billing", "the plan lists the ids")
                .forEach((line, message) -> assertThatThrownBy(() -> parse(line))
                        .as(line)
                        .isInstanceOf(CommandException.class)
                        .hasMessageContaining(message));
    }
}
