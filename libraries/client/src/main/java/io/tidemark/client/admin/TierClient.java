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
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.DescribeTierRequest;
import io.tidemark.v1.DescribeTierResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.InitTierRequest;
import io.tidemark.v1.InitTierResponse;
import io.tidemark.v1.ListTierTopicsRequest;
import io.tidemark.v1.ListTierTopicsResponse;
import io.tidemark.v1.MountTierRequest;
import io.tidemark.v1.MountTierResponse;
import io.tidemark.v1.TakeOverTierRequest;
import io.tidemark.v1.TakeOverTierResponse;
import io.tidemark.v1.TierOffer;
import io.tidemark.v1.TierServiceGrpc;
import io.tidemark.v1.TierTopic;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.function.Function;

/** The calls on the object store of tiered storage. They block, and fail with {@link TidemarkException}. Thread-safe. */
public final class TierClient implements AutoCloseable {
    /** The owner in the status of a mounted topic. */
    public static final String MOUNT_OWNER = "mount";

    /** The most ranges in one {@link #takeOver}. */
    public static final int RANGES_MAX = 16;

    /** A takeover lists every object of its partitions. */
    private static final int STORE_TIMEOUT_MS = 600_000;

    private final Connections connections;
    private final ClusterMetadata metadata;
    private final AnyNodeCalls calls;
    private final int timeoutMs;

    public TierClient(ClientConfig config) {
        this.connections = Connections.of(config);
        this.metadata = new ClusterMetadata(config, connections);
        this.calls = new AnyNodeCalls(metadata, connections);
        this.timeoutMs = config.get(ClientKeys.DEFAULT_API_TIMEOUT_MS);
    }

    public DescribeTierResponse describe() {
        return calls.ask(
                        new Question<>(
                                "describe tiered storage",
                                TierServiceGrpc.getDescribeTierMethod(),
                                DescribeTierRequest.getDefaultInstance(),
                                response -> ErrorCode.ERROR_CODE_UNSPECIFIED),
                        timeoutMs)
                .value();
    }

    public List<TierTopic> listTopics() {
        return ask(
                        new Question<>(
                                "list the topics in the store",
                                TierServiceGrpc.getListTierTopicsMethod(),
                                ListTierTopicsRequest.getDefaultInstance(),
                                ListTierTopicsResponse::getError),
                        ListTierTopicsResponse::getErrorMessage)
                .getTopicsList();
    }

    public InitTierResponse init(InitTierRequest request) {
        return ask(
                new Question<>(
                        "set up the new store",
                        TierServiceGrpc.getInitTierMethod(),
                        request,
                        InitTierResponse::getError),
                InitTierResponse::getErrorMessage);
    }

    public void mount(MountTierRequest request) {
        ask(
                new Question<>("mount", TierServiceGrpc.getMountTierMethod(), request, MountTierResponse::getError),
                MountTierResponse::getErrorMessage);
    }

    public List<TierOffer> takeOver(TakeOverTierRequest request) {
        return ask(
                        new Question<>(
                                "take over tiered records",
                                TierServiceGrpc.getTakeOverTierMethod(),
                                request,
                                TakeOverTierResponse::getError),
                        TakeOverTierResponse::getErrorMessage)
                .getOffersList();
    }

    /** The hash by which a {@link TierOffer} identifies a batch. It leaves out the header, which a backup rewrites. */
    public static ByteString digest(ByteBuffer batch) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(batch.slice(
                    batch.position() + RecordBatch.HEADER_BYTES,
                    RecordBatch.sizeBytes(batch) - RecordBatch.HEADER_BYTES));
            return ByteString.copyFrom(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    private <Q, R> R ask(Question<Q, R> question, Function<R, String> messageOf) {
        // Finds a live broker within the usual time, so that a cluster that is down is reported soon.
        describe();
        R response = calls.ask(question, STORE_TIMEOUT_MS, STORE_TIMEOUT_MS).value();
        ErrorCode error = question.errorOf().apply(response);
        if (error != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            throw new TidemarkException(error, question.what() + ": " + messageOf.apply(response), Outcome.UNKNOWN);
        }
        return response;
    }

    @Override
    public void close() {
        metadata.close();
        connections.close();
    }
}
