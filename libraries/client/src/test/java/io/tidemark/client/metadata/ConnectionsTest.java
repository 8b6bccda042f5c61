// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionsTest {
    private static final NodeAddress NODE = new NodeAddress("127.0.0.1", 1);

    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final Connections connections = new Connections("test", nowMs::get);

    @AfterEach
    void close() {
        connections.close();
    }

    @Test
    void aLostConnectionIsDialledAfreshAtOnce() {
        ManagedChannel lost = channel();
        connections.drop(NODE, Lane.CONTROL, lost);
        assertThat(channel()).isNotSameAs(lost);
    }

    @Test
    void aNodeThatStaysAwayIsDialledLessAndLessOften() {
        int dials = 0;
        ManagedChannel last = null;
        // Each call of a client that never gives up fails within a millisecond.
        for (int call = 0; call < 10_000; call++) {
            ManagedChannel used = channel();
            dials += used == last ? 0 : 1;
            last = used;
            connections.drop(NODE, Lane.CONTROL, used);
            nowMs.incrementAndGet();
        }
        assertThat(dials).isBetween(20, 30);
    }

    @Test
    void aConnectionThatLastedIsDialledAfreshAtOnceHoweverManyFailedBefore() {
        for (int call = 0; call < 1_000; call++) {
            connections.drop(NODE, Lane.CONTROL, channel());
            nowMs.incrementAndGet();
        }
        nowMs.addAndGet(2_000);
        ManagedChannel lost = channel();
        connections.drop(NODE, Lane.CONTROL, lost);
        ManagedChannel first = channel();
        assertThat(first).isNotSameAs(lost);
        nowMs.addAndGet(25);
        connections.drop(NODE, Lane.CONTROL, first);
        assertThat(channel()).isNotSameAs(first);
    }

    private ManagedChannel channel() {
        return connections.channel(NODE, Lane.CONTROL);
    }
}
