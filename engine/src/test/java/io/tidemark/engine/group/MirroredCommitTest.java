// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.PartitionKey;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A mirror's commit may arrive after a client's, whatever the mirror saw when it decided. */
class MirroredCommitTest {
    private static final PartitionKey KEY = new PartitionKey(new UUID(1, 1), 0);

    private final GroupDraft draft = new GroupDraft(Group.nothing("g"), any -> true);

    @Test
    void replacesMirroredOffsetsButNotAClientsCommit() {
        assertThat(commit(5, CommittedOffset.MIRRORED, -1)).isEqualTo(5);
        assertThat(commit(2, CommittedOffset.MIRRORED, -1)).isEqualTo(2);
        assertThat(commit(0, -1, -1)).isZero();
        assertThat(commit(9, CommittedOffset.MIRRORED, -1)).isZero();
    }

    @Test
    void replacesAClientsCommitFromBeforeASwitchover() {
        commit(7, 3, -1);
        assertThat(commit(9, CommittedOffset.MIRRORED, 6)).isEqualTo(7);
        assertThat(commit(9, CommittedOffset.MIRRORED, 7)).isEqualTo(9);
    }

    @Test
    void outlastsAnOutageOfTheLinkAndExpiresOnlyLongAfterTheFailover() {
        commit(5, CommittedOffset.MIRRORED, -1);
        TreeSet<UUID> ids = new TreeSet<>(Set.of(KEY.topicId()));
        for (long wallMs = 0; wallMs <= 1_040; wallMs += 10) {
            OffsetChanges.expire(draft, new GroupTopics(new TreeMap<>(), ids, ids), 100, wallMs);
        }
        GroupTopics promoted = new GroupTopics(new TreeMap<>(), ids);
        OffsetChanges.expire(draft, promoted, 100, 1_090);
        assertThat(draft.group().offsets())
                .containsEntry(KEY, new CommittedOffset(5, CommittedOffset.MIRRORED, "", 1_000));
        OffsetChanges.expire(draft, promoted, 100, 1_100);
        assertThat(draft.group().offsets()).isEmpty();
    }

    private long commit(long offset, int leaderEpoch, long replacesUpTo) {
        OffsetChanges.commit(
                draft,
                new GroupRequest.Commit(
                        "g",
                        "",
                        "",
                        0,
                        0,
                        OptionalInt.empty(),
                        new TreeMap<>(Map.of(KEY, new CommittedOffset(offset, leaderEpoch, "", 0))),
                        new TreeMap<>(Map.of(KEY, replacesUpTo))));
        return Objects.requireNonNull(draft.group().offsets().get(KEY)).offset();
    }
}
