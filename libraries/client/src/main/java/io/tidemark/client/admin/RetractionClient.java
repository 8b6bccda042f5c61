// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import com.google.protobuf.ByteString;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.ChangeRetractionsRequest;
import io.tidemark.v1.ChangeRetractionsResponse;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.ListRetractionsResponse;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.wire.ErrorMessages;
import io.tidemark.wire.RetractedOffsets;
import io.tidemark.wire.RetractedSpans;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** The calls on retractions. They block, and fail with {@link TidemarkException}. Thread-safe. */
public final class RetractionClient implements AutoCloseable {
    private static final int POLL_TIMEOUT_MS = 2_000;
    private static final int PAUSE_NS = 20_000_000;

    private final Connections connections;
    private final ClusterMetadata metadata;
    private final AnyNodeCalls calls;
    private final int timeoutMs;
    private volatile boolean isCurrent;

    public RetractionClient(ClientConfig config) {
        this.connections = Connections.of(config);
        this.metadata = new ClusterMetadata(config, connections);
        this.calls = new AnyNodeCalls(metadata, connections);
        this.timeoutMs = config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS);
    }

    /** What retractions hide in the partitions of a group's offsets. It asks the cluster only if one of their topics may have any. */
    static RetractedOffsets.Index hiddenAt(ClientConfig config, Collection<CommittedOffset> offsets) {
        Set<ByteString> topicIds = offsets.stream()
                .filter(CommittedOffset::getHasRetractions)
                .map(CommittedOffset::getTopicId)
                .collect(Collectors.toSet());
        if (topicIds.isEmpty()) {
            return new RetractedOffsets.Index(List.of());
        }
        try (RetractionClient client = new RetractionClient(config)) {
            return new RetractedOffsets.Index(client.list(topicIds));
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL) {
                throw e;
            }
            return new RetractedOffsets.Index(List.of());
        }
    }

    /** Whether the cluster has feature level 13, and so stores bitmaps and the retractions of compacted topics. */
    public boolean storesLatestFormat() {
        return list(OlderClusters.PROBE).getFormat() >= RetractedSpans.FORMAT;
    }

    /** The retractions of these topics, or of all if none is given. */
    public List<Retraction> list(Collection<ByteString> topicIds) {
        return list(ListRetractionsRequest.newBuilder().addAllTopicIds(topicIds).build())
                .getRetractionsList();
    }

    /** All pages in one response, with the lowest of their indices. */
    public ListRetractionsResponse list(ListRetractionsRequest request) {
        refuseOlderCluster("list retractions");
        return list(calls, timeoutMs, request);
    }

    static ListRetractionsResponse list(AnyNodeCalls calls, int timeoutMs, ListRetractionsRequest request) {
        ListRetractionsResponse.Builder all = page(calls, timeoutMs, request).toBuilder();
        while (!all.getNextPage().isEmpty()) {
            ListRetractionsResponse next = page(
                    calls,
                    timeoutMs,
                    request.toBuilder().setPage(all.getNextPage()).build());
            all.addAllRetractions(next.getRetractionsList())
                    .setNextPage(next.getNextPage())
                    .setMetadataIndex(Math.min(all.getMetadataIndex(), next.getMetadataIndex()));
        }
        return all.build();
    }

    private static ListRetractionsResponse page(AnyNodeCalls calls, int timeoutMs, ListRetractionsRequest request) {
        ListRetractionsResponse response = calls.ask(
                        new Question<>(
                                "list retractions",
                                AdminServiceGrpc.getListRetractionsMethod(),
                                request.toBuilder()
                                        .setFormat(RetractedSpans.FORMAT)
                                        .build(),
                                ListRetractionsResponse::getError),
                        timeoutMs)
                .value();
        AdminErrors.check("list retractions", response.getError(), response.getErrorMessage());
        return response;
    }

    /**
     * Throws unless the cluster has feature level 12. It asks only until it has succeeded once.
     *
     * @param what the operation, for the message
     */
    public void refuseOlderCluster(String what) {
        if (!isCurrent) {
            OlderClusters.refuse(calls, timeoutMs, what);
            isCurrent = true;
        }
    }

    /** Throws if the cluster would refuse the change. */
    public void validate(RetractionChange change, List<Retraction> retractions) {
        submit(change, retractions, true);
    }

    /**
     * Returns once every unfenced broker applies the change. A failure with an unknown outcome may be repeated.
     *
     * @return the fenced brokers that do not show it; they may be down, or serve consumers with older metadata
     */
    public List<Integer> change(RetractionChange change, List<Retraction> retractions) {
        long index = submit(change, retractions, false);
        long deadlineMs = MonotonicClock.nowMs() + timeoutMs;
        for (List<Integer> behind = behind(index, false); !behind.isEmpty(); behind = behind(index, false)) {
            if (MonotonicClock.nowMs() >= deadlineMs || Thread.currentThread().isInterrupted()) {
                throw new TidemarkException(
                        ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT,
                        "the change of retractions is stored, but the brokers " + behind
                                + " have not confirmed that they apply it; check them with `tidemark cluster health`",
                        Outcome.UNKNOWN);
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
        return behind(index, true);
    }

    private long submit(RetractionChange change, List<Retraction> retractions, boolean validateOnly) {
        refuseOlderCluster("change retractions");
        // A node of level 12 would drop the bitmaps, and hide the good records between the bad ones.
        if (retractions.stream().anyMatch(row -> row.getFormat() != 0) && !storesLatestFormat()) {
            require(
                    ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "a retraction of scattered records or in a compacted topic needs feature level 13; upgrade every node"
                            + " of this cluster, and run `tidemark features upgrade`");
        }
        ChangeRetractionsRequest request = ChangeRetractionsRequest.newBuilder()
                .setChange(change)
                .addAllRetractions(retractions)
                .setValidateOnly(validateOnly)
                .build();
        ChangeRetractionsResponse response = calls.ask(
                        new Question<>(
                                "change retractions",
                                AdminServiceGrpc.getChangeRetractionsMethod(),
                                request,
                                ChangeRetractionsResponse::getError),
                        timeoutMs)
                .value();
        require(response.getError(), response.getErrorMessage());
        return response.getMetadataIndex();
    }

    /** The fenced or the unfenced brokers that have not shown this index. A decommissioned one has no records. */
    private List<Integer> behind(long index, boolean fenced) {
        List<BrokerDescription> brokers =
                RegisteredBrokers.of(calls, "confirm the stored change of retractions", timeoutMs);
        Map<Integer, CompletableFuture<Boolean>> polls = new TreeMap<>();
        brokers.stream()
                .filter(broker -> broker.getFenced() == fenced && !(fenced && broker.getDecommissioned()))
                .forEach(broker -> polls.put(
                        broker.getBrokerId(),
                        UnaryCall.start(
                                        connections.channel(NodeAddress.of(broker.getEndpoint()), Lane.CONTROL),
                                        AdminServiceGrpc.getListRetractionsMethod(),
                                        OlderClusters.PROBE,
                                        POLL_TIMEOUT_MS)
                                .handle((response, failure) ->
                                        failure == null && response.getMetadataIndex() >= index)));
        List<Integer> behind = new ArrayList<>(polls.keySet());
        behind.removeIf(brokerId -> polls.getOrDefault(brokerId, CompletableFuture.completedFuture(false))
                .join());
        return behind;
    }

    private static void require(ErrorCode error, String message) {
        if (error != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            boolean mayApply =
                    error == ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE || error == ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
            throw new TidemarkException(
                    error, ErrorMessages.of(error, message), mayApply ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN);
        }
    }

    @Override
    public void close() {
        metadata.close();
        connections.close();
    }
}
