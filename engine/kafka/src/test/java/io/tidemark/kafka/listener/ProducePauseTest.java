// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProducePauseTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ProducePause pause = new ProducePause(channel.eventLoop(), () -> {});

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void aRequestPassesAlthoughOtherProducersKeepItsUserSlightlyAhead() {
        assertThat(passesEventually(1_500)).isTrue();
        assertThat(pause.holds(1_500, false)).as("the next request waits").isTrue();
    }

    @Test
    void waitingDoesNotLiftTheQuota() {
        assertThat(passesEventually(2_001)).isFalse();
    }

    private boolean passesEventually(int throttleMs) {
        for (int check = 0; check < 20; check++) {
            if (!pause.holds(throttleMs, false)) {
                return true;
            }
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
        return false;
    }
}
