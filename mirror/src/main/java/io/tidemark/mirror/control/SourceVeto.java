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
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.internal.OwnedNames;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a name that a link selects and its source has. The quorum knows only the names of the link's last synchronization,
 * and the source may have created more since. A source that does not respond has no say. Thread-safe; nothing but
 * {@link #close} blocks.
 */
final class SourceVeto implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SourceVeto.class);

    /** Shorter than a client waits for one attempt. */
    private static final long WAIT_MS = 3_000;

    private static final int THREADS = 4;
    private static final int QUEUED_MAX = 64;

    private final TargetCluster target;
    private final ExecutorService pool = Tasks.pool("mirror-names", THREADS, QUEUED_MAX);

    /** The listings that have not begun. Requests share only those, because one in flight may lack a new topic. */
    private final Map<MirrorLink, CompletableFuture<Map<String, String>>> queued = new HashMap<>();

    SourceVeto(TargetCluster target) {
        this.target = target;
    }

    /** Why the command must not be submitted; empty if it may be. */
    CompletionStage<String> on(ClusterCommand command) {
        ClusterImage image = target.image();
        CompletableFuture<String> veto = CompletableFuture.completedFuture("");
        for (String name : takenNames(image, command)) {
            for (MirrorLink link : OwnedNames.candidates(image, name)) {
                if (OwnedNames.selects(link, name) && !isDown(image, link)) {
                    String key = OwnedNames.key(link.getSpec().getName(), name);
                    veto = veto.thenCombine(
                            listing(link),
                            (earlier, names) -> names.containsKey(key) && isFollowing(link)
                                    ? OwnedNames.keptBy(link, name)
                                    : earlier);
                }
            }
        }
        return veto;
    }

    private static List<String> takenNames(ClusterImage image, ClusterCommand command) {
        boolean mayTake = command instanceof ClusterCommand.CreateTopic
                || command instanceof ClusterCommand.UndeleteTopic
                || command instanceof AddWithinShare
                || command instanceof TopicStateCommands.Alter
                || (command instanceof TopicStateCommands.Create create && create.linkVersion() == 0);
        if (!mayTake || image.rows(MirrorLinks.TABLE).isEmpty()) {
            return List.of();
        }
        ClusterDelta delta = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0))
                .delta();
        return delta == null
                ? List.of()
                : delta.newTopics().stream()
                        .filter(topic -> OwnedNames.isTaking(image, topic))
                        .map(TopicImage::name)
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

    private synchronized CompletableFuture<Map<String, String>> listing(MirrorLink link) {
        CompletableFuture<Map<String, String>> shared = queued.get(link);
        if (shared != null && !shared.isDone()) {
            return shared;
        }
        CompletableFuture<Map<String, String>> names = new CompletableFuture<>();
        try {
            pool.execute(() -> list(link, names));
        } catch (RejectedExecutionException full) {
            return CompletableFuture.completedFuture(Map.of());
        }
        queued.put(link, names);
        return names.completeOnTimeout(Map.of(), WAIT_MS, TimeUnit.MILLISECONDS);
    }

    private void list(MirrorLink link, CompletableFuture<Map<String, String>> names) {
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
                    List<SourceTopic> topics = SourceListing.known(source, link);
                    names.complete(KeptNames.of(target.image().clusterId(), link, topics));
                }
            }
        } catch (RuntimeException failure) {
            LOG.debug(
                    "Failed to list the source topics of mirror {}",
                    link.getSpec().getName(),
                    failure);
        } finally {
            names.complete(Map.of());
        }
    }

    @Override
    public void close() {
        Tasks.stop(pool);
    }
}
