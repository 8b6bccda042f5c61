// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.copy.CopyState;
import io.tidemark.mirror.copy.CopyStatus;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SkipWarningsTest implements Clock {
    private static final PartitionKey KEY = new PartitionKey(new UUID(1, 1), 0);

    private long nowMs;

    @Test
    void theFirstSkipIsLoggedAtOnceAndLaterOnesAreSummedEachMinute() {
        CopyMetrics metrics = new CopyMetrics(new SimpleMeterRegistry(), this, 1, CopyStatus::lagRecords);
        Logger logger = (Logger) LoggerFactory.getLogger(CopyMetrics.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            for (; nowMs < 200_000; nowMs += 500) {
                long skipped = Math.min(100, nowMs / 500);
                metrics.onStatuses(List.of(new CopyStatus(
                        "purged", KEY, CopyState.COPYING, "", 0, 0, 0, skipped, 0, CopyStatus.Transactions.NONE)));
            }
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage).filter(line -> line.contains("purged")))
                .satisfiesExactly(line -> assertThat(line).contains("skipped 1 offsets"), line -> assertThat(line)
                        .contains("skipped 99 offsets"));
    }

    @Override
    public long monotonicMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }
}
