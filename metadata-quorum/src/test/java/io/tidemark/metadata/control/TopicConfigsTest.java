// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.FeatureLevel;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicConfigsTest {
    @Test
    void everyConfigIsDocumentedAndItsDefaultIsLegal() {
        assertThat(TopicConfigs.keys()).hasSize(17).allSatisfy(key -> {
            assertThat(key.documentation()).isNotBlank().endsWith(".");
            assertThat(key.problem(key.defaultText())).isNull();
        });
    }

    @Test
    void theTopicsValueGoesBeforeTheClustersAndThatBeforeTheDefault() {
        var topic = TestCluster.configs("retention.ms", "1");
        var cluster = TestCluster.configs("retention.ms", "2", "segment.ms", "3");

        TopicConfigs configs = TopicConfigs.of(topic, cluster, FeatureLevel.LATEST);

        assertThat(configs.retentionMs()).isEqualTo(1);
        assertThat(configs.segmentMs()).isEqualTo(3);
        assertThat(configs.retentionBytes()).isEqualTo(-1);
        assertThat(configs.effective())
                .containsEntry("retention.ms", "1")
                .containsEntry("segment.ms", "3")
                .containsEntry("durability", "flushed")
                .containsEntry("delete.grace.ms", "86400000")
                .hasSize(17);
    }

    @Test
    void valuesAreTyped() {
        TopicConfigs configs = TopicConfigs.of(
                TestCluster.configs(
                        "durability", "replicated",
                        "unclean.leader.election.enable", "true",
                        "max.message.bytes", "2048",
                        "segment.bytes", "1048576"),
                TestCluster.configs(),
                FeatureLevel.LATEST);

        assertThat(configs.durability()).isEqualTo(Durability.REPLICATED);
        assertThat(configs.uncleanLeaderElection()).isTrue();
        assertThat(configs.maxMessageBytes()).isEqualTo(2_048);
        assertThat(configs.segmentBytes()).isEqualTo(1_048_576);
        assertThat(configs.minInSyncReplicas()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "min.insync.replicas=0",
                "min.insync.replicas=32768",
                "retention.ms=-2",
                "retention.ms=0",
                "retention.bytes=1e9",
                "segment.bytes=1",
                "segment.bytes=2147483648",
                "segment.ms=0",
                "max.message.bytes=0",
                "max.message.bytes=99999999999999999999",
                "cleanup.policy=shred",
                "delete.retention.ms=-1",
                "min.cleanable.dirty.ratio=1.5",
                "min.cleanable.dirty.ratio=NaN",
                "durability=FLUSHED",
                "unclean.leader.election.enable=yes",
                "unclean.leader.election.enable=",
                "unclean.recovery.strategy=Balanced",
                "delete.grace.ms=-1"
            })
    void illegalValuesAreRefusedInOneLineThatSaysWhatIsLegal(String config) {
        int equals = config.indexOf('=');

        String problem = TopicConfigs.problem(config.substring(0, equals), config.substring(equals + 1));

        assertThat(problem).startsWith(config).contains("must be").doesNotContain("\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "retention.ms|7d|604800000",
                "retention.bytes|1GB|1000000000",
                "segment.bytes|1 MiB|1048576",
                "unclean.leader.election.enable|TRUE|true",
                "message.timestamp.type|logappendtime|LogAppendTime",
                "cleanup.policy|compact, delete|compact,delete"
            })
    void otherSpellingsAreConvertedBeforeTheyReachTheController(String name, String input, String stored) {
        assertThat(TopicConfigs.problems(Map.of(name, input))).isEmpty();
        assertThat(TopicConfigs.canonical(Map.of(name, input))).containsEntry(name, stored);
        assertThat(TopicConfigs.problem(name, stored)).isNull();
        assertThat(TopicConfigs.problem(name, input))
                .as("older voters reject it, so the controller must")
                .isNotNull();
    }

    @Test
    void unknownKeysAreRefusedWithThoseThatAreKnown() {
        assertThat(TopicConfigs.problem("retention", "1"))
                .startsWith("unknown topic config retention")
                .contains("retention.ms");
        assertThat(TopicConfigs.problem("retention")).isNotNull();
        assertThat(TopicConfigs.problem("retention.ms")).isNull();
    }

    @ParameterizedTest
    @CsvSource({"min.compaction.lag.ms,1", "max.compaction.lag.ms,1", "message.timestamp.type,LogAppendTime"})
    void configsThatOlderVotersRejectNeedTheirFeatureLevel(String name, String value) {
        assertThat(TopicConfigs.problem(name, value, 4)).contains("feature level 5");
        assertThat(TopicConfigs.problem(name, null, 4)).contains("feature level 5");
        assertThat(TopicConfigs.problem(name, value, 5)).isNull();
    }
}
