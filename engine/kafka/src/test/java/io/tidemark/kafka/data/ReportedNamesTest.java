// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReportedNamesTest {
    @Test
    void reportsEachNameOnceAndAHundredNamesAnHour() {
        AtomicLong nanos = new AtomicLong();
        ReportedNames names = new ReportedNames(nanos::get);

        assertThat(names.isFirst("a")).isTrue();
        assertThat(names.isFirst("a")).isFalse();
        assertThat(IntStream.range(0, 1_000).filter(i -> names.isFirst("t" + i)).count())
                .isEqualTo(99);

        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        assertThat(names.isFirst("t999")).isTrue();
    }
}
