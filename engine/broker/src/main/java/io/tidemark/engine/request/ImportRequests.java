// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchGrowth;
import io.tidemark.record.ImportedBatches;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.TopicState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Imports for restores and mirrors. They share the produce budget and count towards the produce quota. Thread-safe. */
public final class ImportRequests {
    private final DataPath path;
    private final TopicAccess topics;
    private final Executor validation;
    private final int batchMaxBytes;

    /** Validates on the caller's thread, so that the imports of one thread reach their partition in order. */
    public ImportRequests(DataPath path) {
        this(path, Runnable::run);
    }

    /** Validates on other threads, for callers that must not decompress many batches. */
    public ImportRequests(DataPath path, Executor validation) {
        this(path, validation, 0);
    }

    /** Also takes every batch that a node with this {@code message.max.bytes} stores, which may have compressed or compacted it. */
    public ImportRequests(DataPath path, Executor validation, int nodeMaxMessageBytes) {
        int acceptedBytes = Math.max(path.memory().limits().decompressedBytes(), nodeMaxMessageBytes);
        this.batchMaxBytes = Math.max(BatchGrowth.limit(acceptedBytes), ImportedBatches.maxBytes(nodeMaxMessageBytes));
        this.path = path;
        this.topics = path.topics();
        this.validation = validation;
    }

    /**
     * Imports into one partition. The leader sets its epoch in place, so the request must not share its batches.
     *
     * @param answer called once, on any thread; it must not block
     */
    public void importBatches(RequestContext context, ImportRequest request, Consumer<ImportResponse> answer) {
        TopicAccess.Resolved target = topics.resolve(
                context, Permission.TOPIC_IMPORT, new PartitionRef("", request.getTopicId(), request.getPartition()));
        PartitionKey key = target.key();
        TopicImage topic = target.topic();
        if (key == null || topic == null) {
            answer.accept(ImportCall.failure(new Refusal(target.error(), target.message()))
                    .build());
            return;
        }
        Refusal reserved = isForLink(topic, request)
                ? path.authorizer().check(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER)
                : null;
        if (reserved != null) {
            answer.accept(ImportCall.failure(reserved).build());
            return;
        }
        ByteRateQuota quota = path.quotas().produce();
        if (quota.throttleMs(context) > ByteRateQuota.DELAY_MAX_MS) {
            Refusal refusal = Refusal.overloaded("the produce quota of " + context.principal()
                    + " is exceeded; retry with back-off, or raise it with 'tidemark quota'");
            paced(context, 0, answer).accept(ImportCall.failure(refusal).build());
            return;
        }
        ImportDeletion deletion = new ImportDeletion(path.authorizer(), context, topic.name(), request);
        Consumer<ImportResponse> paced = paced(context, request.getBatches().size(), answer);
        new ImportCall(path, key, context, paced.andThen(deletion::audit))
                .start(request, deletion, validation, batchMaxBytes);
    }

    /** A mirror topic takes no writes, and ending that state needs Alter on the cluster. Its owner is no secret. */
    private static boolean isForLink(TopicImage topic, ImportRequest request) {
        return MirrorLinks.isLinkOwner(request.getOwner())
                || topic.state() == TopicState.TOPIC_STATE_MIRROR
                || topic.state() == TopicState.TOPIC_STATE_PROMOTING;
    }

    /** Charges the bytes, refunds them if nothing was appended, and delays the response as that of a produce request. */
    private Consumer<ImportResponse> paced(RequestContext context, int bytes, Consumer<ImportResponse> answer) {
        ByteRateQuota quota = path.quotas().produce();
        if (quota.rate(context) == 0) {
            return answer;
        }
        long dueMs = quota.nowMs() + Math.min(quota.charge(context, bytes), ByteRateQuota.DELAY_MAX_MS);
        return response -> {
            if (response.getErrorValue() != 0 && !response.getAppended()) {
                quota.charge(context, -bytes);
            }
            quota.runAt(context, dueMs, ProduceRequests.WRITE_OVERHEAD_BYTES, () -> answer.accept(response));
        };
    }

    /**
     * The final log end of a READ_ONLY or PROMOTING partition that this broker leads. It is known when all in-sync replicas, and
     * at least the minimum, have fetched at the leader's end in that leader epoch. For the broker's own use: not authorized.
     *
     * @return {@code end_offset} or an error; completes on a shard's thread, and never exceptionally
     */
    public CompletableFuture<ImportResponse> sealedEnd(PartitionKey key, int leaderEpoch, int timeoutMs) {
        CompletableFuture<ImportResponse> response = new CompletableFuture<>();
        new ImportCall(path, key, RequestContext.LOCAL, response::complete).awaitSealedEnd(leaderEpoch, timeoutMs);
        return response;
    }
}
