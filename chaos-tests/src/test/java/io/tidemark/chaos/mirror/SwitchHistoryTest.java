// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.mirror.MirrorHistory.Entry;
import io.tidemark.chaos.mirror.SwitchHistory.Cluster;
import io.tidemark.chaos.mirror.SwitchHistory.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each check of a switch rejects a history that breaks it. */
class SwitchHistoryTest {
    private static final Write OLD = new Write(Cluster.OLD, 0, 0, 10, 100, 250);
    private static final Write NEW = new Write(Cluster.NEW, 0, 1, 11, 150, 200);
    private static final Entry FIRST = new Entry(0, 10, 1);
    private static final Entry SECOND = new Entry(1, 11, 2);

    private final SwitchHistory history = new SwitchHistory();

    @Test
    void onlyAWriteSentAfterTheNewSourcesFirstShowsTwoWriters() {
        history.acknowledged(OLD);
        history.acknowledged(NEW);
        assertThat(history.secondWriter()).isEmpty();

        Write late = new Write(Cluster.OLD, 0, 1, 12, 201, 300);
        history.acknowledged(late);
        assertThat(history.secondWriter()).contains(late);
    }

    @Test
    void onlyTheOldSourcesWritesMayBeInATail() {
        history.acknowledged(OLD);
        history.acknowledged(NEW);
        assertThat(history.lost(log(FIRST, SECOND), log())).isEmpty();
        assertThat(history.lost(log(SECOND), log(FIRST))).isEmpty();
        assertThat(history.lost(log(new Entry(0, 99, 1), SECOND), log())).contains(OLD);
        assertThat(history.lost(log(FIRST), log(SECOND))).contains(NEW);
    }

    private static List<List<Entry>> log(Entry... entries) {
        return List.of(List.of(entries));
    }
}
