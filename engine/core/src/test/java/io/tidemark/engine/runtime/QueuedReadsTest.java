// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueuedReadsTest {
    private final List<Runnable> logThread = new ArrayList<>();
    private final QueuedReads reads = new QueuedReads(logThread::add);
    private final List<String> events = new ArrayList<>();

    @Test
    void aCancelledReadIsDroppedWithoutAReplyAndTheOthersRun() {
        Reply cancelled = rejection -> events.add("first rejected");
        reads.submit(cancelled, () -> events.add("first read"));
        reads.submit(rejection -> events.add("second rejected"), () -> events.add("second read"));

        reads.cancel(cancelled);
        logThread.forEach(Runnable::run);

        assertThat(events).containsExactly("second read");
    }
}
