// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.FeatureLevel;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaTopicConfigsTest {
    private static final int LEVEL = FeatureLevel.KAFKA_CONFIGS;

    private static Map<String, String> config(String text) {
        int equals = text.indexOf('=');
        return Map.of(text.substring(0, equals), text.substring(equals + 1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retention.ms=0",
                "retention.bytes=0",
                "retention.bytes=-7",
                "max.message.bytes=0",
                "max.message.bytes=2147483647",
                "min.insync.replicas=2147483647",
                "cleanup.policy=",
                "flush.messages=1",
                "flush.ms=1000",
                "message.timestamp.after.max.ms=3600000",
                "leader.replication.throttled.replicas=0:1,1:2"
            })
    void kafkasValuesNeedTheLevelAndTheMark(String text) {
        Map<String, String> config = config(text);

        assertThat(KafkaTopicConfigs.problems(config, LEVEL)).isEmpty();
        assertThat(TopicConfigs.problems(config)).as("native calls").hasSize(1);

        Map<String, String> command = KafkaTopicConfigs.forCommand(config);
        assertThat(KafkaTopicConfigs.stored(command)).isEqualTo(config);
        command.forEach((name, value) -> {
            assertThat(KafkaTopicConfigs.problemInCommand(name, value, LEVEL)).isNull();
            assertThat(KafkaTopicConfigs.problemInCommand(name, value, LEVEL - 1))
                    .as("older voters refuse it")
                    .isNotNull();
        });
        TopicConfigs stored = TopicConfigs.of(config, Map.of(), FeatureLevel.LATEST);
        assertThat(TopicConfigs.keys())
                .allSatisfy(key -> assertThat(stored.get(key)).isNotNull());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retention.ms=-2",
                "max.message.bytes=2147483648",
                "cleanup.policy=delete,",
                "flush.messages=0",
                "compression.type=brotli",
                "compression.type=LZ4",
                "compression.gzip.level=0",
                "segment.index.bytes=3",
                "preallocate=yes",
                "follower.replication.throttled.replicas=*,0:1",
                "kafka:retention.ms=0"
            })
    void otherValuesAreRefused(String text) {
        Map<String, String> config = config(text);

        assertThat(KafkaTopicConfigs.problems(config, LEVEL)).hasSize(1);
        KafkaTopicConfigs.forCommand(config)
                .forEach((name, value) -> assertThat(KafkaTopicConfigs.problemInCommand(name, value, LEVEL))
                        .isNotNull());
    }

    @Test
    void flushingEachMessageMeansFlushedUnlessTheTopicOverridesTheDefault() {
        Map<String, String> each = Map.of("flush.messages", "1", "durability", "replicated");

        assertThat(TopicConfigs.of(each, Map.of(), FeatureLevel.LATEST).durability())
                .isEqualTo(Durability.FLUSHED);
        assertThat(TopicConfigs.of(Map.of(), each, FeatureLevel.LATEST).durability())
                .isEqualTo(Durability.FLUSHED);
        assertThat(TopicConfigs.of(config("flush.messages=2"), each, FeatureLevel.LATEST)
                        .durability())
                .isEqualTo(Durability.REPLICATED);
        assertThat(TopicConfigs.of(config("durability=replicated"), each, FeatureLevel.LATEST)
                        .durability())
                .isEqualTo(Durability.REPLICATED);
    }
}
