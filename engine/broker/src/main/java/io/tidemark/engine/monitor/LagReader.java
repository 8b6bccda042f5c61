// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.runtime.ReplicaSurvey;
import io.tidemark.engine.runtime.ReplicaSurvey.LedLog;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.LagQuery;
import io.tidemark.v1.LagReading;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.wire.OffsetGaps;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's side of consumer lag. It reads logs on its own thread, which exists only while there are requests. Thread-safe. */
public final class LagReader implements AutoCloseable {
    static final int QUERIES_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(LagReader.class);
    private static final int QUEUED_MAX = 32;
    private static final int CACHED_MAX = 10_000;
    private static final int SCAN_READS = 5;
    private static final int SCAN_BYTES = 256 << 10;

    /** Time from a request's arrival after which it starts no more log reads. */
    private static final long READ_MS = 400;

    private final ReplicaSurvey survey;
    private final LagCounter counter = new LagCounter();
    private final Access access;
    private final Function<PartitionKey, List<SkippedOffsets>> skipped;
    private final Clock clock;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0, 1, 2, TimeUnit.MINUTES, new ArrayBlockingQueue<>(QUEUED_MAX), new NamedThreads("tidemark-lag"));

    /** In order of use. With it, a stopped consumer does not cause a disk read in every scrape. */
    private final Map<Position, Long> arrivalsMs = new LinkedHashMap<>(16, 0.75f, true);

    private record Position(PartitionKey key, int leaderEpoch, long offset, int retractions) {}

    /** Decides which partitions a caller may ask about. */
    @FunctionalInterface
    private interface Access {
        /** Throws if it may ask about none. */
        Predicate<PartitionKey> of(RequestContext context);
    }

    /** For other brokers, which know the offset gaps themselves. Starts no thread. */
    public LagReader(ReplicaSurvey survey, Authorizer authorizer, Clock clock) {
        this(survey, clock, key -> List.of(), context -> {
            authorizer.require(context, Permission.CLUSTER_ACTION, Authorizer.CLUSTER);
            return key -> true;
        });
    }

    private LagReader(
            ReplicaSurvey survey, Clock clock, Function<PartitionKey, List<SkippedOffsets>> skipped, Access access) {
        this.skipped = skipped;
        this.survey = survey;
        this.access = access;
        this.clock = clock;
    }

    /** A reader of their own, so that clients cannot crowd out the metrics. */
    public static LagReader forClients(
            ReplicaSurvey survey, Authorizer authorizer, Clock clock, Supplier<ClusterImage> images) {
        return new LagReader(survey, clock, key -> skipped(images.get(), key), context -> key -> {
            TopicImage topic = images.get().topics().get(key.topicId());
            return topic != null && authorizer.allows(context, Permission.TOPIC_DESCRIBE, topic.name());
        });
    }

    private static List<SkippedOffsets> skipped(ClusterImage image, PartitionKey key) {
        TopicImage topic = image.topics().get(key.topicId());
        return topic == null ? List.of() : OffsetGaps.skipped(topic.status().getGapsList(), key.partition(), 0);
    }

    /** Responds with one reading per query. All are unknown if too many requests are queued. */
    public CompletableFuture<ReadLagResponse> read(RequestContext context, ReadLagRequest request) {
        Predicate<PartitionKey> isAllowed = access.of(context);
        ControlLimits.check(request.getQueriesCount(), QUERIES_MAX, "queries");
        // Only these are queued, so the size of the request does not matter.
        List<Query> queries = request.getQueriesList().stream().map(Query::of).toList();
        Set<PartitionKey> keys =
                queries.stream().map(Query::key).filter(isAllowed).collect(Collectors.toSet());
        long deadlineMs = clock.monotonicMs() + READ_MS;
        try {
            return CompletableFuture.supplyAsync(() -> respond(queries, ledLogs(keys), deadlineMs), thread);
        } catch (RejectedExecutionException busy) {
            return CompletableFuture.completedFuture(respond(queries, Map.of(), deadlineMs));
        }
    }

    /** The offsets are -1 if no age or count is requested. */
    private record Query(PartitionKey key, long offset, long countFromOffset) {
        static Query of(LagQuery query) {
            UUID topicId = query.getTopicId().size() == 2 * Long.BYTES ? Uuids.of(query.getTopicId()) : new UUID(0, 0);
            return new Query(
                    new PartitionKey(topicId, query.getPartition()),
                    query.hasOffset() ? query.getOffset() : -1,
                    query.hasCountFromOffset() ? query.getCountFromOffset() : -1);
        }
    }

    private Map<PartitionKey, LedLog> ledLogs(Set<PartitionKey> keys) {
        try {
            return survey.led(keys).stream().collect(Collectors.toMap(LedLog::key, led -> led));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return Map.of();
        } catch (ExecutionException failed) {
            throw new CompletionException(failed);
        }
    }

    private ReadLagResponse respond(List<Query> queries, Map<PartitionKey, LedLog> logs, long deadlineMs) {
        ReadLagResponse.Builder response = ReadLagResponse.newBuilder();
        for (Query query : queries) {
            LagReading.Builder reading = LagReading.newBuilder();
            LedLog led = logs.get(query.key());
            if (led != null) {
                reading.setHighWatermark(led.highWatermark())
                        .setLogStartOffset(led.logStartOffset())
                        .addAllSkipped(skipped.apply(led.key()));
                if (query.offset() >= 0) {
                    ageMs(led, Math.max(query.offset(), led.logStartOffset()), deadlineMs)
                            .ifPresent(reading::setAgeMs);
                }
            }
            response.addReadings(reading);
        }
        // After all ages, because alerts depend on those, and a lag without a count is still an upper bound.
        for (int i = 0; i < queries.size(); i++) {
            LedLog led = logs.get(queries.get(i).key());
            if (led != null && queries.get(i).countFromOffset() >= 0) {
                response.getReadingsBuilder(i)
                        .mergeFrom(count(led, queries.get(i).countFromOffset(), deadlineMs));
            }
        }
        return response.build();
    }

    private LagReading count(LedLog led, long offset, long deadlineMs) {
        try {
            return counter.count(
                    led,
                    Math.max(offset, led.logStartOffset()),
                    survey.hidden(led.key(), HiddenRecords.class),
                    () -> hasTime(deadlineMs));
        } catch (IOException | RuntimeException failed) {
            LOG.debug("Failed to count the records of {} from offset {}", led.key(), offset, failed);
            return LagReading.getDefaultInstance();
        }
    }

    private boolean hasTime(long deadlineMs) {
        return clock.monotonicMs() < deadlineMs && !thread.isShutdown();
    }

    private OptionalLong ageMs(LedLog led, long offset, long deadlineMs) {
        if (offset >= led.highWatermark()) {
            return OptionalLong.of(0);
        }
        HiddenRecords hidden = survey.hidden(led.key(), HiddenRecords.class);
        Position position = new Position(led.key(), led.leaderEpoch(), offset, hidden.fingerprint());
        Long cachedMs = arrivalsMs.get(position);
        if (cachedMs != null) {
            // The clock may have been corrected since.
            arrivalsMs.put(position, Math.min(cachedMs, clock.wallMs()));
            return ageOf(cachedMs);
        }
        try {
            return hasTime(deadlineMs) ? load(led, position, hidden) : OptionalLong.empty();
        } catch (IOException | RuntimeException failed) {
            // The log may have been trimmed or closed meanwhile. Fetches and the scrubber report corruption.
            LOG.debug("Failed to read the arrival time at {}", position, failed);
            return OptionalLong.empty();
        }
    }

    /** The first batch usually decides. Otherwise the scan looks past transaction markers, and aborted, void or retracted records. */
    private OptionalLong load(LedLog led, Position position, HiddenRecords hidden) throws IOException {
        OldestUnread oldest = new OldestUnread();
        long offset = position.offset();
        for (int read = 0; read < SCAN_READS && offset < led.highWatermark() && !oldest.isFinal(); read++) {
            try (LogSlice slice = led.log().read(offset, read == 0 ? 1 : SCAN_BYTES, led.highWatermark())) {
                slice.forEachStamped((batch, stamp) -> {
                    long commitMs = CommitTimes.of(batch);
                    if (!hidden.hidesFrom(batch, stamp, position.offset())
                            && !led.visibility()
                                    .isVoid(RecordBatch.endOffset(batch), RecordBatch.leaderEpoch(batch), commitMs)) {
                        oldest.accept(batch, stamp);
                    }
                });
                offset = slice.endOffset();
            }
        }
        boolean isAtEnd = offset >= led.highWatermark();
        OptionalLong arrivalMs = oldest.arrivalMs();
        if (arrivalMs.isEmpty()) {
            return isAtEnd ? OptionalLong.of(0) : OptionalLong.empty();
        }
        // After a clock was ahead, arrival times stay in the future. Such a record is at least as old as its first
        // query.
        long knownMs = Math.min(arrivalMs.getAsLong(), clock.wallMs());
        // A marker that is not written yet can change the result.
        if (oldest.isFinal() || !isAtEnd) {
            arrivalsMs.put(position, knownMs);
        }
        if (arrivalsMs.size() > CACHED_MAX) {
            arrivalsMs.remove(arrivalsMs.keySet().iterator().next());
        }
        return ageOf(knownMs);
    }

    /** At least 1, because 0 means that there is no record. */
    private OptionalLong ageOf(long arrivalMs) {
        return arrivalMs < 0 ? OptionalLong.empty() : OptionalLong.of(Math.max(1, clock.wallMs() - arrivalMs));
    }

    /** Call before the shards stop. It interrupts only as a last resort, because that closes a file that is being read. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(2, TimeUnit.SECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
