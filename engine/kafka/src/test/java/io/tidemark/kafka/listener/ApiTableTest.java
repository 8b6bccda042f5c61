// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.metadata.image.FeatureLevel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ApiTableTest {
    @Test
    void theTransactionVersionAppearsWithTheFeatureLevelInAHigherEpoch() {
        AtomicInteger level = new AtomicInteger(FeatureLevel.TRANSACTIONS - 1);
        ApiTable table = new ApiTable(List.of(), new EngineMetrics(new SimpleMeterRegistry()), level::get);
        ApiVersionsResponseData before = table.versions(Errors.NONE);
        level.set(FeatureLevel.TRANSACTIONS);
        ApiVersionsResponseData after = table.versions(Errors.NONE);

        assertThat(before.finalizedFeatures().find("transaction.version")).isNull();
        assertThat(after.finalizedFeatures().find("transaction.version").maxVersionLevel())
                .isEqualTo((short) 2);
        assertThat(after.finalizedFeaturesEpoch()).isGreaterThan(before.finalizedFeaturesEpoch());
    }

    @Test
    void shareGroupsAreListedOnlyFromTheirFeatureLevel() {
        AtomicInteger level = new AtomicInteger(FeatureLevel.SHARE_GROUPS - 1);
        KafkaApi fetch = KafkaApi.of(
                ApiKeys.SHARE_FETCH, 1, 2, ShareFetchRequestData.class, (call, request) -> new CompletableFuture<>());
        ApiTable table = new ApiTable(List.of(fetch), new EngineMetrics(new SimpleMeterRegistry()), level::get);
        ApiVersionsResponseData before = table.versions(Errors.NONE);
        level.set(FeatureLevel.SHARE_GROUPS);
        ApiVersionsResponseData after = table.versions(Errors.NONE);

        assertThat(before.apiKeys().find(ApiKeys.SHARE_FETCH.id)).isNull();
        assertThat(before.finalizedFeatures().find("share.version")).isNull();
        assertThat(after.apiKeys().find(ApiKeys.SHARE_FETCH.id).maxVersion()).isEqualTo((short) 2);
        assertThat(after.finalizedFeatures().find("share.version").maxVersionLevel())
                .isEqualTo((short) 2);
        assertThat(after.finalizedFeaturesEpoch()).isGreaterThan(before.finalizedFeaturesEpoch());
    }
}
