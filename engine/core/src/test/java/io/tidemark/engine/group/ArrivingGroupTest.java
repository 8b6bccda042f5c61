// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.Account;
import io.tidemark.metadata.image.PartitionKey;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first rebalance of a classic group in a cluster that has taken over from another. */
class ArrivingGroupTest {
    @ParameterizedTest
    @CsvSource({"-2,true", "-1,false"})
    void onlyAGroupWithMirroredOffsetsSkipsTheInitialDelay(int leaderEpoch, boolean joinsAtOnce) {
        CoordinatorRig rig =
                new CoordinatorRig(new GroupBudget(1 << 24, 1, (held, used, capacity) -> true, Account.ALONE), 3_000);
        var offsets = Map.of(new PartitionKey(new UUID(1, 1), 0), new CommittedOffset(5, leaderEpoch, "", 0));
        rig.call(new GroupRequest.Commit(
                "g",
                "",
                "",
                0,
                0,
                OptionalInt.empty(),
                new TreeMap<>(offsets),
                new TreeMap<>(),
                Collections.emptySortedMap()));

        var joined = rig.submit(rig.join("", "", false, "range"));
        rig.commitAll();

        assertThat(joined.isDone()).isEqualTo(joinsAtOnce);
    }
}
