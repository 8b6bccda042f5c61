// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.transport.connection.ConnectionLimits;
import io.tidemark.wire.ConnectionKind;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WaitingConnectionsTest {
    private final AtomicInteger closed = new AtomicInteger();
    private final WaitingConnections waiting = new WaitingConnections(3, closed::incrementAndGet);

    private EmbeddedChannel connect(int host) {
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress("127.0.0." + host, 1);
            }
        };
        channel.freezeTime();
        waiting.add(channel);
        return channel;
    }

    @Test
    void theHostWithTheMostConnectionsLosesItsOldest() {
        assertThat(Stream.of(1, 2, 2, 2, 3).map(this::connect).toList())
                .map(Channel::isOpen)
                .containsExactly(true, false, false, true, true);
        assertThat(closed).hasValue(2);
    }

    @Test
    void atTheNodesLimitANewClientDisplacesOneThatHasNotLoggedIn() {
        ConnectionLimits limits = new ConnectionLimits(new MemoryLimits(320 << 10, 1 << 20), true);
        limits.makeRoomWith(waiting::evict);
        EmbeddedChannel loggedIn = connect(1);
        EmbeddedChannel idle = connect(1);
        assertThat(List.of(loggedIn, idle)).allMatch(channel -> limits.admit(channel, ConnectionKind.CLIENT));
        waiting.remove(loggedIn);

        assertThat(limits.admit(new EmbeddedChannel(), ConnectionKind.CLIENT)).isTrue();

        assertThat(List.of(loggedIn, idle)).map(Channel::isOpen).containsExactly(true, false);
        assertThat(limits.admit(new EmbeddedChannel(), ConnectionKind.CLIENT)).isFalse();
    }

    @Test
    void onlyALoginStopsTheDeadline() {
        EmbeddedChannel idle = connect(1);
        EmbeddedChannel loggedIn = connect(1);
        waiting.remove(loggedIn);
        for (int second = 0; second < 10; second++) {
            assertThat(idle.isOpen()).isTrue();
            waiting.add(idle);
            for (EmbeddedChannel channel : List.of(idle, loggedIn)) {
                channel.advanceTimeBy(1, TimeUnit.SECONDS);
                channel.runPendingTasks();
            }
        }
        assertThat(List.of(idle, loggedIn)).map(Channel::isOpen).containsExactly(false, true);
    }
}
