// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.engine.request.ProducerRequests;
import io.tidemark.engine.request.ProducerRequests.ActiveProducer;
import io.tidemark.engine.request.ProducerRequests.Listing;
import io.tidemark.engine.request.Refusal;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.metadata.control.TopicName;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** DescribeProducers (KIP-664). Thread-safe. */
final class DescribeProducersApi {
    /** Kafka reports the epoch in the producer's last marker. Here every marker has this one. */
    private static final int MARKER_COORDINATOR_EPOCH = 0;

    private final ProducerRequests producers;

    DescribeProducersApi(DataPath path) {
        this.producers = new ProducerRequests(path);
    }

    CompletableFuture<DescribeProducersResponseData> describe(KafkaCall call, DescribeProducersRequestData request) {
        List<PartitionRef> partitions = new ArrayList<>();
        for (var topic : request.topics()) {
            String name = Calls.boundedName(topic.name());
            topic.partitionIndexes().forEach(index -> partitions.add(new PartitionRef(name, ByteString.EMPTY, index)));
        }
        CompletableFuture<List<Listing>> found = new CompletableFuture<>();
        producers.describe(
                call.context(),
                partitions,
                call::onEnd,
                Calls.completing(
                        found, refusal -> Collections.nCopies(partitions.size(), new Listing(refusal, List.of()))));
        return found.thenApplyAsync(listings -> response(request, listings.iterator()), call.responseExecutor());
    }

    private static DescribeProducersResponseData response(
            DescribeProducersRequestData request, Iterator<Listing> listings) {
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        for (var topic : request.topics()) {
            TopicResponse partitions = new TopicResponse().setName(topic.name());
            response.topics().add(partitions);
            topic.partitionIndexes().forEach(index -> partitions.partitions().add(partition(index, listings.next())));
            if (TopicName.problem(topic.name()) != null) {
                partitions.partitions().forEach(result -> result.setErrorCode(Errors.INVALID_TOPIC_EXCEPTION.code()));
            }
        }
        return response;
    }

    /** Kafka's admin client repeats the request only for a broker that is not the leader. */
    static Errors error(ErrorCode code) {
        Errors error = KafkaErrors.of(code);
        return switch (error) {
            case REQUEST_TIMED_OUT, KAFKA_STORAGE_ERROR, LEADER_NOT_AVAILABLE -> Errors.NOT_LEADER_OR_FOLLOWER;
            default -> error;
        };
    }

    private static PartitionResponse partition(int index, Listing listing) {
        PartitionResponse result = new PartitionResponse().setPartitionIndex(index);
        Refusal refusal = listing.refusal();
        if (refusal != null) {
            result.setErrorCode(error(refusal.error()).code()).setErrorMessage(refusal.message());
        }
        for (ActiveProducer producer : listing.producers()) {
            result.activeProducers()
                    .add(new ProducerState()
                            .setProducerId(producer.producerId())
                            .setProducerEpoch(producer.producerEpoch())
                            .setLastSequence(producer.lastSequence())
                            .setLastTimestamp(producer.lastTimestampMs())
                            .setCoordinatorEpoch(producer.hasMarker() ? MARKER_COORDINATOR_EPOCH : -1)
                            .setCurrentTxnStartOffset(producer.transactionStartOffset()));
        }
        return result;
    }
}
