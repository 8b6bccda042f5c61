// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_OVERLOADED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.admin.VetoedMetadata;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.v1.DescribeMirrorRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.ReverseMirrorRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One broker's part of the control plane. It has threads only while it has work. Thread-safe; no method but {@link #close} blocks. */
public final class MirrorControl implements AutoCloseable {
    private static final int QUEUED_MAX = 16;
    private static final int ATTEMPTS = 5;

    private final TargetCluster target;
    private final LinkDescriptions descriptions;
    private final LinkOperations operations;
    private final Promoter promoter;
    private final SourceVeto veto;
    private final Map<String, LinkCoordinator> coordinators = new HashMap<>();
    private final Map<MirrorLink, PausedLink> paused = new HashMap<>();
    private final ExecutorService linkThreads = Executors.newCachedThreadPool(new NamedThreads("mirror-link"));
    private final ExecutorService promotion = Tasks.pool("mirror-promote", 1, 1);
    private final AtomicBoolean promotionQueued = new AtomicBoolean();
    private final ExecutorService localRequests = Tasks.pool("mirror-admin", 4, QUEUED_MAX);

    /** Separate, so that requests to an unreachable source cannot delay a failover. */
    private final ExecutorService sourceRequests = Tasks.pool("mirror-probe", 2, QUEUED_MAX);

    /** Creates the control plane. {@code copiers} returns the status of the partitions that this broker copies. */
    public MirrorControl(BrokerContext broker, Supplier<CompletableFuture<List<CopyStatus>>> copiers) {
        this.target = new TargetCluster(broker);
        this.descriptions = new LinkDescriptions(target, copiers);
        this.operations = new LinkOperations(target, descriptions);
        this.promoter = new Promoter(target);
        this.veto = new SourceVeto(target);
        ((VetoedMetadata) broker.admin().metadata()).setVeto(veto::on);
    }

    /** Starts and stops the work that an image assigns to this broker. */
    public synchronized void onImage(ClusterImage image) {
        if (linkThreads.isShutdown()) {
            return;
        }
        Set<String> obsolete = new HashSet<>(coordinators.keySet());
        image.rows(MirrorLinks.TABLE).forEach((name, link) -> {
            if (target.coordinates(image, name) && LinkStep.of(image, link) != LinkStep.IDLE) {
                obsolete.remove(name);
                coordinators.computeIfAbsent(name, this::start).onLink(link);
            }
        });
        obsolete.forEach(
                name -> Objects.requireNonNull(coordinators.remove(name)).stop());
        assignPaused(image);
        if (promoter.hasWork(image) && !promotionQueued.getAndSet(true)) {
            promotion.execute(() -> {
                promotionQueued.set(false);
                promoter.run();
            });
        }
    }

    private void assignPaused(ClusterImage image) {
        Set<MirrorLink> obsolete = new HashSet<>(paused.keySet());
        image.rows(MirrorLinks.TABLE).forEach((name, link) -> {
            if (target.coordinates(image, name) && PausedLink.isNeeded(image, link) && !obsolete.remove(link)) {
                PausedLink listing = new PausedLink(target, link);
                paused.put(link, listing);
                linkThreads.execute(listing);
            }
        });
        obsolete.forEach(link -> Objects.requireNonNull(paused.remove(link)).stop());
    }

    private LinkCoordinator start(String name) {
        LinkCoordinator coordinator = new LinkCoordinator(target, descriptions, name);
        linkThreads.execute(coordinator);
        return coordinator;
    }

    /** The names of the topics that a request would truncate. */
    List<String> truncatedBy(ReverseMirrorRequest request) {
        ClusterImage image = target.image();
        return request.getTopicsList().stream()
                .filter(alteration -> alteration.getTruncateInEpochsCount() > 0)
                .flatMap(alteration -> Stream.ofNullable(image.topics().get(Uuids.of(alteration.getTopicId()))))
                .map(TopicImage::name)
                .toList();
    }

    CompletableFuture<MirrorDescription> describeLocally(DescribeMirrorRequest request) {
        return descriptions.local(request);
    }

    /** Runs an operation on a pool, and turns expected failures into responses. */
    <R> CompletableFuture<R> execute(
            boolean contactsSource, Function<LinkOperations, R> operation, BiFunction<ErrorCode, String, R> refusal) {
        if (!target.isCurrent(target.image())) {
            return CompletableFuture.completedFuture(
                    refusal.apply(ERROR_CODE_QUORUM_UNAVAILABLE, "the broker is still loading metadata; retry"));
        }
        try {
            return CompletableFuture.supplyAsync(
                    () -> attempt(operation, refusal), contactsSource ? sourceRequests : localRequests);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.completedFuture(
                    refusal.apply(ERROR_CODE_OVERLOADED, "too many mirror requests are waiting; retry"));
        }
    }

    private <R> R attempt(Function<LinkOperations, R> operation, BiFunction<ErrorCode, String, R> refusal) {
        for (int attempt = 1; ; attempt++) {
            try {
                return operation.apply(operations);
            } catch (LinkException | SourceException | IllegalArgumentException failure) {
                ErrorCode error =
                        failure instanceof LinkException refused ? refused.error() : ERROR_CODE_INVALID_REQUEST;
                if (error != ERROR_CODE_INVALID_UPDATE_VERSION || attempt == ATTEMPTS) {
                    return refusal.apply(
                            linkThreads.isShutdown() ? ERROR_CODE_REQUEST_TIMED_OUT : error,
                            String.valueOf(failure.getMessage()));
                }
            }
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            coordinators.values().forEach(LinkCoordinator::stop);
            paused.values().forEach(PausedLink::stop);
            linkThreads.shutdown();
        }
        List.of(linkThreads, promotion, localRequests, sourceRequests).forEach(Tasks::stop);
        veto.close();
        target.close();
    }
}
