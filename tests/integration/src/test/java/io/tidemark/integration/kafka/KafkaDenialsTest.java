// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which error a caller without any ACL gets when several apply. */
@Tag("ci")
class KafkaDenialsTest {
    @Test
    void theDenialOfAGroupPrecedesThatOfATopic() {
        try (EmbeddedCluster cluster = EmbeddedCluster.secure(
                1, Map.of("ssl.allow.plaintext.clients", "true", "authentication.required", "false"))) {
            // A node that has just started defers callers until it knows the ACLs.
            await().atMost(Duration.ofMinutes(2)).ignoreExceptions().untilAsserted(() -> assertThat(
                            errors(cluster.kafkaBootstrap()))
                    .containsExactly(Errors.GROUP_AUTHORIZATION_FAILED, Errors.GROUP_AUTHORIZATION_FAILED));
        }
    }

    @Test
    void aDenialPrecedesTheValidationOfIds() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.secure(
                1, Map.of("ssl.allow.plaintext.clients", "true", "authentication.required", "false"))) {
            await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> errors(cluster.kafkaBootstrap())
                    .contains(Errors.GROUP_AUTHORIZATION_FAILED));
            SoftAssertions softly = new SoftAssertions();
            try (KafkaSocket socket = new KafkaSocket(cluster.kafkaBootstrap())) {
                for (InvalidIdRequest request : InvalidIdRequest.all()) {
                    ApiMessage response =
                            ApiKeys.forId(request.body().apiKey()).messageType.newResponse();
                    softly.assertThat(socket.call(request.version(), request.body(), response)
                                    .toString())
                            .as(
                                    "%.100s (%d characters)",
                                    request.body(), request.body().toString().length())
                            .containsPattern("errorCode=" + request.denial().code() + "\\b");
                }
            }
            softly.assertAll();
        }
    }

    private static List<Errors> errors(String address) throws IOException {
        var fetch = new OffsetFetchRequestData()
                .setGroupId("g")
                .setTopics(List.of(new OffsetFetchRequestTopic().setName("t").setPartitionIndexes(List.of(0))));
        var join = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of("t"))
                .setTopicPartitions(List.of());
        try (KafkaSocket socket = new KafkaSocket(address)) {
            return List.of(
                    Errors.forCode(socket.call(1, fetch, new OffsetFetchResponseData())
                            .topics()
                            .get(0)
                            .partitions()
                            .get(0)
                            .errorCode()),
                    Errors.forCode(socket.call(1, join, new ConsumerGroupHeartbeatResponseData())
                            .errorCode()));
        }
    }
}
