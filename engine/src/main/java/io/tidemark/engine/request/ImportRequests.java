// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Imports for restores and mirrors. They share the produce budget. Thread-safe. */
public final class ImportRequests {
    private final DataPath path;
    private final TopicAccess topics;
    private final Executor validation;

    /** Validates on the caller's thread, so that the imports of one thread reach their partition in order. */
    public ImportRequests(DataPath path) {
        this(path, Runnable::run);
    }

    /** Validates on other threads, for callers that must not decompress many batches. */
    public ImportRequests(DataPath path, Executor validation) {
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
        if (key == null) {
            answer.accept(ImportCall.failure(new Refusal(target.error(), target.message()))
                    .build());
        } else {
            new ImportCall(path, key, context.peer(), answer).start(request, validation);
        }
    }

    /**
     * The final log end of a READ_ONLY or PROMOTING partition that this broker leads. It is known when all in-sync replicas, and
     * at least the minimum, have fetched at the leader's end in that leader epoch. For the broker's own use: not authorized.
     *
     * @return {@code end_offset} or an error; completes on a shard's thread, and never exceptionally
     */
    public CompletableFuture<ImportResponse> sealedEnd(PartitionKey key, int leaderEpoch, int timeoutMs) {
        CompletableFuture<ImportResponse> response = new CompletableFuture<>();
        new ImportCall(path, key, "", response::complete).awaitSealedEnd(leaderEpoch, timeoutMs);
        return response;
    }
}
