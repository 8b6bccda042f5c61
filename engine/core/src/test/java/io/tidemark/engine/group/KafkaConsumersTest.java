// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static io.tidemark.engine.group.CoordinatorRig.commit;
import static io.tidemark.engine.group.CoordinatorRig.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.GroupReply.Reconciled;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KafkaConsumersTest {
    private final CoordinatorRig rig = new CoordinatorRig();

    @Test
    void aRegexSurvivesFailoverAndMatchesNewTopics() {
        assertThat(join("c", "").assignment()).hasSize(6);
        rig.failOver(false);
        var unchanged = heartbeat(new Identity("c", "", 2), null, null);
        assertThat(rig.call(unchanged)).isEqualTo(new Reconciled(2, null));
        rig.topics(new TestTopics().with("a", 6).with("ab", 2).with("b", 1));
        assertThat(((Reconciled) rig.call(unchanged)).assignment()).hasSize(8);
    }

    @Test
    void aCostlyRegexFailsOnlyItsMember() {
        join("c", "");
        var usual = heartbeat(new Identity("costly", "", 0), ".*", new TreeSet<>());
        var costly = new KafkaGroupRequest.ConsumerHeartbeat(
                "g", usual.caller(), usual.update(), usual.owned(), regex -> topic -> {
                    throw new CostlyRegexException("too slow");
                });
        assertThat(rig.call(costly)).isEqualTo(new GroupReply.Failed(GroupError.INVALID_REQUEST, "too slow"));
        assertThat(rig.call(heartbeat(new Identity("c", "", 2), null, null))).isEqualTo(new Reconciled(2, null));
    }

    @Test
    void aStaticMemberIsReplacedOnlyAfterItLeft() {
        Reconciled first = join("old", "pod");
        assertThat(rig.error(heartbeat(new Identity("new", "pod", 0), "a.*", new TreeSet<>())))
                .isEqualTo(GroupError.UNRELEASED_INSTANCE);
        rig.call(heartbeat(new Identity("old", "pod", -2), null, null));
        assertThat(join("new", "pod")).isEqualTo(first);
        assertThat(rig.error(heartbeat(new Identity("old", "pod", 2), null, null)))
                .isEqualTo(GroupError.FENCED_INSTANCE);
    }

    @Test
    void aCommitIsCheckedAgainstTheEpochAndNotAgainstOwnership() {
        join("owner", "");
        assertThat(join("other", "").assignment()).isEmpty();
        assertThat(rig.error(commit(new Identity("other", "", 3), 1))).isEqualTo(GroupError.NONE);
        assertThat(rig.error(commit(new Identity("other", "", 2), 2))).isEqualTo(GroupError.STALE_MEMBER_EPOCH);
        assertThat(rig.error(commit(new Identity("", "", -1), 3))).isEqualTo(GroupError.UNKNOWN_MEMBER);
    }

    private Reconciled join(String memberId, String instanceId) {
        return (Reconciled) rig.call(heartbeat(new Identity(memberId, instanceId, 0), "a.*", new TreeSet<>()));
    }
}
