// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaEndpoints;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The data rows of the API table. */
public final class DataApis {
    private DataApis() {}

    /** The handlers of one broker. */
    public static List<KafkaApi> of(BrokerContext broker, KafkaSettings settings, KafkaEndpoints endpoints) {
        MetadataApi metadata = new MetadataApi(broker, settings, endpoints);
        ProduceApi produce = new ProduceApi(broker, endpoints);
        DescribeProducersApi producers = new DescribeProducersApi(broker.dataPath());
        SessionFetchApi fetch =
                new SessionFetchApi(new FetchApi(broker, settings, endpoints), broker.dataPath(), broker.clock());
        TransactionApis transactions = new TransactionApis(broker);
        OffsetApis offsets = new OffsetApis(broker.dataPath());
        ShareFetchApis shares = new ShareFetchApis(broker, endpoints);
        return List.of(
                KafkaApi.of(ApiKeys.METADATA, 0, 13, MetadataRequestData.class, metadata::metadata),
                KafkaApi.of(ApiKeys.PRODUCE, 3, 12, ProduceRequestData.class, produce::produce),
                KafkaApi.of(
                        ApiKeys.INIT_PRODUCER_ID,
                        0,
                        5,
                        InitProducerIdRequestData.class,
                        (call, request) -> request.transactionalId() == null
                                ? produce.initProducerId(call, request)
                                : transactions.init(call, request)),
                KafkaApi.of(
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        0,
                        3,
                        AddPartitionsToTxnRequestData.class,
                        transactions::addPartitions),
                KafkaApi.of(
                        ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4, AddOffsetsToTxnRequestData.class, transactions::addOffsets),
                KafkaApi.of(ApiKeys.END_TXN, 0, 5, EndTxnRequestData.class, transactions::end),
                KafkaApi.of(ApiKeys.DESCRIBE_PRODUCERS, 0, 0, DescribeProducersRequestData.class, producers::describe),
                KafkaApi.of(ApiKeys.FETCH, 4, 18, FetchRequestData.class, fetch::fetch),
                KafkaApi.of(ApiKeys.SHARE_FETCH, 1, 2, ShareFetchRequestData.class, shares::fetch),
                KafkaApi.of(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2, ShareAcknowledgeRequestData.class, shares::acknowledge),
                KafkaApi.of(
                        ApiKeys.LIST_OFFSETS,
                        OffsetsTopicFetches.isEnabled(broker) ? 0 : 1,
                        11,
                        ListOffsetsRequestData.class,
                        offsets::listOffsets),
                KafkaApi.of(
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        2,
                        4,
                        OffsetForLeaderEpochRequestData.class,
                        offsets::epochEnds));
    }
}
