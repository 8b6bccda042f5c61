// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JournalTrimTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTrimThatCountsAsFlushedSurvivesAPowerCut(boolean isKilledFirst, @TempDir Path directory) throws IOException {
        JournaledStore store = new JournaledStore(directory, 4 << 20);
        try {
            store.enlist(0);
            for (int i = 0; i < 5; i++) {
                store.append(0, 100, 1000);
                assertThat(store.commit(0)).isTrue();
            }
            store.log(0).flush();
            store.log(0).trimTo(3);
            assertThat(store.log(0).flushedStartOffset()).isZero();
            if (isKilledFirst) {
                store.kill();
                store.start();
            } else {
                store.commit(0);
            }
            assertThat(store.log(0).flushedStartOffset()).isEqualTo(3);
            store.cutPower();
            store.start();
            assertThat(store.log(0).logStartOffset()).isEqualTo(3);
        } finally {
            store.close();
        }
    }
}
