// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.kafka.api.KafkaApi;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ApiTableTest {

    @Test
    void theApisAndFeaturesAreListedInTheEpochOfTheLastRelease() {
        KafkaApi fetch = KafkaApi.of(
                ApiKeys.SHARE_FETCH, 1, 2, ShareFetchRequestData.class, (call, request) -> new CompletableFuture<>());
        ApiTable table = new ApiTable(List.of(fetch), new EngineMetrics(new SimpleMeterRegistry()));
        ApiVersionsResponseData listed = table.versions(Errors.NONE);

        assertThat(listed.apiKeys().find(ApiKeys.SHARE_FETCH.id).maxVersion()).isEqualTo((short) 2);
        assertThat(listed.finalizedFeatures().find("share.version").maxVersionLevel())
                .isEqualTo((short) 2);
        assertThat(listed.finalizedFeaturesEpoch()).isEqualTo(2);
        assertThat(listed.finalizedFeatures().find("transaction.version").maxVersionLevel())
                .isEqualTo((short) 2);
    }
}
