// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.control.UpgradeTimer;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.remote.QuorumMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Polls the voters for an {@link UpgradeTimer} while the feature level is not the latest. Controller thread only. */
final class AutomaticUpgrade {
    static final long POLL_MS = 2_000;

    private final VoterFeatures voters;
    private final UpgradeTimer timer;
    private @Nullable CompletableFuture<VoterFeatures.Supported> poll;
    private long term;

    AutomaticUpgrade(VoterFeatures voters, long delayMs) {
        this.voters = voters;
        this.timer = new UpgradeTimer(delayMs);
    }

    /** Evaluates the last poll and starts the next. Returns whether to raise the level now. */
    boolean isDue(long activeTerm, ClusterImage image, List<QuorumMember> members, long nowMs) {
        if (activeTerm != term) {
            term = activeTerm;
            poll = null;
            timer.reset();
        }
        if (image.featureLevel() < FeatureLevel.OLDEST_SERVED
                || image.featureLevel() >= FeatureLevel.LATEST
                || (poll != null && !poll.isDone())) {
            return false;
        }
        VoterFeatures.Supported supported = poll == null ? null : poll.join();
        poll = voters.ask(members, POLL_MS);
        boolean isDue = supported != null
                && timer.isDue(
                        supported.withBrokers(image),
                        supported.problem(FeatureLevel.LATEST) == null
                                && members.stream()
                                        .allMatch(voter -> supported.levels().containsKey(voter.nodeId())),
                        nowMs);
        if (isDue) {
            // A refusal is logged once in each delay, and not at every poll.
            timer.reset();
        }
        return isDue;
    }
}
