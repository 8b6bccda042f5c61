// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.Endpoint;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PathWatchTest {
    private final List<Integer> reconnected = new ArrayList<>();
    private boolean isSilent = true;
    private boolean hasPath = true;
    private Set<InetAddress> addresses = address("127.0.0.2");
    private final PathWatch watch = new PathWatch(
            () -> Map.of(2, new Endpoint("voter2", 9093)),
            nodeId -> isSilent,
            endpoint -> hasPath,
            endpoint -> addresses,
            reconnected::add);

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
    void aSilentVoterIsReconnectedOnceWhenItsNameHasANewAddress() {
        isSilent = false;
        watch.check();
        isSilent = true;
        addresses = Set.of();
        watch.check();
        assertThat(reconnected).isEmpty();

        addresses = address("127.0.0.3");
        watch.check();
        watch.check();

        assertThat(reconnected).containsExactly(2);
    }

    private static Set<InetAddress> address(String literal) {
        return PathWatch.lookUp(new Endpoint(literal, 9093));
    }

    @Test
    void aSlowVoterKeepsItsConnections() {
        watch.check();
        watch.check();

        assertThat(reconnected).isEmpty();
    }
}
