// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaEndpoints;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The administration rows of the listener's API table. */
public final class AdminApis {
    private AdminApis() {}

    /** The APIs of one broker. */
    public static List<KafkaApi> of(BrokerContext broker, KafkaEndpoints endpoints) {
        AdminCalls calls = new AdminCalls(broker);
        GroupConfigApis groups = new GroupConfigApis(broker, calls);
        LoggerApis loggers = new LoggerApis(broker, calls);
        ConfigDescriptions described = new ConfigDescriptions(broker, calls, groups, loggers);
        TopicApis topics = new TopicApis(calls, described, KafkaSettings.defaultReplicationFactor(broker.config()));
        AlterConfigsApis configs = new AlterConfigsApis(calls, groups, loggers);
        ClusterApis cluster = new ClusterApis(broker, calls, endpoints);
        TopicPartitionsApi partitions = new TopicPartitionsApi(calls, endpoints);
        DeleteRecordsApi records = new DeleteRecordsApi(broker.dataPath(), broker.topicSettings());
        Stream<KafkaApi> apis = Stream.of(
                KafkaApi.of(ApiKeys.CREATE_TOPICS, 2, 7, CreateTopicsRequestData.class, topics::create),
                KafkaApi.of(ApiKeys.DELETE_TOPICS, 1, 6, DeleteTopicsRequestData.class, topics::delete),
                KafkaApi.of(ApiKeys.CREATE_PARTITIONS, 0, 3, CreatePartitionsRequestData.class, topics::addPartitions),
                KafkaApi.of(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        0,
                        0,
                        DescribeTopicPartitionsRequestData.class,
                        partitions::describe),
                KafkaApi.of(ApiKeys.DELETE_RECORDS, 0, 2, DeleteRecordsRequestData.class, records::delete),
                KafkaApi.of(ApiKeys.DESCRIBE_CONFIGS, 1, 4, DescribeConfigsRequestData.class, described::describe),
                KafkaApi.of(ApiKeys.ALTER_CONFIGS, 0, 2, AlterConfigsRequestData.class, configs::replace),
                KafkaApi.of(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        0,
                        1,
                        IncrementalAlterConfigsRequestData.class,
                        configs::alter),
                KafkaApi.of(ApiKeys.LIST_CONFIG_RESOURCES, 0, 1, ListConfigResourcesRequestData.class, groups::list),
                KafkaApi.of(ApiKeys.DESCRIBE_CLUSTER, 0, 2, DescribeClusterRequestData.class, cluster::describe),
                KafkaApi.of(ApiKeys.DESCRIBE_LOG_DIRS, 1, 4, DescribeLogDirsRequestData.class, cluster::logDirs),
                KafkaApi.of(ApiKeys.DESCRIBE_QUORUM, 0, 2, DescribeQuorumRequestData.class, cluster::quorum));
        return Stream.of(apis, replicas(broker, calls), security(calls), transactions(broker, calls))
                .flatMap(rows -> rows)
                .toList();
    }

    private static Stream<KafkaApi> replicas(BrokerContext broker, AdminCalls calls) {
        ReplicaApis replicas = new ReplicaApis(calls);
        LogDirMoves moves = new LogDirMoves(broker, calls);
        return Stream.of(
                KafkaApi.of(ApiKeys.ELECT_LEADERS, 0, 2, ElectLeadersRequestData.class, replicas::elect),
                KafkaApi.of(
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        0,
                        1,
                        AlterPartitionReassignmentsRequestData.class,
                        replicas::reassign),
                KafkaApi.of(
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        0,
                        0,
                        ListPartitionReassignmentsRequestData.class,
                        replicas::listReassignments),
                KafkaApi.of(ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2, AlterReplicaLogDirsRequestData.class, moves::move));
    }

    private static Stream<KafkaApi> transactions(BrokerContext broker, AdminCalls calls) {
        TransactionAdminApis apis = new TransactionAdminApis(calls, broker.transactions());
        return Stream.of(
                KafkaApi.of(ApiKeys.LIST_TRANSACTIONS, 0, 2, ListTransactionsRequestData.class, apis::list),
                KafkaApi.of(ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0, DescribeTransactionsRequestData.class, apis::describe),
                KafkaApi.of(ApiKeys.WRITE_TXN_MARKERS, 1, 1, WriteTxnMarkersRequestData.class, apis::writeMarkers));
    }

    private static Stream<KafkaApi> security(AdminCalls calls) {
        AclApis acls = new AclApis(calls);
        ScramApis users = new ScramApis(calls);
        QuotaApis quotas = new QuotaApis(calls);
        return Stream.of(
                KafkaApi.of(ApiKeys.DESCRIBE_ACLS, 1, 3, DescribeAclsRequestData.class, acls::describe),
                KafkaApi.of(ApiKeys.CREATE_ACLS, 1, 3, CreateAclsRequestData.class, acls::create),
                KafkaApi.of(ApiKeys.DELETE_ACLS, 1, 3, DeleteAclsRequestData.class, acls::delete),
                KafkaApi.of(
                        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        0,
                        0,
                        DescribeUserScramCredentialsRequestData.class,
                        users::describe),
                KafkaApi.of(
                        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                        0,
                        0,
                        AlterUserScramCredentialsRequestData.class,
                        users::alter),
                KafkaApi.of(
                        ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1, DescribeClientQuotasRequestData.class, quotas::describe),
                KafkaApi.of(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, AlterClientQuotasRequestData.class, quotas::alter));
    }
}
