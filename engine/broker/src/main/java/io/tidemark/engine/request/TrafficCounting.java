// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.TopicTraffic;
import io.tidemark.engine.memory.TopicTraffic.Kind;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** Adds the outcomes of writes and fetches to the {@link TopicTraffic}. While that is off, it returns each callback unchanged. */
final class TrafficCounting {
    /** As in Kafka, the errors that direct a client to another broker or offset are no failures. */
    private static final Set<ErrorCode> NO_FAILURES = EnumSet.of(
            ErrorCode.ERROR_CODE_UNSPECIFIED,
            ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
            ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE,
            ErrorCode.ERROR_CODE_FENCED_LEADER_EPOCH,
            ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH,
            ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID,
            ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE,
            ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE);

    private final DataPath path;
    private final TopicTraffic traffic;

    TrafficCounting(DataPath path) {
        this.path = path;
        this.traffic = path.metrics().part(TopicTraffic.class);
    }

    /** Counts a write, also one that is refused before it reaches the partition. */
    Consumer<ProduceResponse> write(TopicAccess.Resolved target, Consumer<ProduceResponse> answer) {
        TopicImage topic = target.topic();
        if (topic == null || !traffic.isEnabled()) {
            return answer;
        }
        UUID topicId = topic.topicId();
        return response -> {
            traffic.add(topicId, Kind.WRITES, 1);
            if (!NO_FAILURES.contains(response.getError())) {
                traffic.add(topicId, Kind.FAILED_WRITES, 1);
            }
            answer.accept(response);
        };
    }

    /** Counts the batch if this write appends it. */
    Consumer<ProduceResponse> batch(UUID topicId, ByteBuffer batch, Consumer<ProduceResponse> answer) {
        if (!traffic.isEnabled()) {
            return answer;
        }
        int bytes = batch.remaining();
        int records = RecordBatch.count(batch);
        return response -> {
            if (response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED
                    ? !response.getDuplicate()
                    : response.getAppended()) {
                traffic.add(topicId, Kind.BYTES_IN, bytes);
                traffic.add(topicId, Kind.RECORDS_IN, records);
            }
            answer.accept(response);
        };
    }

    Responder<LentResponse<FetchResponse>> fetch(Responder<LentResponse<FetchResponse>> out) {
        if (!traffic.isEnabled()) {
            return out;
        }
        return new Responder<>() {
            @Override
            public void respond(LentResponse<FetchResponse> response) {
                count(response);
                out.respond(response);
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                out.fail(reason, refusal);
            }
        };
    }

    private void count(LentResponse<FetchResponse> response) {
        ClusterImage image = path.image().get();
        for (int i = 0; i < response.message().getPartitionsCount(); i++) {
            FetchedPartition result = response.message().getPartitions(i);
            UUID topicId = WireIds.fromWire(result.getTopicId());
            if (topicId == null
                    || !image.topics().containsKey(topicId)
                    || result.getError() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                continue;
            }
            long bytes = result.getRecordsCount() > 0
                    ? result.getSerializedSize()
                    : (long) result.getBatches().size() + response.sizeBytes(i);
            traffic.add(topicId, Kind.READS, 1);
            traffic.add(topicId, Kind.BYTES_OUT, bytes);
            if (!NO_FAILURES.contains(result.getError())) {
                traffic.add(topicId, Kind.FAILED_READS, 1);
            }
        }
    }
}
