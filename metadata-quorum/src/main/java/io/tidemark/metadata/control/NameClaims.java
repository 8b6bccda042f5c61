// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_OVERLOADED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.metadata.image.StayingNames;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorNameClaim;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Orders the creations of one name on the two clusters of a switch. The old source's quorum decides: it accepts the other cluster's claim
 * or its own topic, whichever comes first.
 */
final class NameClaims {
    /** By then, the other cluster lists its topic. */
    private static final long CLAIM_MS = 30_000;

    private static final int CLAIMS_MAX = 4_096;

    private NameClaims() {}

    static Decision store(ClusterDraft cluster, MirrorNameClaim claim) {
        TopicImage own = cluster.before().topic(claim.getName());
        if (own != null && own.state() == TOPIC_STATE_WRITABLE) {
            return cluster.refused(ERROR_CODE_TOPIC_ALREADY_EXISTS, "topic " + own.name() + " takes its writes here");
        }
        var stored = cluster.before().rows(StayingNames.CLAIMS).values();
        List<MirrorNameClaim> expired =
                stored.stream().filter(row -> !holds(cluster, row)).toList();
        if (stored.size() - expired.size() >= CLAIMS_MAX) {
            return cluster.refused(ERROR_CODE_OVERLOADED, "other clusters have claimed too many topic names; retry");
        }
        expired.forEach(row -> cluster.remove(StayingNames.CLAIMS, row.getName()));
        cluster.put(
                StayingNames.CLAIMS,
                claim.toBuilder().setClaimedMs(cluster.timeMs()).build());
        return cluster.done();
    }

    /** Why a writable topic may not take its name; null if it may. */
    static @Nullable String refusal(ClusterDraft cluster, TopicImage topic) {
        MirrorNameClaim claim = cluster.before().rows(StayingNames.CLAIMS).get(topic.name());
        return claim == null || !holds(cluster, claim)
                ? null
                : "topic " + topic.name() + " was just created on cluster " + claim.getClusterId()
                        + ", which shares this cluster's names since a switch; write to that cluster, or choose"
                        + " another name. If it has been deleted there, retry in " + CLAIM_MS / 1_000 + " s";
    }

    /** No claim holds in a trial decision, which has the time 0. */
    private static boolean holds(ClusterDraft cluster, MirrorNameClaim claim) {
        return Math.abs(cluster.timeMs() - claim.getClaimedMs()) < CLAIM_MS;
    }
}
