// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.client;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.ClusterCommand.FailedReplica;
import io.tidemark.metadata.command.ClusterCommand.RecoveredLog;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.DescribeQuorumResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A node's view of the metadata quorum. It finds the active controller by itself, follows it when it moves, and keeps
 * the node's image up to date. Thread-safe; no method blocks.
 */
public interface MetadataClient extends AutoCloseable {
    /**
     * Submits a command. Completes normally with the answer, also for refusals; an outcome that cannot be known
     * (controller lost, time limit) is an answer with {@code QUORUM_UNAVAILABLE}, which may still be carried out later.
     *
     * @param timeoutMs time limit in milliseconds, including the search for the controller
     */
    CompletionStage<CommandAnswer> submit(ClusterCommand command, long timeoutMs);

    /**
     * Reports that the logs of some of this broker's replicas have failed. They leave the ISR and the ELR, and other
     * replicas lead. Corruption ends the leader epoch even if the replica was in neither. Repeat the call until it
     * succeeds.
     */
    default CompletionStage<CommandAnswer> reportFailedReplicas(
            BrokerLife broker, List<FailedReplica> replicas, long timeoutMs) {
        return submit(new ClusterCommand.ReportFailedReplicas(broker, replicas), timeoutMs);
    }

    /**
     * Reports this broker's logs of the partitions for which {@link
     * io.tidemark.metadata.image.PartitionImage#lacksEligible} holds and of which it is a last known eligible replica.
     * Repeat the call about once a second until the image shows a leader: a new controller has no earlier reports.
     */
    default CompletionStage<CommandAnswer> reportRecoveredLogs(
            BrokerLife broker, List<RecoveredLog> logs, long timeoutMs) {
        return submit(new ClusterCommand.ReportRecoveredLogs(broker, logs), timeoutMs);
    }

    /**
     * Sends a heartbeat on the broker's heartbeat stream. Completes with the answer, or exceptionally when no controller
     * answered in time, which is not before the next heartbeat.
     */
    CompletionStage<HeartbeatAnswer> heartbeat(Heartbeat heartbeat);

    /** The latest image that this node has; {@link ClusterImage#EMPTY} before the first. */
    ClusterImage image();

    /**
     * Adds a listener. It is called on the client's single delivery thread, first with a delta from the empty image to
     * the current one when that is not empty, then with every change in order. A listener must not block.
     */
    void addListener(ImageListener listener);

    /** Node id of the active controller; -1 when not known. */
    int controllerId();

    /** Asks the active controller for the voters and their replication progress. Fails if it is not reachable. */
    default CompletionStage<DescribeQuorumResponse> describeQuorum() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this client has no quorum"));
    }

    /** Stops following and releases connections. */
    @Override
    void close();
}
