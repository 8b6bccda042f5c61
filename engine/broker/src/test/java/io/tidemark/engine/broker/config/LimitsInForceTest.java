// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.transport.connection.ConnectionLimits;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.wire.ConnectionKind;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LimitsInForceTest {
    private final ConnectionLimits limits = new ConnectionLimits(new MemoryLimits(256 << 20, 256 << 20), false);

    @Test
    void anOverrideAppliesOnceItsNameCanBeResolved() throws Exception {
        AtomicInteger lookups = new AtomicInteger();
        LimitsInForce.Names failingOnce = host -> {
            if (lookups.getAndIncrement() == 0) {
                throw new UnknownHostException(host);
            }
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
        try (LimitsInForce inForce = new LimitsInForce(new NodeValues(Map.of("node.id", "1")), limits, failingOnce)) {
            inForce.onClusterConfigs(Map.of(StoredLimits.PER_ADDRESS, "0", StoredLimits.OVERRIDES, "app:1"));

            await().atMost(Duration.ofMinutes(1)).until(this::admitsLoopback);
        }
        assertThat(lookups).hasValue(2);
    }

    @Test
    void storedLimitsThatAdmitNobodyWithThisBrokersFileAreIgnored() throws Exception {
        NodeValues file = new NodeValues(
                Map.of("node.id", "1", StoredLimits.PER_ADDRESS, "0", StoredLimits.OVERRIDES, "127.0.0.1:5"));
        try (LimitsInForce inForce = new LimitsInForce(file, limits)) {
            inForce.onClusterConfigs(Map.of(StoredLimits.OVERRIDES, "127.0.0.2:1"));
            assertThat(admitsLoopback()).isFalse();

            inForce.onClusterConfigs(Map.of(StoredLimits.OVERRIDES, "127.0.0.2:0"));
            assertThat(admitsLoopback()).isTrue();
        }
    }

    private boolean admitsLoopback() {
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
            }
        };
        try {
            return limits.admit(channel, ConnectionKind.CLIENT);
        } finally {
            channel.finishAndReleaseAll();
        }
    }
}
