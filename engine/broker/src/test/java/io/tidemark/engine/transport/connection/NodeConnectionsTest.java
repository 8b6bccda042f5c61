// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.disk.Descriptors;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.wire.ConnectionKind;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A low limit on open files must not keep the brokers of a cluster from reaching each other. */
class NodeConnectionsTest {
    private static final int OTHER_BROKERS = 11;

    /** For replication, transactions, health probes and consumer lag. */
    private static final int CONNECTIONS_PER_BROKER = 4;

    @ParameterizedTest
    @EnumSource(names = {"REPLICA", "CONTROL"})
    void twelveBrokersFitIn1024DescriptorsAndAFloodDoesNot(ConnectionKind kind) {
        ConnectionLimits limits =
                new ConnectionLimits(new MemoryLimits(1 << 30, 1 << 30), new Descriptors(1024), false);

        long admitted = IntStream.range(0, 200)
                .filter(attempt -> limits.admit(new EmbeddedChannel(), kind))
                .count();

        assertThat(admitted).isBetween((long) OTHER_BROKERS * CONNECTIONS_PER_BROKER, 64L);
    }
}
