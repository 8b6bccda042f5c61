// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.WriteAccess.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Each round of the arrival floor costs a fetch by every follower. */
class LongPollCompletenessTest {
    private static final long WALL_MS = 50_000;
    private static final long POLL_MS = 2_500;
    private static final long READER = 99;

    private final ReplicaFixture node = ReplicaFixture.overEmptyLog();

    @Test
    void aLongPollEndsWithARecentPromiseAfterFewRounds() {
        node.replica.onWallClock(WALL_MS);
        node.assign(assigned().isr(1, 2).mode(Mode.PRODUCE));
        node.fetch(new FetchInput.Consumer(
                READER, 0, 1_000, 1, OptionalInt.empty(), POLL_MS, List.of(), true, OptionalInt.empty()));
        List<Effect> effects = new ArrayList<>();
        long floorMs = 0;
        int rounds = 0;
        while (node.nowMs < POLL_MS) {
            Effect.ServeFetch served = served(node.fetch(node.fetchOf(2, 0).floor(floorMs)));
            if (served.arrivalFloorMs() > floorMs) {
                floorMs = served.arrivalFloorMs();
                rounds++;
            }
            node.nowMs += 10;
            node.replica.onWallClock(WALL_MS + node.nowMs);
            effects.clear();
            node.replica.onTick(node.nowMs, effects::add);
        }

        assertThat(served(effects).replyToken()).isEqualTo(READER);
        assertThat(served(effects).completeUntilMs()).isGreaterThan(WALL_MS + POLL_MS - 150);
        assertThat(rounds).isLessThanOrEqualTo(5);
    }

    private static Effect.ServeFetch served(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.ServeFetch.class::isInstance)
                .map(Effect.ServeFetch.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
