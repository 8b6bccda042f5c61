// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OffsetExpiryTest {
    private static final GroupTopics TOPICS =
            new TestTopics().with("a", 6).with("wide", 1).build();
    private static final long DAY_MS = 86_400_000;

    private final CoordinatorRig rig = new CoordinatorRig();

    @Test
    void aLiveKafkaGroupLosesOnlyTheOffsetsOfTopicsThatItNoLongerReads() {
        commit(new CommittedOffset(1, -1, "", 0));
        rig.call(CoordinatorRig.heartbeat(new Identity("c", "", 0), "a", new TreeSet<>()));
        assertThat(expiredAt(DAY_MS - 1).offsets()).hasSize(2);
        assertThat(expiredAt(DAY_MS).offsets()).containsOnlyKeys(TestTopics.key("a", 0));
    }

    @Test
    void theRetentionTimeOfAnIdleTopicCountsFromWhenItsReaderLeft() {
        commit(new CommittedOffset(1, -1, "", 0));
        stayAlive("a|wide", 1_100);
        stayAlive("a", 900);
        assertThat(rig.group().offsets()).hasSize(2);
        stayAlive("a", 300);
        assertThat(rig.group().offsets()).containsOnlyKeys(TestTopics.key("a", 0));
    }

    @Test
    void aLiveGroupKeepsTheOffsetsThatAMirrorCopied() {
        commit(new CommittedOffset(1, CommittedOffset.MIRRORED, "", 0));
        rig.call(CoordinatorRig.heartbeat(new Identity("c", "", 0), "a", new TreeSet<>()));
        assertThat(expiredAt(DAY_MS).offsets()).hasSize(2);
    }

    /** The rig's retention time is 1,000 s. */
    private void stayAlive(String regex, int seconds) {
        rig.topics(new TestTopics().with("a", 6).with("wide", 1));
        for (int passed = 0; passed < seconds; passed += 2) {
            rig.call(CoordinatorRig.heartbeat(new Identity("c", "", 0), regex, new TreeSet<>()));
            rig.pass(2_000);
        }
        rig.commitAll();
    }

    @Test
    void aCommitsOwnRetentionTimeReplacesTheBrokers() {
        commit(new CommittedOffset(1, -1, "", 0, 5_000));
        assertThat(expiredAt(4_999).offsets()).hasSize(2);
        assertThat(expiredAt(5_000).offsets()).isEmpty();
        commit(new CommittedOffset(1, -1, "", 0, 3 * DAY_MS));
        assertThat(expiredAt(2 * DAY_MS).offsets()).hasSize(2);
    }

    @Test
    void anEmptyGroupWithoutOffsetsGoesAfterTenMinutes() {
        rig.call(rig.join("", "pod", false, "range"));
        rig.call(new KafkaGroupRequest.RemoveMembers("g", List.of(new Identity("", "pod", -1))));
        assertThat(expiredAt(600_000).isNothing()).isFalse();
        assertThat(expiredAt(601_000).isNothing()).isTrue();
    }

    private void commit(CommittedOffset offset) {
        rig.call(new KafkaGroupRequest.CommitOffsets(
                "g",
                new Identity("", "", -1),
                new TreeMap<>(Map.of(TestTopics.key("a", 0), offset, TestTopics.key("wide", 0), offset)),
                true));
    }

    private Group expiredAt(long wallMs) {
        GroupDraft draft = new GroupDraft(rig.group(), any -> true);
        OffsetChanges.expire(draft, TOPICS, Map.of(), DAY_MS, wallMs, key -> false);
        return draft.group();
    }
}
