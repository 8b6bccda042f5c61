// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class FeaturesTest {
    private static UpdateFeaturesRequestData with(UpdateFeaturesRequestData request, String feature, int level) {
        request.featureUpdates().add(new FeatureUpdateKey().setFeature(feature).setMaxVersionLevel((short) level));
        return request;
    }

    private static UpdateFeaturesRequestData request(String feature, int level) {
        return with(new UpdateFeaturesRequestData(), feature, level);
    }

    @Test
    void anUpdateSucceedsOnlyForTheLevelThatIsDescribed() {
        ApiVersionsResponseData described = new ApiVersionsResponseData();
        Features.describe(described);
        for (var feature : described.finalizedFeatures()) {
            for (int level = -1; level < 40; level++) {
                assertThat(Errors.forCode(Features.update(2, request(feature.name(), level))
                                .errorCode()))
                        .as("%s=%d", feature.name(), level)
                        .isEqualTo(feature.maxVersionLevel() == level ? Errors.NONE : Errors.INVALID_UPDATE_VERSION);
            }
        }
    }

    @Test
    void oneRefusalLeavesNoFeatureConfirmed() {
        UpdateFeaturesRequestData request = request("group.version", 1);
        assertThat(Features.update(1, request).results()).hasSize(1);

        UpdateFeaturesResponseData refused = Features.update(1, with(request, "streams.version", 1));

        assertThat(refused.errorCode()).isEqualTo(Errors.INVALID_UPDATE_VERSION.code());
        assertThat(refused.errorMessage()).contains("streams.version");
        assertThat(refused.results()).isEmpty();
    }
}
