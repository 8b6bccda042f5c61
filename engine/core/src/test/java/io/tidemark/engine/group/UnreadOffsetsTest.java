// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.engine.memory.Account;
import io.tidemark.metadata.image.PartitionKey;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The offsets of a stopped group after the retention time. */
class UnreadOffsetsTest {
    private static final PartitionKey KEY = TestTopics.key("a", 0);
    private static final long OVERDUE_MS = 2_000_000;

    private final CoordinatorRig rig =
            new CoordinatorRig(new GroupBudget(64 << 10, 1, (held, used, capacity) -> true, Account.ALONE), 0);

    @BeforeEach
    void keepUnread() {
        rig.coordinator().keepingUnreadOffsets(true);
    }

    @ParameterizedTest
    @CsvSource({"0, 11, true", "50, 60, true", "0, 10, false", "0, 5, false", "60, 60, false"})
    void anOffsetStaysOnlyWhileRecordsAfterItAreUnread(long startOffset, long endOffset, boolean stays) {
        commit("g", new CommittedOffset(10, -1, "", 0));
        pass(OVERDUE_MS);
        assertThat(rig.coordinator().takeWantedRanges()).containsExactly(KEY);

        rig.ranges(Map.of(KEY, new LogRange(startOffset, endOffset)));

        assertThat(rig.group().offsets().containsKey(KEY)).isEqualTo(stays);
    }

    @Test
    void anOffsetStaysWhileTheEndIsUnknownAndEachCheckAsksAgain() {
        commit("g", new CommittedOffset(10, -1, "", 0));
        for (int check = 0; check < 3; check++) {
            pass(OVERDUE_MS);
            assertThat(rig.coordinator().takeWantedRanges()).containsExactly(KEY);
            rig.ranges(Map.of());
        }

        assertThat(rig.group().offsets()).containsOnlyKeys(KEY);
    }

    @Test
    void aCommitDuringTheQueryKeepsTheOffset() {
        commit("g", new CommittedOffset(10, -1, "", 0));
        pass(OVERDUE_MS);
        commit("g", new CommittedOffset(10, -1, "", OVERDUE_MS));

        rig.ranges(Map.of(KEY, new LogRange(0, 10)));

        assertThat(rig.group().offsets()).containsOnlyKeys(KEY);
    }

    @Test
    void theOffsetsOfADeletedTopicExpire() {
        commit("g", new CommittedOffset(10, -1, "", 0));
        rig.topics(new TestTopics().with("other", 1));

        pass(OVERDUE_MS);

        assertThat(rig.group().offsets()).isEmpty();
    }

    @Test
    void aCommitsOwnRetentionTimeKeepsItsMeaning() {
        commit("g", new CommittedOffset(10, -1, "", 0, 5_000));

        pass(OVERDUE_MS);

        assertThat(rig.group().offsets()).isEmpty();
    }

    @Test
    void theOldestGroupsMakeRoomWhenTheMemoryIsNearlyFull() {
        int count = 0;
        // Later names have older commits.
        while (commit("g" + (1_000 + count), new CommittedOffset(10, -1, "", 1_000 - count)) == GroupError.NONE) {
            count++;
        }

        pass(OVERDUE_MS);

        assertThat(rig.log().byId()).containsKey("g1000").doesNotContainKey("g" + (999 + count));
        assertThat(rig.log().byId().size()).isGreaterThan(count * 3 / 4);
        assertThat(commit("new", new CommittedOffset(10, -1, "", OVERDUE_MS))).isEqualTo(GroupError.NONE);
    }

    private GroupError commit(String groupId, CommittedOffset offset) {
        return rig.error(new KafkaGroupRequest.CommitOffsets(
                groupId, new Identity("", "", -1), new TreeMap<>(Map.of(KEY, offset)), true));
    }

    private void pass(long ms) {
        rig.pass(ms);
        rig.commitAll();
    }
}
