// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PathWatchTest {
    private final List<Integer> reconnected = new ArrayList<>();
    private boolean isSilent = true;
    private boolean hasPath = true;
    private final PathWatch watch = new PathWatch(
            () -> Map.of(2, new Endpoint("voter2", 9093)), nodeId -> isSilent, endpoint -> hasPath, reconnected::add);

    @AfterEach
    void close() {
        watch.close();
    }

    @Test
    void aVoterIsReconnectedOnceWhenItsPathReturnsEvenIfItWasHeardFirst() {
        hasPath = false;
        watch.check();
        assertThat(reconnected).isEmpty();

        hasPath = true;
        isSilent = false;
        watch.check();
        watch.check();

        assertThat(reconnected).containsExactly(2);
    }

    @Test
    void aSlowVoterKeepsItsConnections() {
        watch.check();
        watch.check();

        assertThat(reconnected).isEmpty();
    }
}
