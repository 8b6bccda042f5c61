// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;

class PeerExitsTest {
    private static final Status REFUSED = Status.UNAVAILABLE.withCause(new ConnectException());

    private final PeerExits exits = new PeerExits();

    @Test
    void aPeerHasExitedFromAClosedAndThenRefusedConnectionUntilItResponds() {
        exits.onFailure(2, Status.UNAVAILABLE);
        assertThat(exits.hasExited(2)).isFalse();

        exits.onFailure(2, REFUSED);
        assertThat(exits.hasExited(2)).isTrue();

        exits.onResponse(2, 0);
        assertThat(exits.hasExited(2)).isFalse();
    }

    @Test
    void aRefusalAfterASilenceMayComeFromAFirewall() {
        exits.onFailure(2, Status.DEADLINE_EXCEEDED);
        exits.onFailure(2, REFUSED);
        exits.onFailure(3, Status.UNAVAILABLE.withCause(new ConnectTimeoutException()));

        assertThat(exits.hasExited(2)).isFalse();
        assertThat(exits.hasExited(3)).isFalse();
    }
}
