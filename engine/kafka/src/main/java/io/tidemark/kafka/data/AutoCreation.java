// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.request.admin.AdminRequests;
import io.tidemark.engine.request.admin.TopicRequests;
import io.tidemark.metadata.control.TopicName;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the missing topics that a Metadata request names, with the broker's defaults, or logs that it may not. Thread-safe. */
final class AutoCreation {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCreation.class);

    /** Further topics stay unknown until the client asks again. */
    private static final int IN_FLIGHT_MAX = 64;

    private static final long WAIT_MS = 2_000;

    private final AdminBackend backend;
    private final boolean enabled;
    private final int replicationFactor;
    private final TopicRequests topics;
    private final ReportedNames reported = new ReportedNames(System::nanoTime);
    private final Map<String, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();
    private final AtomicLong failures = new AtomicLong();

    AutoCreation(AdminBackend backend, boolean enabled, int replicationFactor) {
        this.replicationFactor = replicationFactor;
        this.backend = backend;
        this.enabled = enabled;
        this.topics = new AdminRequests(backend).topics();
    }

    /** Completes normally when the creations have ended or have taken two seconds. */
    CompletableFuture<?> createMissing(RequestContext context, List<String> names) {
        ClusterImage image = backend.metadata().image();
        Stream<String> missing = names.stream()
                .filter(name ->
                        image.topic(name) == null && TopicName.problem(name) == null && !TopicAccess.isInternal(name))
                .filter(name -> backend.authorizer().allows(context, Permission.TOPIC_DESCRIBE, name));
        if (!enabled) {
            missing.filter(reported::isFirst)
                    .forEach(name -> LOG.warn(
                            "The Kafka client at {} asked for topic {}, which does not exist; create it, or set"
                                    + " auto.create.topics.enable=true on the brokers",
                            context.peer(),
                            name));
            return CompletableFuture.allOf();
        }
        return CompletableFuture.allOf(
                missing.filter(name -> backend.authorizer().check(context, Permission.TOPIC_CREATE, name) == null)
                        .filter(name -> !isOwned(image, context, name))
                        .limit(Math.max(0, IN_FLIGHT_MAX - inFlight.size()))
                        .map(name -> create(context, name))
                        .toArray(CompletableFuture<?>[]::new));
    }

    /** The topic stays unknown, which clients retry, so a consumer on a standby finds the copy when it appears. */
    private boolean isOwned(ClusterImage image, RequestContext context, String name) {
        String refusal = OwnedNames.automaticRefusal(image, name);
        if (refusal != null && reported.isFirst(name)) {
            LOG.warn("Not creating topic {} for the Kafka client at {}: {}", name, context.peer(), refusal);
        }
        return refusal != null;
    }

    /** Whether a missing topic would be created if the caller were allowed to. */
    boolean isDenied(RequestContext context, String name) {
        return enabled && !backend.authorizer().allows(context, Permission.TOPIC_CREATE, name);
    }

    private CompletableFuture<?> create(RequestContext context, String name) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<?> earlier = inFlight.putIfAbsent(name, ended);
        if (earlier != null) {
            return earlier;
        }
        // The permission may have been revoked since the check, and the entry must not stay in flight then.
        Future<?> unused = CompletableFuture.completedFuture(CreateTopicRequest.newBuilder()
                        .setName(name)
                        .setReplicationFactor(
                                Sites.defaultFactor(backend.metadata().image(), replicationFactor))
                        .build())
                .thenCompose(request -> topics.createTopic(context, request))
                .whenComplete((response, failure) -> {
                    inFlight.remove(name);
                    ended.complete(true);
                    boolean exists = response != null
                            && (response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED
                                    || response.getError() == ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS);
                    if (!exists && Long.bitCount(failures.incrementAndGet()) == 1) {
                        LOG.warn(
                                "Failed to create topic {} automatically: {}",
                                name,
                                response == null ? failure : response.getErrorMessage());
                    }
                });
        return ended.completeOnTimeout(false, WAIT_MS, TimeUnit.MILLISECONDS);
    }
}
