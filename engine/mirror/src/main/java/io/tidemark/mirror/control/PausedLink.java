// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.MirrorLink;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps storing the names of a paused link's source topics, so that a failover can name those that it lacks. It serves one
 * version of the link. It has no {@link LinkSession}, which would go on copying group offsets.
 */
final class PausedLink implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(PausedLink.class);

    private final TargetCluster target;
    private final MirrorLink link;
    private final CountDownLatch stopped = new CountDownLatch(1);

    PausedLink(TargetCluster target, MirrorLink link) {
        this.target = target;
        this.link = link;
    }

    static boolean isNeeded(ClusterImage image, MirrorLink link) {
        return MirrorLinks.isFollowing(link) && LinkStep.of(image, link) == LinkStep.IDLE;
    }

    /** Ends the loop after the current listing. */
    void stop() {
        stopped.countDown();
    }

    @Override
    public void run() {
        while (awaitTurn()) {
            try {
                SourceSearch search = SourceSearch.run(target, link);
                if (search.found()) {
                    keepNames(search);
                }
            } catch (RuntimeException failure) {
                // The source may be down on purpose, so this is not an error of the link.
                LOG.debug(
                        "Failed to list the source topics of paused mirror {}",
                        link.getSpec().getName(),
                        failure);
            }
        }
    }

    private void keepNames(SourceSearch search) {
        try (MirrorSource source = MirrorSource.open(search.address())) {
            do {
                List<SourceTopic> topics = SourceListing.known(source, link);
                KeptNames.changes(target.image(), link, topics).forEach(target::submit);
            } while (awaitTurn());
        }
    }

    /** Returns false once it is stopped or interrupted. */
    private boolean awaitTurn() {
        try {
            return !stopped.await(Links.syncIntervalMs(link.getSpec()), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            // The flag stays clear, because closing the clients waits for their threads.
            stop();
            return false;
        }
    }
}
