// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.IsrDecision;
import io.tidemark.engine.replication.IsrDecision.Outcome;
import io.tidemark.engine.replication.ReplicaLife;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand.AlterPartitions;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.ClusterCommand.IsrProposal;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends leaders' ISR proposals to the controller in batches, and delivers each decision. {@link #run} sends the queued
 * proposals as one command, unless enough are in flight: the slower the controller, the larger the batches. Thread-safe.
 */
public final class IsrProposer implements Runnable {
    private static final long TIMEOUT_MS = 5_000;

    /** More than one, so that a call to a controller that hangs does not hold up the next. */
    private static final int IN_FLIGHT_MAX = 2;

    private final MetadataClient metadata;
    private final BrokerIdentity identity;
    private final Shards shards;
    /** A leader waits for no decision but that of its latest proposal. */
    private final Map<PartitionKey, Waiting> gathered = new LinkedHashMap<>();

    private int inFlight;

    /** Creates a proposer with an empty queue. */
    public IsrProposer(MetadataClient metadata, BrokerIdentity identity, Shards shards) {
        this.metadata = metadata;
        this.identity = identity;
        this.shards = shards;
    }

    void propose(PartitionKey key, Effect.ProposeIsr proposal) {
        synchronized (gathered) {
            gathered.put(key, new Waiting(key, proposal));
        }
    }

    @Override
    public void run() {
        List<Waiting> batch;
        synchronized (gathered) {
            if (gathered.isEmpty() || inFlight == IN_FLIGHT_MAX) {
                return;
            }
            inFlight++;
            batch = List.copyOf(gathered.values());
            gathered.clear();
        }
        List<IsrProposal> proposals = new ArrayList<>();
        batch.forEach(waiting -> proposals.add(waiting.toCommand()));
        metadata.submit(new AlterPartitions(identity.life(), proposals), TIMEOUT_MS)
                .whenComplete((answer, failure) -> {
                    synchronized (gathered) {
                        inFlight--;
                    }
                    decide(batch, answer);
                    run();
                });
    }

    private void decide(List<Waiting> batch, @Nullable CommandAnswer answer) {
        for (int i = 0; i < batch.size(); i++) {
            Waiting waiting = batch.get(i);
            IsrDecision decision = new IsrDecision(waiting.proposal.proposalId(), outcomeAt(answer, i));
            shards.shardFor(waiting.key)
                    .deliver(
                            waiting.key,
                            (host, nowMs) -> host.accept((r, now, out) -> r.onIsrDecision(decision, now, out), nowMs));
        }
    }

    private static Outcome outcomeAt(@Nullable CommandAnswer answer, int index) {
        if (answer == null) {
            return Outcome.UNKNOWN;
        }
        if (!answer.isOk()) {
            return outcomeOf(answer.error());
        }
        return index < answer.partitions().size()
                ? outcomeOf(answer.partitions().get(index).error())
                : Outcome.UNKNOWN;
    }

    /** Maps the controller's error code to the outcome of a proposal. */
    static Outcome outcomeOf(ErrorCode error) {
        return switch (error) {
            case ERROR_CODE_UNSPECIFIED -> Outcome.ACCEPTED;
            case ERROR_CODE_INELIGIBLE_REPLICA -> Outcome.REFUSED;
            case ERROR_CODE_FENCED_LEADER_EPOCH,
                    ERROR_CODE_INVALID_UPDATE_VERSION,
                    ERROR_CODE_NEW_LEADER_ELECTED,
                    ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                    ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
                    ERROR_CODE_INVALID_REQUEST,
                    ERROR_CODE_STALE_BROKER_EPOCH -> Outcome.OUTDATED;
            default -> Outcome.UNKNOWN;
        };
    }

    private record Waiting(PartitionKey key, Effect.ProposeIsr proposal) {
        IsrProposal toCommand() {
            List<BrokerLife> newIsr = new ArrayList<>();
            for (ReplicaLife member : proposal.newIsr()) {
                newIsr.add(new BrokerLife(member.brokerId(), member.brokerEpoch()));
            }
            // The core proposes nothing before its recovery is confirmed, and the confirmation itself says RECOVERED.
            RecoveryState state = proposal.unflushed() ? RecoveryState.UNFLUSHED : RecoveryState.RECOVERED;
            return new IsrProposal(key, proposal.leaderEpoch(), proposal.partitionEpoch(), newIsr, state);
        }
    }
}
