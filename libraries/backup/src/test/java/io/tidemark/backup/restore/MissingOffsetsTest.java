// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A restore into a new cluster knows from the backup which groups read its topics later. */
class MissingOffsetsTest {
    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic orders = source.create("orders", 2);
    private final RestoreOptions earlier;

    MissingOffsetsTest() {
        orders.write(0, 1);
        orders.write(1, 1);
        earlier = RestoreOptions.defaults().withTime(orders.commit("billing", 0, 1));
    }

    @Test
    void groupsThatCommitOnlyLaterStartAtTheRestoredRecords() {
        orders.commit("billing", 1, 1);
        orders.commit("audit", 0, 1);
        orders.commit("audit", 1, 1);
        source.create("other", 1).commit("stranger", 0, 0);
        orders.commit("deleted", 0, 1);
        orders.commit("deleted", 0, -1);
        source.backUp();

        assertThat(offsets(plan(earlier)))
                .containsExactly("audit orders-0 0", "audit orders-1 0", "billing orders-0 1", "billing orders-1 0");
        assertThat(plan(earlier).omissions()).isEmpty();
        assertThat(PlanNotes.warnings(plan(earlier)))
                .filteredOn(text -> text.contains("billing"))
                .singleElement()
                .asString()
                .contains("audit, billing", "oldest restored record");
        assertThat(PlanNotes.warnings(plan(RestoreOptions.defaults()))).isEmpty();
    }

    @Test
    void theGroupsOfADeletedTopicGetOffsetsAlthoughTheirOffsetsWentWithIt() {
        source.backUp();
        orders.commit("audit", 0, 1);
        orders.delete();
        orders.commit("audit", 0, -1);
        source.backUp();

        assertThat(offsets(plan(earlier))).contains("audit orders-0 0");
    }

    @Test
    void theGroupsOfALaterTopicOfThatNameGetOffsets() {
        source.backUp();
        orders.name = "aside";
        source.create("orders", 2).commit("audit", 1, 0);
        source.backUp();

        assertThat(offsets(plan(earlier))).contains("audit orders-1 0");
    }

    @Test
    void aPartitionThatTheGroupHasNeverCommittedInIsOnlyAWarning() {
        source.backUp();

        assertThat(plan(earlier).omissions()).isEmpty();
        assertThat(PlanNotes.warnings(plan(earlier))).singleElement().asString().contains("billing", "orders-1");
    }

    @Test
    void aCopyADrillAndARestoreWithoutGroupsLeaveNothingOut() {
        orders.commit("audit", 0, 1);
        source.backUp();

        assertThat(plan(earlier.withRename("orders", "copy")).omissions()).isEmpty();
        assertThat(PlanNotes.warnings(plan(earlier.withScratchPrefix("drill."))))
                .isEmpty();
        assertThat(plan(earlier.with(RestoreOptions.Flag.SKIP_GROUPS)).omissions())
                .isEmpty();
        assertThat(offsets(plan(earlier.with(RestoreOptions.Flag.SKIP_GROUPS)))).isEmpty();
    }

    private static List<String> offsets(RestorePlan plan) {
        List<String> lines = new ArrayList<>();
        plan.groups()
                .forEach((group, offsets) -> offsets.forEach(
                        (partition, offset) -> lines.add(group + " " + partition + " " + offset.offset())));
        return lines;
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options).plan();
    }
}
