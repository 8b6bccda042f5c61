// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/** Adds the cause of each log start to the reads of a Kafka source, so that a copy keeps what Kafka drops with a tier. Thread-safe. */
final class DroppedTiers {
    private static final String ENABLE = "remote.storage.enable";

    /** Kafka turns tiering off only with this config. */
    private static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";

    private static final int PARTITIONS_MAX = 100_000;
    private static final int TOPIC_BYTES_MAX = 4_096;
    private static final int TIMEOUT_MS = 3_000;

    private final KafkaNetwork network;

    /** The least recently read comes first. One that is forgotten counts as never seen, which only keeps more. */
    private final Map<SourcePartition, StartCause> causes = new LinkedHashMap<>(16, 0.75f, true);

    private long retryMs = Long.MIN_VALUE;

    DroppedTiers(KafkaNetwork network) {
        this.network = network;
    }

    /**
     * Completes normally. It asks the leader, whose configs are at least as new as its log starts. Without a response, the copy gets the
     * records, and the new start waits for a later one.
     */
    CompletableFuture<List<SourceRead>> explain(SourceRoutes.Leader leader, SourceFetch fetch, List<SourceRead> reads) {
        Set<String> topics = unchecked(fetch, reads);
        if (topics.isEmpty()) {
            return CompletableFuture.completedFuture(complete(fetch, reads, Map.of()));
        }
        DescribeConfigsRequestData request = new DescribeConfigsRequestData();
        topics.forEach(topic -> request.resources()
                .add(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic)
                        .setConfigurationKeys(List.of(ENABLE, DELETE_ON_DISABLE))));
        return network.send(
                        new NodeAddress(leader.host(), leader.port()),
                        new DescribeConfigsRequest.Builder(request),
                        Math.max(fetch.responseMaxBytes(), (topics.size() + 1) * TOPIC_BYTES_MAX),
                        TIMEOUT_MS)
                .thenApply(response -> turnedOff((DescribeConfigsResponse) response))
                .exceptionally(failure -> Map.of())
                .thenApply(found -> {
                    pauseIf(!found.keySet().containsAll(topics));
                    return complete(fetch, reads, found);
                });
    }

    private synchronized void pauseIf(boolean hasFailed) {
        retryMs = hasFailed ? MonotonicClock.nowMs() + TIMEOUT_MS : retryMs;
    }

    private synchronized Set<String> unchecked(SourceFetch fetch, List<SourceRead> reads) {
        Set<String> topics = new TreeSet<>();
        long nowMs = MonotonicClock.nowMs();
        for (int i = 0; i < reads.size() && nowMs >= retryMs; i++) {
            SourcePartition partition = fetch.positions().get(i).partition();
            long startOffset = startOf(reads.get(i));
            if (startOffset >= 0 && causeOf(partition).needsCheck(startOffset, nowMs)) {
                topics.add(partition.topic());
            }
        }
        return topics;
    }

    private static Map<String, Boolean> turnedOff(DescribeConfigsResponse response) {
        Map<String, Boolean> found = new HashMap<>();
        for (var result : response.data().results()) {
            Set<String> enabled = result.configs().stream()
                    .filter(config -> config.value() != null
                            && Boolean.parseBoolean(config.value().strip()))
                    .map(config -> config.name())
                    .collect(Collectors.toSet());
            if (result.errorCode() == Errors.NONE.code()) {
                found.put(result.resourceName(), enabled.contains(DELETE_ON_DISABLE) && !enabled.contains(ENABLE));
            }
        }
        return found;
    }

    private synchronized List<SourceRead> complete(
            SourceFetch fetch, List<SourceRead> reads, Map<String, Boolean> turnedOff) {
        List<SourceRead> explained = new ArrayList<>(reads);
        for (int i = 0; i < reads.size(); i++) {
            SourcePartition partition = fetch.positions().get(i).partition();
            long startOffset = startOf(reads.get(i));
            if (startOffset >= 0) {
                StartCause cause = causeOf(partition);
                Boolean isOff = turnedOff.get(partition.topic());
                if (isOff != null) {
                    cause.onChecked(startOffset, isOff, MonotonicClock.nowMs());
                }
                explained.set(i, withRequested(reads.get(i), cause.requestedOffset()));
            }
        }
        return explained;
    }

    private StartCause causeOf(SourcePartition partition) {
        if (causes.size() > PARTITIONS_MAX) {
            causes.remove(causes.keySet().iterator().next());
        }
        return causes.computeIfAbsent(partition, unused -> new StartCause());
    }

    /** Negative if the read shows none. */
    private static long startOf(SourceRead read) {
        if (read instanceof SourceRead.Records records) {
            return records.logStartOffset();
        }
        return read instanceof SourceRead.BelowStart below ? below.logStartOffset() : -1;
    }

    private static SourceRead withRequested(SourceRead read, long offset) {
        return read instanceof SourceRead.Records records
                ? new SourceRead.Records(
                        records.batches(),
                        records.logStartOffset(),
                        records.highWatermark(),
                        records.history(),
                        records.session(),
                        records.lastStableOffset(),
                        offset)
                : new SourceRead.BelowStart(startOf(read), offset);
    }
}
