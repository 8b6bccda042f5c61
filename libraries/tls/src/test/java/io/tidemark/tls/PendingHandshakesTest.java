// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingHandshakesTest {
    @Test
    void theBusiestAddressLosesItsOldestConnection() throws IOException {
        InetAddress quiet = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        InetAddress busy = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
        PendingHandshakes pending = new PendingHandshakes(3);
        List<Integer> closed = new ArrayList<>();
        Runnable completed = pending.add(busy, () -> closed.add(-2));
        pending.add(quiet, () -> closed.add(-1));
        completed.run();
        completed.run();

        IntStream.range(0, 5).forEach(i -> pending.add(busy, () -> closed.add(i)));

        assertThat(closed).containsExactly(0, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void idleSocketsDoNotDisplaceAHandshake(int addresses) throws IOException {
        PendingHandshakes pending = new PendingHandshakes(4);
        List<Integer> closed = new ArrayList<>();
        pending.enter(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), () -> closed.add(-1))
                .reach(PendingHandshakes.Stage.HANDSHAKING);

        for (int i = 0; i < 50; i++) {
            pending.add(
                    InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) (1 + i % addresses)}), () -> closed.add(0));
        }

        assertThat(closed).hasSize(47).doesNotContain(-1);
    }
}
