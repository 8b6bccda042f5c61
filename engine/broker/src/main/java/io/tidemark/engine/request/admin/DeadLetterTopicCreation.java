// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.share.ShareParts;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.CreateTopicRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Creates missing dead-letter topics with the broker's defaults, one at a time. Thread-safe. */
public final class DeadLetterTopicCreation implements ShareParts.TopicCreation {
    private final AdminBackend backend;
    private final TopicRequests topics;
    private final int replicationFactor;
    private final AtomicBoolean isInFlight = new AtomicBoolean();
    private volatile Outcome last = new Outcome("", "");

    private record Outcome(String name, String failure) {}

    public DeadLetterTopicCreation(AdminBackend backend, int replicationFactor) {
        this.backend = backend;
        this.topics = new AdminRequests(backend).topics();
        this.replicationFactor = replicationFactor;
    }

    @Override
    public String request(RequestContext author, String name, Map<String, String> configs) {
        String refusal = OwnedNames.automaticRefusal(backend.metadata().image(), name);
        Outcome earlier = refusal == null ? last : new Outcome(name, refusal);
        if (refusal == null && isInFlight.compareAndSet(false, true)) {
            var unused = CompletableFuture.completedFuture(CreateTopicRequest.newBuilder()
                            .setName(name)
                            .setReplicationFactor(
                                    Sites.defaultFactor(backend.metadata().image(), replicationFactor))
                            .putAllConfigs(configs)
                            .build())
                    .thenCompose(request -> topics.createTopic(author, request))
                    .whenComplete((response, failure) -> {
                        last = new Outcome(
                                name, response == null ? String.valueOf(failure) : response.getErrorMessage());
                        isInFlight.set(false);
                    });
        }
        return earlier.name().equals(name) && !earlier.failure().isEmpty()
                ? "could not be created: " + earlier.failure()
                : "is being created";
    }
}
