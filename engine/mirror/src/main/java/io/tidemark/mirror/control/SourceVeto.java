// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.StayingNames;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a name that a link selects and its source has. The quorum knows only the names of the link's last synchronization,
 * and the source may have created more since. A source that does not respond has no say in that. After a switch, a link also
 * refuses its {@link StayingNames}, for which the stored ones stand in. Thread-safe; nothing but {@link #close} blocks.
 */
final class SourceVeto implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourceVeto.class);

    /** Shorter than a client waits for one attempt. */
    private static final long WAIT_MS = 3_000;

    /** How long an old source that has not responded is asked only about its stored names. It may be down for weeks. */
    private static final long SILENCE_MS = 30_000;

    private static final int THREADS = 4;
    private static final int QUEUED_MAX = 64;

    private final TargetCluster target;
    private final ExecutorService pool = Tasks.pool("mirror-names", THREADS, QUEUED_MAX);

    /** The listings that have not begun. Requests share only those, because one in flight may lack a new topic. */
    private final Map<MirrorLink, CompletableFuture<Optional<List<SourceTopic>>>> queued = new HashMap<>();

    /** By link name, when to ask a silent source again. */
    private final Map<String, Long> silentUntilMs = new ConcurrentHashMap<>();

    SourceVeto(TargetCluster target) {
        this.target = target;
    }

    /** Why the command must not be submitted; empty if it may be. */
    CompletionStage<String> on(ClusterCommand command) {
        ClusterImage image = target.image();
        CompletableFuture<String> veto = CompletableFuture.completedFuture("");
        for (TopicImage topic : takingNames(image, command)) {
            String name = topic.name();
            for (MirrorLink link : OwnedNames.candidates(image, name)) {
                if (OwnedNames.selects(link, name) && !isDown(image, link)) {
                    veto = veto.thenCombine(
                            listing(link),
                            (earlier, listed) -> keeps(link, listed.orElse(List.of()), name)
                                    ? OwnedNames.keptBy(link, name)
                                    : earlier);
                }
            }
            for (MirrorLink link : StayingNames.guarding(image, name)) {
                if (StayingNames.addsWriter(image, topic) && Links.controlsSource(link)) {
                    boolean isStored = trustsStoredNames(link, command) && StayingNames.isStored(image, link, name);
                    veto = veto.thenCombine(
                            isWritableOnSource(image, link, name, isStored),
                            (earlier, isWritable) -> isWritable ? StayingNames.refusal(link, name) : earlier);
                }
            }
        }
        return veto;
    }

    /**
     * A lost site's other topics must be able to come back here: by a restore or a rename, and after a failover by their creation,
     * unless that site may still send their clients here.
     */
    private static boolean trustsStoredNames(MirrorLink link, ClusterCommand command) {
        boolean isFailover = link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILING_OVER
                || link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILED_OVER;
        return !(command instanceof TopicStateCommands.Alter)
                && (!isFailover || link.getSpec().getRedirectClients());
    }

    private boolean keeps(MirrorLink link, List<SourceTopic> listed, String name) {
        return KeptNames.of(target.image().clusterId(), link, listed)
                        .containsKey(OwnedNames.key(link.getSpec().getName(), name))
                && isFollowing(link);
    }

    private CompletableFuture<Boolean> isWritableOnSource(
            ClusterImage image, MirrorLink link, String name, boolean isStored) {
        long nowMs = target.broker().clock().monotonicMs();
        silentUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
        // A refusal is worth the wait, because the source may have returned and deleted that topic.
        if (!isStored
                && (isDown(image, link)
                        || silentUntilMs.containsKey(link.getSpec().getName()))) {
            return CompletableFuture.completedFuture(false);
        }
        return listing(link).thenCompose(listed -> {
            if (listed.isEmpty()) {
                silentUntilMs.put(link.getSpec().getName(), nowMs + SILENCE_MS);
                return CompletableFuture.completedFuture(isStored);
            }
            boolean isListed = SourceWriters.of(link, listed.get()).contains(name);
            // One quorum orders simultaneous creations: the old source's. Its fence covers the selected names.
            return isListed || MirrorLinks.isFollowing(link) || OwnedNames.selects(link, name)
                    ? CompletableFuture.completedFuture(isListed)
                    : claim(link, name).thenApply(isFree -> !isFree);
        });
    }

    /** False if the source has taken the name since its listing. */
    private CompletableFuture<Boolean> claim(MirrorLink link, String name) {
        CompletableFuture<Boolean> isFree = new CompletableFuture<>();
        try {
            pool.execute(() -> isFree.complete(isFree.isDone() || sendClaim(link, name)));
        } catch (RejectedExecutionException full) {
            isFree.complete(true);
        }
        return isFree.completeOnTimeout(true, WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private boolean sendClaim(MirrorLink link, String name) {
        try {
            SourceSearch search = SourceSearch.run(target, link);
            if (search.found()) {
                try (SourceControl source = new SourceControl(search.address())) {
                    return source.claimName(target, link, name);
                }
            }
        } catch (RuntimeException failure) {
            LOG.debug(
                    "Failed to claim the name {} on the source of mirror {}",
                    name,
                    link.getSpec().getName(),
                    failure);
        }
        return true;
    }

    private static List<TopicImage> takingNames(ClusterImage image, ClusterCommand command) {
        ClusterCommand change = command instanceof AddWithinShare limited ? limited.addition() : command;
        boolean mayTake = change instanceof ClusterCommand.CreateTopic
                || change instanceof ClusterCommand.UndeleteTopic
                || change instanceof TopicStateCommands.Alter
                || (change instanceof TopicStateCommands.Create create && create.linkVersion() == 0);
        if (!mayTake || image.rows(MirrorLinks.TABLE).isEmpty()) {
            return List.of();
        }
        ClusterDelta delta = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0))
                .delta();
        return delta == null
                ? List.of()
                : delta.newTopics().stream()
                        .filter(topic -> OwnedNames.isTaking(image, topic))
                        .toList();
    }

    /** The cluster's own topics must not wait for a site that is lost. A paused link's report is out of date. */
    private static boolean isDown(ClusterImage image, MirrorLink link) {
        return !link.getPaused()
                && !image.rows(MirrorLinks.REPORTS)
                        .getOrDefault(link.getSpec().getName(), MirrorReport.getDefaultInstance())
                        .getError()
                        .isEmpty();
    }

    private boolean isFollowing(MirrorLink link) {
        MirrorLink current =
                target.image().rows(MirrorLinks.TABLE).get(link.getSpec().getName());
        return current != null && MirrorLinks.isFollowing(current);
    }

    /** Empty if the source does not respond. */
    private synchronized CompletableFuture<Optional<List<SourceTopic>>> listing(MirrorLink link) {
        CompletableFuture<Optional<List<SourceTopic>>> shared = queued.get(link);
        if (shared != null && !shared.isDone()) {
            return shared;
        }
        CompletableFuture<Optional<List<SourceTopic>>> names = new CompletableFuture<>();
        try {
            pool.execute(() -> list(link, names));
        } catch (RejectedExecutionException full) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        queued.put(link, names);
        return names.completeOnTimeout(Optional.empty(), WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private void list(MirrorLink link, CompletableFuture<Optional<List<SourceTopic>>> names) {
        synchronized (this) {
            queued.remove(link, names);
        }
        if (names.isDone()) {
            return;
        }
        try {
            SourceSearch search = SourceSearch.run(target, link);
            if (search.found()) {
                try (MirrorSource source = MirrorSource.open(search.address())) {
                    names.complete(Optional.of(SourceListing.known(source, link)));
                }
            }
        } catch (RuntimeException failure) {
            LOG.debug(
                    "Failed to list the source topics of mirror {}",
                    link.getSpec().getName(),
                    failure);
        } finally {
            names.complete(Optional.empty());
        }
    }

    @Override
    public void close() {
        Tasks.stop(pool);
    }
}
