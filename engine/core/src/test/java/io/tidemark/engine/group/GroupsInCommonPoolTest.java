// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.FullLedger;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.security.FairShare;
import java.util.Collections;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupsInCommonPoolTest {
    private final FullLedger common = new FullLedger();
    private final GroupBudget budget =
            new GroupBudget(400_000, 1, FairShare::allows, common.ledger.claims(Budget.GROUP_OFFSETS));
    private final CoordinatorRig rig = new CoordinatorRig(budget, 0);

    private GroupError commit(int group) {
        SortedMap<PartitionKey, CommittedOffset> offsets = new TreeMap<>();
        IntStream.range(0, 20)
                .forEach(
                        partition -> offsets.put(TestTopics.key("wide", partition), new CommittedOffset(1, -1, "", 0)));
        return rig.error(new GroupRequest.Commit(
                "g" + group,
                "",
                "",
                0,
                0,
                OptionalInt.empty(),
                offsets,
                Collections.emptySortedMap(),
                Collections.emptySortedMap()));
    }

    @Test
    void aShortageElsewhereIsRetriableAndTheOwnCeilingIsNot() {
        common.fill();
        assertThat(IntStream.range(0, 20).mapToObj(this::commit))
                .startsWith(GroupError.NONE)
                .endsWith(GroupError.COORDINATOR_NOT_AVAILABLE);

        common.drain();
        assertThat(IntStream.range(0, 150).mapToObj(this::commit))
                .doesNotContain(GroupError.COORDINATOR_NOT_AVAILABLE)
                .endsWith(GroupError.STATE_LIMIT_REACHED);
    }

    @Test
    void storedGroupsLoadCommitAndCanBeDeletedWithoutRoom() {
        assertThat(IntStream.range(0, 50).mapToObj(this::commit)).containsOnly(GroupError.NONE);
        common.fill();

        rig.failOver(false);

        rig.assertBudgetMatchesLog();
        assertThat(commit(0)).isEqualTo(GroupError.NONE);
        assertThat(commit(50)).isEqualTo(GroupError.COORDINATOR_NOT_AVAILABLE);
        assertThat(rig.error(new GroupRequest.Delete("g1"))).isEqualTo(GroupError.NONE);
    }
}
