// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.request.Permission;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PendingEventsTest {
    private final PendingEvents pending = new PendingEvents();

    @Test
    void oneUsersChangesLeaveRoomForThoseOfOthers() {
        String line = "x".repeat(1_000);
        assertThat(IntStream.range(0, 5_000).mapToObj(i -> pending.addChange("User:greedy", line)))
                .endsWith(false);

        assertThat(IntStream.range(0, 100).mapToObj(i -> pending.addChange("User:admin", line)))
                .containsOnly(true);
        pending.takeChanges();
        assertThat(pending.addChange("User:greedy", line)).isTrue();
    }

    @Test
    void oneUsersDenialsFromManyHostsLeaveRoomForAnotherOnTheSameHost() {
        assertThat(IntStream.range(0, 5_000).mapToObj(i -> deny("User:greedy", "10.0.0." + i / 200, i)))
                .endsWith(false);

        assertThat(IntStream.range(0, 50).mapToObj(i -> deny("User:tenant", "10.0.0.0", i)))
                .containsOnly(true);
    }

    private boolean deny(String principal, String host, int topic) {
        return pending.addDenial(new PendingEvents.Denial(
                new PendingEvents.Caller(principal, host, "grpc"), Permission.TOPIC_READ, "t" + topic, true));
    }
}
