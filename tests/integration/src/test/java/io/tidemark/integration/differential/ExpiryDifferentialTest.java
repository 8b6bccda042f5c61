// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares what expires. It has brokers of its own, since their checks would change other sequences at times of their choice. */
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ExpiryDifferentialTest {
    @Test
    void offsetsGroupsAndProducersExpireAsInKafka(@TempDir Path directory) throws Exception {
        try (Pair pair = new Pair(
                directory,
                Map.of("offsets.retention.minutes", "1", "producer.id.expiration.ms", "30000"),
                List.of("offsets.retention.check.interval.ms=1000", "producer.id.expiration.check.interval.ms=1000"))) {
            Difference.Result result =
                    pair.compare(List.of(new Step(Step.Kind.BEFORE_EXPIRY, 0), new Step(Step.Kind.AFTER_EXPIRY, 0)));
            assertThat(result.unlisted()).isEmpty();
            assertThat(result.divergedAt()).isNull();
        }
    }
}
