// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.observe.EngineMetrics;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ApiTableTest {
    @Test
    void theTransactionVersionAppearsWithTheFeatureLevelInAHigherEpoch() {
        AtomicBoolean hasTransactions = new AtomicBoolean();
        ApiTable table = new ApiTable(List.of(), new EngineMetrics(new SimpleMeterRegistry()), hasTransactions::get);
        ApiVersionsResponseData before = table.versions(Errors.NONE);
        hasTransactions.set(true);
        ApiVersionsResponseData after = table.versions(Errors.NONE);

        assertThat(before.finalizedFeatures().find("transaction.version")).isNull();
        assertThat(after.finalizedFeatures().find("transaction.version").maxVersionLevel())
                .isEqualTo((short) 2);
        assertThat(after.finalizedFeaturesEpoch()).isGreaterThan(before.finalizedFeaturesEpoch());
    }
}
