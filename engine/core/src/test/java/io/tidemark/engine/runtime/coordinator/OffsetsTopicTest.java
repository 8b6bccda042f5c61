// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.TestCluster;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tables;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

class OffsetsTopicTest {
    private static final String MIN_ISR = "min.insync.replicas";

    @ParameterizedTest
    @CsvSource({"2, '', 2", "1, '', 1", "3, '', 2", "2, 1, 1", "1, 2, 2"})
    void aDefaultMinimumOfOneAppliesToIt(int ofNode, String ofCluster, String expected) {
        TreePMap<String, String> defaults =
                ofCluster.isEmpty() ? TreePMap.empty() : TreePMap.singleton(MIN_ISR, ofCluster);
        ClusterImage image = new ClusterImage(
                1,
                "test",
                TestCluster.image(1).brokers(),
                TreePMap.empty(),
                TreePMap.empty(),
                defaults,
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);

        assertThat(OffsetsTopic.creation(image, 4, 2, ofNode).configs()).containsEntry(MIN_ISR, expected);
    }
}
