// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;

import io.tidemark.engine.request.ImportRequests;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.switches.SwitchMachine;
import io.tidemark.mirror.sync.switches.SwitchRequest.Log;
import io.tidemark.mirror.sync.switches.SwitchRequest.ReadCopy;
import io.tidemark.mirror.sync.switches.SwitchRequest.RecordForks;
import io.tidemark.mirror.sync.switches.SwitchRequest.SealCopies;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ImportResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes this broker's part of every promotion, until none is left. It never waits for a source. */
final class Promoter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Promoter.class);
    private static final int SEAL_WAIT_MS = 200;
    private static final int RETRY_MS = 20;

    private final TargetCluster target;
    private final SwitchCalls calls;

    Promoter(TargetCluster target) {
        this.target = target;
        this.calls = new SwitchCalls(target)
                .on(SealCopies.class, this::seal)
                .on(ReadCopy.class, this::read)
                .onDone(RecordForks.class, record -> target.submit(new TopicStateCommands.Promote(record.forks())))
                .onDone(Log.class, log -> LOG.info("{}", log.message()));
    }

    boolean hasWork(ClusterImage image) {
        return target.isCurrent(image) && SwitchMachine.awaitsPromotion(image, brokerId());
    }

    @Override
    public void run() {
        while (hasWork(target.image()) && !Thread.currentThread().isInterrupted()) {
            try {
                calls.run(machine -> machine.promote(brokerId()));
            } catch (LinkException failure) {
                LOG.debug("Failed to record a promotion; retrying", failure);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
        }
    }

    private int brokerId() {
        return target.broker().identity().brokerId();
    }

    private List<Long> seal(SealCopies request) {
        ImportRequests imports = new ImportRequests(target.broker().dataPath());
        List<CompletableFuture<ImportResponse>> ends = request.partitions().stream()
                .map(each -> imports.sealedEnd(
                        new PartitionKey(Uuids.of(each.getTopicId()), each.getPartition()),
                        each.getLeaderEpoch(),
                        SEAL_WAIT_MS))
                .toList();
        return ends.stream()
                .map(Tasks::await)
                .map(end -> end.getError() == ERROR_CODE_UNSPECIFIED ? end.getEndOffset() : -1L)
                .toList();
    }

    private Optional<FetchedPartition> read(ReadCopy request) {
        try {
            return Optional.of(target.read(request.topic(), request.partition(), request.offset(), 1));
        } catch (LinkException failure) {
            LOG.debug(
                    "Failed to search {}-{} for incomplete transactions; retrying",
                    request.topic().name(),
                    request.partition(),
                    failure);
            return Optional.empty();
        }
    }
}
