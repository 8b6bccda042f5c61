// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class StorageWarmUpTest {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Semaphore mayEnd = new Semaphore(0);

    private StorageWarmUp start(Runnable work) {
        return new StorageWarmUp(work, (message, cause) -> events.add(message));
    }

    private void warmUp() {
        mayEnd.acquireUninterruptibly();
        events.add("warm");
    }

    @Test
    void theStartContinuesMeanwhileButRecoveryWaits() {
        StorageWarmUp warmUp = start(this::warmUp);
        events.add("serving");
        mayEnd.release();
        warmUp.awaitThen(() -> events.add("recovery"));
        assertThat(events).containsExactly("serving", "warm", "recovery");
    }

    @Test
    void aNodeThatStopsMeanwhileRecoversNothingAndAwaitsTheEnd() {
        StorageWarmUp warmUp = start(this::warmUp);
        Thread.currentThread().interrupt();
        warmUp.awaitThen(() -> events.add("recovery"));
        assertThat(Thread.interrupted()).isTrue();
        mayEnd.release();
        warmUp.close();
        assertThat(events).containsExactly("warm");
    }

    @Test
    void aLibraryThatCannotLoadEndsTheNode() {
        start(() -> {
                    throw new UnsatisfiedLinkError();
                })
                .close();
        assertThat(events).containsExactly("the broker could not start");
    }
}
