// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** AlterReplicaLogDirs. A broker has one directory, so a valid move has nothing to do. */
final class LogDirMoves {
    private final AdminCalls calls;
    private final int brokerId;
    private final String directory;

    LogDirMoves(BrokerContext broker, AdminCalls calls) {
        this.calls = calls;
        this.brokerId = broker.identity().brokerId();
        this.directory = directoryOf(broker);
    }

    /** The broker's directory, as Kafka's tools see it. */
    static String directoryOf(BrokerContext broker) {
        return broker.config().dataDirectory().toAbsolutePath().toString();
    }

    CompletableFuture<AlterReplicaLogDirsResponseData> move(KafkaCall call, AlterReplicaLogDirsRequestData request) {
        boolean isDenied =
                calls.authorizer().check(call.context(), Permission.CLUSTER_ALTER, Authorizer.CLUSTER) != null;
        ClusterImage image = calls.image();
        Map<String, AlterReplicaLogDirTopicResult> results = new LinkedHashMap<>();
        for (var target : request.dirs()) {
            for (var topic : target.topics()) {
                for (int partition : topic.partitions()) {
                    Errors error = isDenied
                            ? Errors.CLUSTER_AUTHORIZATION_FAILED
                            : outcome(image, target.path(), topic.name(), partition);
                    results.computeIfAbsent(
                                    topic.name(), name -> new AlterReplicaLogDirTopicResult().setTopicName(name))
                            .partitions()
                            .add(new AlterReplicaLogDirPartitionResult()
                                    .setPartitionIndex(partition)
                                    .setErrorCode(error.code()));
                }
            }
        }
        return CompletableFuture.completedFuture(
                new AlterReplicaLogDirsResponseData().setResults(List.copyOf(results.values())));
    }

    /** Kafka's tool repeats the request while the replica is not available, which is until its reassignment has started. */
    private Errors outcome(ClusterImage image, String path, String name, int partition) {
        TopicImage topic = image.topic(name);
        if (!path.equals(directory)) {
            return Errors.LOG_DIR_NOT_FOUND;
        } else if (topic == null
                || partition < 0
                || partition >= topic.partitions().size()) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return topic.partitions().get(partition).replicas().contains(brokerId)
                ? Errors.NONE
                : Errors.REPLICA_NOT_AVAILABLE;
    }
}
