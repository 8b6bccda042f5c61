// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.RequestStop;
import io.tidemark.metadata.control.SafeStops;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.VoterReplication;
import io.tidemark.wire.ErrorMessages;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the controller whether this node may stop, until it agrees or the wait is over. The node serves meanwhile. */
final class StopPermission {
    private static final Logger LOG = LoggerFactory.getLogger(StopPermission.class);
    private static final long RETRY_MS = 250;
    private static final long CALL_MS = 5_000;
    /** For closing the logs and the Raft server, after the controlled shutdown. */
    private static final long CLOSE_MS = 15_000;

    private final NodeConfig config;
    private final MetadataClient metadata;
    private final LongSupplier brokerEpoch;
    private final Clock clock = Clock.system();

    /** @param brokerEpoch negative while the node has no registered broker */
    StopPermission(NodeConfig config, MetadataClient metadata, LongSupplier brokerEpoch) {
        this.config = config;
        this.metadata = metadata;
        this.brokerEpoch = brokerEpoch;
    }

    /** Blocks for at most {@code controlled.shutdown.safe.wait.ms}, or until {@code stopped} opens. */
    void await(CountDownLatch stopped) throws InterruptedException {
        long waitMs = config.number(ConfigKey.CONTROLLED_SHUTDOWN_SAFE_WAIT_MS);
        boolean takesPart = config.hasQuorumRole() ? metadata.image().index() >= 0 : brokerEpoch.getAsLong() >= 0;
        if (waitMs == 0 || !takesPart) {
            return;
        }
        long deadlineMs = clock.monotonicMs() + waitMs;
        String reported = "";
        for (String blocker = ask(deadlineMs); !blocker.isEmpty(); blocker = ask(deadlineMs)) {
            if (clock.monotonicMs() + RETRY_MS >= deadlineMs) {
                LOG.warn("Node {} stops without permission after {} ms: {}", config.nodeId(), waitMs, blocker);
                return;
            }
            if (!blocker.equals(reported)) {
                LOG.info("Node {} keeps serving until it can stop safely: {}", config.nodeId(), blocker);
                reported = blocker;
            }
            if (stopped.await(RETRY_MS, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
        LOG.info("Node {} stops: no further wait would make that safer", config.nodeId());
    }

    /** Why the node must keep running; empty if it may stop. */
    private String ask(long deadlineMs) throws InterruptedException {
        // The local image comes first, so that a blocked node does not fill the metadata log.
        String blocker = SafeStops.blocker(metadata.image(), request(List.of()), clock.wallMs());
        if (!blocker.isEmpty()) {
            return blocker;
        }
        try {
            DescribeQuorumResponse quorum = config.hasQuorumRole()
                    ? get(metadata.describeQuorum(), deadlineMs)
                    : DescribeQuorumResponse.getDefaultInstance();
            List<VoterReplication> voters = quorum.getReplicationList();
            if (config.hasQuorumRole() && voters.isEmpty()) {
                return "the quorum has no active controller";
            }
            RequestStop request = request(voters);
            blocker = SafeStops.blocker(metadata.image(), request, quorum.getVotersList(), clock.wallMs());
            if (!blocker.isEmpty()) {
                return blocker;
            }
            return blocker(get(metadata.submit(request, CALL_MS), deadlineMs));
        } catch (ExecutionException | TimeoutException unanswered) {
            return "the controller does not respond";
        }
    }

    private static String blocker(CommandAnswer answer) {
        return switch (answer.error()) {
            // No partition depends on a broker that has lost its registration.
            case ERROR_CODE_UNSPECIFIED, ERROR_CODE_STALE_BROKER_EPOCH, ERROR_CODE_BROKER_NOT_REGISTERED -> "";
            default -> ErrorMessages.of(answer.error(), answer.message());
        };
    }

    private RequestStop request(List<VoterReplication> voters) {
        return new RequestStop(
                config.nodeId(),
                brokerEpoch.getAsLong(),
                voters.size(),
                voters.stream()
                        .filter(VoterReplication::getReplicating)
                        .map(VoterReplication::getNodeId)
                        .toList(),
                (int) (config.number(ConfigKey.CONTROLLED_SHUTDOWN_TIMEOUT_MS) + CLOSE_MS));
    }

    private <T> T get(CompletionStage<T> call, long deadlineMs)
            throws InterruptedException, ExecutionException, TimeoutException {
        return call.toCompletableFuture().get(deadlineMs - clock.monotonicMs(), TimeUnit.MILLISECONDS);
    }
}
