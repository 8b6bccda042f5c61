// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigNotesTest {
    @ParameterizedTest
    @CsvSource({
        "__consumer_offsets, 67108864, 0",
        "__transaction_state, 4194304, 0",
        "__consumer_offsets, 4194304, 1",
        "orders, 67108864, 1"
    })
    void aSmallVolumeIsNotedOnlyForASegmentSizeThatAUserChose(String name, String segmentBytes, int notes) {
        TestCluster cluster = TestCluster.of(1);
        cluster.ok(new CreateTopic(
                name, TestCluster.TOPIC, 1, 1, new TreeMap<>(Map.of("segment.bytes", segmentBytes)), List.of()));

        assertThat(ConfigNotes.of(
                        Objects.requireNonNull(cluster.image.topic(name)),
                        cluster.image,
                        new ConfigNotes.BrokerLimits(0, 1 << 20, 2 << 20)))
                .hasSize(notes);
    }
}
