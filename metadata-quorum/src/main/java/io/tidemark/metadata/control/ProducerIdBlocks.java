// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.ErrorCode;
import java.util.List;

/**
 * Hands out blocks of producer ids, none of them twice. Producers also arrive from other clusters, and from the lost future
 * of a cluster that was rolled back. So a block starts at a random place above the current time times 2^11, and not at a
 * counter that a copy of the metadata would repeat. That is far above the ids of Kafka, which counts from 0, and below
 * 2^53, where JavaScript and JSON tools would round two ids to the same number.
 */
final class ProducerIdBlocks {
    private static final int MAX_COUNT = 100_000;
    private static final int IDS_PER_MS_BITS = 11;
    /** The year 2074. A quarter of the ids below 2^53 are left after it, so a wrong clock cannot use them up. */
    private static final long TIME_MAX_MS = 3L << 40;
    /** About nine minutes' worth of ids. */
    private static final long GAP_MASK = (1L << 30) - 1;

    private ProducerIdBlocks() {}

    static Decision decide(ClusterDraft cluster, AllocateProducerIds command) {
        long first = start(cluster);
        if (command.count() < 1 || command.count() > MAX_COUNT) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "a block of " + command.count() + " producer ids is invalid; request 1 to " + MAX_COUNT);
        }
        if (first > Long.MAX_VALUE - command.count()) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, "the cluster has run out of producer ids");
        }
        cluster.setNextProducerId(first + command.count());
        return cluster.done(
                new CommandAnswer(ErrorCode.ERROR_CODE_UNSPECIFIED, "", cluster.index(), -1, null, List.of(), first));
    }

    private static long start(ClusterDraft cluster) {
        long next = cluster.before().nextProducerId();
        if (cluster.before().featureLevel() < FeatureLevel.PRODUCER_STATE) {
            return next;
        }
        long byTime = Math.max(0, Math.min(cluster.timeMs(), TIME_MAX_MS)) << IDS_PER_MS_BITS;
        long lowest = Math.max(next, byTime);
        return lowest + Math.min(cluster.entropy() & GAP_MASK, Long.MAX_VALUE - lowest);
    }
}
