// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.mirror.LinkStatus.Tail;
import io.tidemark.v1.MirrorTail;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkStatusTest {
    @Test
    void unmirroredRecordsAreListedWithoutThoseThatSurvived() {
        MirrorTail.Builder tail = MirrorTail.newBuilder()
                .setTopic("t")
                .setKeptAs("kept")
                .setForkOffset(2)
                .setEndOffset(9);
        tail.addMirroredBuilder().setStartOffset(4).setEndOffset(6);
        tail.addMirroredBuilder().setStartOffset(7).setEndOffset(9);

        assertThat(Tail.of(List.of(tail.build())))
                .containsExactly(new Tail("t", 0, 2, 4, "kept"), new Tail("t", 0, 6, 7, "kept"));
    }
}
