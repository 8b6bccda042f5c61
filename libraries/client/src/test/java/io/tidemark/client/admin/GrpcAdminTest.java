// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.client.fake.FakeLog;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TopicListing;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class GrpcAdminTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private Admin admin = Admin.create(cluster.config());

    @BeforeEach
    void createAdmin() {
        admin.close();
        admin = Admin.create(cluster.config().with("default.api.timeout.ms", "5000"));
    }

    @AfterEach
    void closeAll() {
        admin.close();
        cluster.close();
    }

    @Test
    void createsDescribesListsAndDeletesTopics() {
        assertThat(admin.createTopic("orders", 4, 0, Map.of("retention.ms", "1000"))
                        .getPartitionsCount())
                .isEqualTo(4);
        assertThat(admin.describeTopics(List.of("orders")).get(0).getConfigsMap())
                .containsEntry("retention.ms", "1000");
        assertThat(admin.listTopics()).extracting(TopicListing::getName).containsExactly("orders");
        admin.deleteTopic("orders");
        assertThat(admin.listTopics()).isEmpty();
    }

    @Test
    void describesTheCluster() {
        assertThat(admin.describeCluster().getBrokersCount()).isEqualTo(3);
    }

    @Test
    void altersConfigs() {
        admin.createTopic("orders", 1, 0, Map.of("retention.ms", "1000"));
        admin.alterConfigs("orders", Map.of("segment.bytes", "7"), List.of("retention.ms"));

        assertThat(admin.describeTopics(List.of("orders")).get(0).getConfigsMap())
                .containsExactlyEntriesOf(Map.of("segment.bytes", "7"));
    }

    @Test
    void saysWhatToDoWhenTheTopicExists() {
        admin.createTopic("orders", 1, 0, Map.of());
        TidemarkException failure =
                catchThrowableOfType(TidemarkException.class, () -> admin.createTopic("orders", 1, 0, Map.of()));

        assertThat(failure.code()).isEqualTo(ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS);
        assertThat(failure).hasMessageContaining("delete it first");
    }

    @Test
    void asksAnotherNodeWhenOneDied() {
        admin.createTopic("orders", 1, 0, Map.of());
        cluster.kill(1);
        cluster.kill(2);

        assertThat(admin.listTopics()).hasSize(1);
    }

    @Test
    void silentNodesThatUseUpOneCallAreAskedLastInTheNext() {
        AtomicBoolean isSilent = new AtomicBoolean();
        ServerInterceptor silence = new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return isSilent.get() ? new ServerCall.Listener<>() {} : next.startCall(call, headers);
            }
        };
        try (FakeCluster sites = new FakeCluster(3, (id, server) -> id < 3 ? server.intercept(silence) : server);
                Admin impatient = Admin.create(sites.config().with("default.api.timeout.ms", "500"))) {
            ConditionFactory eventually =
                    await().atMost(Duration.ofSeconds(12)).ignoreException(TidemarkException.class);
            eventually.until(() -> impatient.listTopics().isEmpty());

            isSilent.set(true);

            eventually.until(() -> impatient.listTopics().isEmpty());
        }
    }

    @Test
    void takesATopicForCreatedWhenAnEarlierAttemptMadeIt() {
        cluster.failCommands(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE);

        assertThat(admin.createTopic("orders", 2, 0, Map.of()).getPartitionsCount())
                .isEqualTo(2);
    }

    @Test
    void anErrorWithoutAMessageGetsItsCauseAndRemedy() {
        ErrorCode[] errors = new ErrorCode[1_000];
        Arrays.fill(errors, ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE);
        cluster.failCommands(errors);

        try (Admin impatient = Admin.create(cluster.config().with("default.api.timeout.ms", "2000"))) {
            assertThatThrownBy(() -> impatient.createTopic("orders", 2, 0, Map.of()))
                    .hasMessageContainingAll("no leader", "tidemark quorum describe");
        }
    }

    @Test
    void takesATopicForDeletedWhenAnEarlierAttemptDidIt() {
        admin.createTopic("orders", 2, 0, Map.of());
        cluster.failCommands(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE);
        admin.deleteTopic("orders");

        assertThat(admin.listTopics()).isEmpty();
    }

    @Test
    void deletesRecordsAtTheLeaderAfterItMoved() {
        admin.createTopic("orders", 1, 0, Map.of());
        TopicPartition partition = new TopicPartition("orders", 0);
        admin.deleteRecords(Map.of(partition, 0L));
        cluster.moveLeader(partition);

        assertThat(admin.deleteRecords(Map.of(partition, 7L))).containsExactlyEntriesOf(Map.of(partition, 7L));
    }

    @Test
    void doesNotCallADeletionThatTimedOutNotDone() {
        admin.createTopic("orders", 1, 0, Map.of());
        cluster.failCommands(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT);
        TidemarkException failure = catchThrowableOfType(
                TidemarkException.class, () -> admin.deleteRecords(Map.of(new TopicPartition("orders", 0), 7L)));

        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void deletesTheRecordsOfEveryPartitionWhileOthersAreUnconfirmedOrOffline() {
        admin.createTopic("orders", 6, 0, Map.of());
        Map<TopicPartition, Long> wanted = new TreeMap<>();
        IntStream.range(0, 6).forEach(number -> wanted.put(new TopicPartition("orders", number), 7L));
        cluster.dropLeader(new TopicPartition("orders", 0));
        cluster.failCommands(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT);

        try (Admin hasty = Admin.create(cluster.config().with("default.api.timeout.ms", "2000"))) {
            TidemarkException failure =
                    catchThrowableOfType(TidemarkException.class, () -> hasty.deleteRecords(wanted));

            assertThat(wanted.keySet().stream().skip(1))
                    .allMatch(partition -> cluster.withLog(partition, FakeLog::logStartOffset) == 7);
            assertThat(failure).hasMessageContainingAll("orders-0", "no leader", "4 of 6");
            assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        }
    }

    @Test
    void failsWithAnAccurateErrorWhenNoNodeResponds() {
        ClientConfig nowhere = ClientConfig.of("127.0.0.1:1").with("default.api.timeout.ms", "200");
        try (Admin lonely = Admin.create(nowhere)) {
            TidemarkException failure = catchThrowableOfType(TidemarkException.class, lonely::listTopics);

            assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(failure).hasMessageContaining("127.0.0.1:1").hasMessageNotContaining("\n");
        }
    }
}
