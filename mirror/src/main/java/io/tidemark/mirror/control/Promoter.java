// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;

import io.tidemark.engine.request.ImportRequests;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.PartitionFork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the fork offsets of the partitions that this broker leads, and completes failovers. It never waits for a source. */
final class Promoter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Promoter.class);
    private static final int SEAL_WAIT_MS = 200;
    private static final int RETRY_MS = 20;
    private static final int CHUNK = 500;

    private final TargetCluster target;

    Promoter(TargetCluster target) {
        this.target = target;
    }

    boolean hasWork(ClusterImage image) {
        return target.isCurrent(image)
                && !(pending(image).isEmpty() && promoted(image).isEmpty());
    }

    @Override
    public void run() {
        for (ClusterImage image = target.image();
                hasWork(image) && !Thread.currentThread().isInterrupted();
                image = target.image()) {
            try {
                Tasks.chunks(pending(image), CHUNK).forEach(this::promote);
                for (MirrorLink link : promoted(target.image())) {
                    target.submit(Links.replace(link, link.toBuilder().setPhase(MIRROR_PHASE_FAILED_OVER)));
                    LOG.info(
                            "Mirror {} has failed over; its topics accept writes",
                            link.getSpec().getName());
                }
            } catch (LinkException failure) {
                LOG.debug("Failed to record a promotion; retrying", failure);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
        }
    }

    private void promote(List<PartitionFork> partitions) {
        ImportRequests imports = new ImportRequests(target.broker().dataPath());
        List<CompletableFuture<ImportResponse>> ends = partitions.stream()
                .map(each -> imports.sealedEnd(
                        new PartitionKey(Uuids.of(each.getTopicId()), each.getPartition()),
                        each.getLeaderEpoch(),
                        SEAL_WAIT_MS))
                .toList();
        List<PartitionFork> forks = new ArrayList<>();
        for (int i = 0; i < ends.size(); i++) {
            ImportResponse end = Tasks.await(ends.get(i));
            if (end.getError() == ERROR_CODE_UNSPECIFIED) {
                withVoids(partitions.get(i).toBuilder().setOffset(end.getEndOffset()))
                        .ifPresent(forks::add);
            }
        }
        if (!forks.isEmpty()) {
            target.submit(new TopicStateCommands.Promote(forks));
        }
    }

    /** Finds the first batch that the frozen cut withholds. Empty if the log cannot be read now. */
    private Optional<PartitionFork> withVoids(PartitionFork.Builder fork) {
        ClusterImage image = target.image();
        PartitionKey key = new PartitionKey(Uuids.of(fork.getTopicId()), fork.getPartition());
        TopicImage topic = image.topics().get(key.topicId());
        long offset = MirrorCuts.visibility(image, key).cutFromOffset();
        try {
            while (topic != null && offset < fork.getOffset() && !fork.hasVoidOffset()) {
                FetchedPartition read = target.read(topic, key.partition(), offset, 1);
                long readableOffset = Math.max(read.getLogStartOffset(), read.getLastStableOffset());
                if (readableOffset > offset) {
                    offset = readableOffset;
                } else {
                    Links.require(
                            readableOffset == offset && offset < read.getHighWatermark(),
                            "offset " + offset + " is not readable yet");
                    fork.setVoidOffset(offset);
                }
            }
            return Optional.of(fork.build());
        } catch (LinkException failure) {
            LOG.debug("Failed to search {} for incomplete transactions; retrying", key, failure);
            return Optional.empty();
        }
    }

    private List<PartitionFork> pending(ClusterImage image) {
        List<PartitionFork> pending = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0;
                    topic.state() == TOPIC_STATE_PROMOTING
                            && number < topic.partitions().size();
                    number++) {
                PartitionImage partition = topic.partitions().get(number);
                if (partition.leader() == target.broker().identity().brokerId() && topic.forkOffset(number) < 0) {
                    pending.add(PartitionFork.newBuilder()
                            .setTopicId(Uuids.toBytes(topic.topicId()))
                            .setPartition(number)
                            .setLeaderEpoch(partition.leaderEpoch())
                            .build());
                }
            }
        }
        return pending;
    }

    private List<MirrorLink> promoted(ClusterImage image) {
        return image.rows(MirrorLinks.TABLE).values().stream()
                .filter(link -> link.getPhase() == MIRROR_PHASE_FAILING_OVER
                        && target.coordinates(image, link.getSpec().getName())
                        && !Links.isPromoting(image, link))
                .toList();
    }
}
