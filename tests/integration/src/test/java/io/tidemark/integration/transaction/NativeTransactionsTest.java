// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.transaction;

import static io.tidemark.integration.transaction.NativeClients.assertAborts;
import static io.tidemark.integration.transaction.NativeClients.await;
import static io.tidemark.integration.transaction.NativeClients.send;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_PRODUCER_FENCED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.security.Acls;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Java client's transactions on one secured node. Each test has its own topic, group and transactional id. */
@Timeout(120)
class NativeTransactionsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.secure(
            1, Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
    private static final Admin ADMIN = Admin.create(CLUSTER.clientConfig());
    private static final NativeClients CLIENTS = new NativeClients(CLUSTER.clientConfig());
    private static final NativeClients UNCOMMITTED = CLIENTS.with("isolation.level", "read_uncommitted");

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
        assertThat(CLUSTER.faults()).isEmpty();
    }

    @Test
    void consumersSeeCommittedTransactionsUnlessTheyReadUncommitted() {
        ADMIN.createTopic("mixed", 2, 1, Map.of());
        try (TransactionalProducer producer = CLIENTS.producer("mixed")) {
            for (String name : List.of("first", "aborted", "last")) {
                producer.begin();
                send(producer, "mixed", 0, name + 0);
                send(producer, "mixed", 1, name + 1);
                if (name.equals("aborted")) {
                    producer.flush();
                    producer.abort();
                } else {
                    producer.commit();
                }
            }
        }

        CLIENTS.awaitExactly("mixed", "first0", "first1", "last0", "last1");
        UNCOMMITTED.awaitExactly("mixed", "first0", "first1", "aborted0", "aborted1", "last0", "last1");
    }

    @Test
    void theEndAndTheLagStopAtAnOpenTransaction() {
        TopicPartition partition = topic("held");
        List<TopicPartition> partitions = List.of(partition);
        try (TransactionalProducer producer = CLIENTS.producer("held");
                Producer plain = Producer.create(CLIENTS.config());
                Consumer committed = Consumer.create(CLIENTS.config());
                Consumer uncommitted = Consumer.create(UNCOMMITTED.config())) {
            send(plain, "held", 0, "before");
            plain.flush();
            beginAndWrite(producer, "held", "open");
            send(plain, "held", 0, "after");
            plain.flush();

            assertThat(committed.endOffsets(partitions)).containsEntry(partition, 1L);
            assertThat(uncommitted.endOffsets(partitions)).containsEntry(partition, 3L);
            committed.assign(partitions);
            committed.seekToBeginning(partitions);
            assertThat(committed.poll(Duration.ofMinutes(1)))
                    .map(NativeClients::text)
                    .containsExactly("before");
            assertThat(committed.metrics()).containsEntry("records-lag-max", 0L);
            committed.seekToEnd(partitions);
            assertThat(committed.position(partition)).isEqualTo(1);

            producer.commit();

            assertThat(committed.poll(Duration.ofMinutes(1)))
                    .map(NativeClients::text)
                    .startsWith("open");
        }
    }

    @Test
    void aGroupThatHasReadEveryCommittedRecordHasNoLag() {
        TopicPartition partition = topic("lag");
        try (TransactionalProducer producer = CLIENTS.producer("lag");
                GroupAdmin groups = GroupAdmin.create(CLIENTS.config());
                Consumer consumer = Consumer.create(CLIENTS.config())) {
            beginAndWrite(producer, "lag", "read");
            producer.commit();
            beginAndWrite(producer, "lag", "aborted");
            producer.abort();
            await().until(() -> consumer.endOffsets(List.of(partition)).equals(Map.of(partition, 4L)));
            groups.alterGroupOffsets("lag", Map.of(partition, new OffsetAndMetadata(1)));

            // The lag's own read has a time limit.
            await().untilAsserted(() -> assertThat(
                            groups.lag(groups.describeGroup("lag")).values())
                    .map(GroupLag::records)
                    .containsExactly(0L));
        }
    }

    @Test
    void aListingFollowsItsPages() {
        List<String> ids = List.of("paged-1", "paged-2", "paged-3", "paged-4");
        for (String id : ids) {
            try (TransactionalProducer producer = CLIENTS.producer(id)) {
                producer.begin();
            }
        }
        var pages = ListTransactionsRequest.newBuilder().setPageSize(1).build();

        try (Admin admin = Admin.create(CLIENTS.config())) {
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(admin.transactions().list(pages))
                            .map(TransactionInfo::getTransactionalId)
                            .containsSequence(ids));
        }
    }

    @Test
    void aNewProducerFencesTheOldOneAndAbortsItsTransaction() {
        topic("fenced");
        try (TransactionalProducer old = CLIENTS.producer("fenced")) {
            beginAndWrite(old, "fenced", "zombie");
            try (TransactionalProducer successor = CLIENTS.producer("fenced")) {
                beginAndWrite(successor, "fenced", "successor");
                send(old, "fenced", 0, "late");

                assertAborts(old, ERROR_CODE_PRODUCER_FENCED);

                assertThatThrownBy(old::begin).hasMessageContaining("a newer producer");
                successor.commit();
            }
        }
        CLIENTS.awaitExactly("fenced", "successor");
    }

    @Test
    void aProducerContinuesAfterItsTransactionTimedOut() {
        topic("slow");
        try (TransactionalProducer producer =
                CLIENTS.with("transaction.timeout.ms", "300").producer("slow")) {
            beginAndWrite(producer, "slow", "expired");
            await().until(() -> ADMIN.transactions().describe("slow").getState()
                    == TransactionState.TRANSACTION_STATE_COMPLETE_ABORT);

            assertAborts(producer, ERROR_CODE_INVALID_PRODUCER_EPOCH, ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE);

            // On a slow machine the next transactions can time out too.
            await().untilAsserted(() -> {
                beginAndWrite(producer, "slow", "next");
                producer.commit();
            });
        }
        CLIENTS.awaitExactly("slow", "next");
    }

    @Test
    void anOperatorAbortsOnlyTheTransactionThatWasDescribed() {
        topic("stuck");
        try (TransactionalProducer producer = CLIENTS.producer("stuck")) {
            beginAndWrite(producer, "stuck", "aborted");
            TransactionInfo open = ADMIN.transactions().describe("stuck");
            assertThat(open.getPartitions(0).getTopic()).isEqualTo("stuck");
            assertThat(ADMIN.transactions()
                            .list(ListTransactionsRequest.newBuilder()
                                    .addProducerIds(open.getProducer().getProducerId())
                                    .build()))
                    .map(TransactionInfo::getState)
                    .containsExactly(TransactionState.TRANSACTION_STATE_ONGOING);

            ADMIN.transactions().abort(open);

            assertAborts(producer, ERROR_CODE_INVALID_PRODUCER_EPOCH);
            beginAndWrite(producer, "stuck", "next");
            assertThatThrownBy(() -> ADMIN.transactions().abort(open)).isInstanceOf(TidemarkException.class);
            producer.commit();
        }
        CLIENTS.awaitExactly("stuck", "next");
    }

    @Test
    void offsetsCommitWithTheirTransactionUnlessTheMemberHasLeft() {
        TopicPartition partition = topic("offsets");
        try (TransactionalProducer producer = CLIENTS.producer("offsets");
                GroupConsumer member = GroupConsumer.create(
                        CLIENTS.config().with("group.id", "offsets").with("enable.auto.commit", "false"))) {
            member.subscribe(List.of("offsets"));
            await().until(() -> member.poll(Duration.ofMillis(10)).isEmpty()
                    && !member.assignment().isEmpty());
            ConsumerGroupMetadata membership = member.groupMetadata();
            beginAndWrite(producer, "offsets", "member");
            producer.sendOffsets(Map.of(partition, new OffsetAndMetadata(1)), membership);
            producer.sendOffsets(Map.of(partition, new OffsetAndMetadata(2)), membership);
            producer.commit();

            beginAndWrite(producer, "offsets", "zombie");
            producer.sendOffsets(
                    Map.of(partition, new OffsetAndMetadata(3)),
                    new ConsumerGroupMetadata("offsets", membership.generationId(), "gone", Optional.empty()));
            assertAborts(producer, ErrorCode.ERROR_CODE_UNKNOWN_MEMBER);

            assertThat(member.committed(List.of(partition))).containsEntry(partition, new OffsetAndMetadata(2));
        }
        CLIENTS.awaitExactly("offsets", "member");
    }

    @Test
    void aUserNeedsItsTransactionalIdAndEveryTopicAndGroup() {
        TopicPartition partition = topic("granted");
        topic("forbidden");
        NativeClients user = new NativeClients(CLUSTER.security().certificateConfig("shop"));
        ADMIN.security()
                .createAcls(List.of(
                        Acls.allow("User:shop", ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TOPIC, "granted"),
                        Acls.allow("User:shop", ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TRANSACTIONAL_ID, "shop")));
        await().untilAsserted(() -> user.producer("shop").close());

        assertRefused(user, "another", ERROR_CODE_NOT_AUTHORIZED);
        try (TransactionalProducer producer = user.producer("shop")) {
            beginAndWrite(producer, "granted", "torn");
            send(producer, "forbidden", 0, "torn");
            assertAborts(producer, ERROR_CODE_NOT_AUTHORIZED);

            beginAndWrite(producer, "granted", "torn");
            producer.sendOffsets(
                    Map.of(partition, new OffsetAndMetadata(1)),
                    new ConsumerGroupMetadata("forbidden", -1, "", Optional.empty()));
            assertAborts(producer, ERROR_CODE_NOT_AUTHORIZED);

            beginAndWrite(producer, "granted", "whole");
            producer.commit();
        }
        CLIENTS.awaitExactly("granted", "whole");
    }

    @Test
    void anInvalidIdOrTimeoutIsRefused() {
        assertRefused(CLIENTS, "x".repeat(2_000), ErrorCode.ERROR_CODE_INVALID_REQUEST);
        assertRefused(
                CLIENTS.with("transaction.timeout.ms", "2h"),
                "patient",
                ErrorCode.ERROR_CODE_INVALID_TRANSACTION_TIMEOUT);
    }

    private static void assertRefused(NativeClients clients, String transactionalId, ErrorCode code) {
        assertThatThrownBy(() -> clients.producer(transactionalId).close())
                .isInstanceOfSatisfying(TidemarkException.class, failure -> assertThat(failure.code())
                        .isEqualTo(code));
    }

    private static TopicPartition topic(String name) {
        ADMIN.createTopic(name, 1, 1, Map.of());
        return new TopicPartition(name, 0);
    }

    private static void beginAndWrite(TransactionalProducer producer, String topic, String value) {
        producer.begin();
        send(producer, topic, 0, value);
        producer.flush();
    }
}
