// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.engine.replication.PartitionReplica;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.LogForks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The end of a leader epoch from before a promotion. The reader may have it from another cluster, whose epochs below the fork have
 * nothing to do with this log's. Every such epoch ends at the first fork after it.
 *
 * @param epochToLookUp the last epoch before this cluster's promotion. Its end is the last fork, or less after an unclean election.
 * @param sharedEnd the first fork after the reader's epoch, as {@link LogForks#sharedEnd} returns it
 * @param localEnd where the reader's epoch ends if the reader has it from this log
 */
record ForkedEpochs(int readerEpoch, int epochToLookUp, long sharedEnd, long localEnd) {

    /** A mirror has its source's forks, but its readers know only its own epochs. */
    static List<LogFork> forksOf(@Nullable TopicImage topic) {
        boolean isPromoted = topic != null
                && (topic.state() == TopicState.TOPIC_STATE_PROMOTING
                        || topic.status().getForkEpochsCount() > 0);
        return topic != null && isPromoted ? topic.status().getForksList() : List.of();
    }

    /** Null unless the partition has been promoted since the reader's epoch. */
    static @Nullable ForkedEpochs of(List<LogFork> forks, int partition, int readerEpoch, PartitionReplica replica) {
        long sharedEnd = readerEpoch < 0 ? LogForks.NONE : LogForks.sharedEnd(forks, partition, readerEpoch);
        if (sharedEnd == LogForks.NONE) {
            return null;
        }
        EpochHistory.End local = replica.epochs().endOffsetFor(readerEpoch, Long.MAX_VALUE);
        return new ForkedEpochs(
                readerEpoch,
                forks.get(forks.size() - 1).getLeaderEpoch() - 1,
                sharedEnd,
                local == null ? 0 : local.endOffset());
    }

    /** The response, given the end of {@link #epochToLookUp}. */
    long end(long lastForkOffset) {
        return sharedEnd == LogForks.PENDING ? lastForkOffset : Math.min(lastForkOffset, Math.max(sharedEnd, localEnd));
    }
}
