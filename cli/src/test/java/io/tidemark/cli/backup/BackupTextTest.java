// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.Window;
import org.junit.jupiter.api.Test;

class BackupTextTest {
    @Test
    void aWindowWithoutAKnownStartShowsNoDateForIt() {
        assertThat(BackupText.window(new Window(0, 1_800_000_000_000L)))
                .isEqualTo("the beginning to 2027-01-15T08:00:00.000Z");
    }
}
