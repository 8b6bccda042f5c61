// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.disk.Descriptors;
import io.tidemark.engine.memory.FullLedger;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Principal;
import io.tidemark.wire.ConnectionKind;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionsInCommonPoolTest {
    private final FullLedger common = new FullLedger();
    private final ConnectionLimits limits = new ConnectionLimits(
            new MemoryLimits(FullLedger.HEAP_BYTES, 64 << 20), new Descriptors(1 << 20), false, common.ledger);

    private long admit(ConnectionKind kind, int attempts) {
        return IntStream.range(0, attempts)
                .filter(each -> limits.admit(new EmbeddedChannel(), kind))
                .count();
    }

    private boolean logIn(String user) {
        Channel connection = new EmbeddedChannel();
        assertThat(limits.admit(connection, ConnectionKind.CLIENT)).isTrue();
        if (ConnectionShares.claim(connection, Principal.user(user)) != null) {
            var unused = connection.close();
        }
        return connection.isOpen();
    }

    @Test
    void onlyClientsAreRefusedForTheCommonPool() {
        common.fill();
        assertThat(admit(ConnectionKind.CLIENT, 100)).isBetween(70L, 90L);
        assertThat(admit(ConnectionKind.REPLICA, 100)).isEqualTo(100);

        common.drain();
        assertThat(admit(ConnectionKind.CLIENT, 100)).isEqualTo(100);
    }

    @Test
    void aUserWithFewConnectionsStillDisplacesOneWithMany() {
        limits.shareAmongUsers(Authorizer.ALLOW_ALL);
        assertThat(IntStream.range(0, 200).mapToObj(each -> logIn("greedy"))).containsOnly(true);
        common.fill();

        assertThat(IntStream.range(0, 100).mapToObj(each -> logIn("greedy"))).endsWith(false);
        assertThat(IntStream.range(0, 50).mapToObj(each -> logIn("tenant"))).containsOnly(true);
    }
}
