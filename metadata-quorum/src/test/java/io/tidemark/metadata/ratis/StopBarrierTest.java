// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StopBarrierTest {
    private final StopBarrier barrier = new StopBarrier();

    @Test
    void closingWaitsForTheWorkInProgress() throws Exception {
        Thread closer = new Thread(barrier::close);

        barrier.run(() -> {
            closer.start();
            Await.until("the closer waits", () -> closer.getState() == Thread.State.WAITING || !closer.isAlive());
            assertThat(closer.isAlive()).isTrue();
        });

        Await.until("the closer has returned", () -> !closer.isAlive());
    }

    @Test
    void noWorkFollowsTheClose() throws Exception {
        AtomicBoolean ran = new AtomicBoolean();

        barrier.close();
        barrier.run(() -> ran.set(true));

        assertThat(ran).isFalse();
    }

    @Test
    void anInterruptEndsTheWait() throws Exception {
        Thread closer = new Thread(barrier::close);

        barrier.run(() -> {
            closer.start();
            closer.interrupt();
            Await.until("the closer has returned", () -> !closer.isAlive());
        });

        assertThat(barrier.isClosed()).isTrue();
    }
}
