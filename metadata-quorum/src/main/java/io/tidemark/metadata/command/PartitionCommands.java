// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.AlterPartitions;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.ElectLeaders;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.IsrProposal;
import io.tidemark.v1.ReassignPartition;
import io.tidemark.v1.ReassignPartitions;
import java.util.ArrayList;
import java.util.List;

/** Commands that change the leader, ISR or replicas of partitions. */
final class PartitionCommands {
    static final CommandFamily FAMILY = CommandFamily.of(
            new CommandType<>(
                    ClusterCommand.AlterPartitions.class,
                    Caller.BROKER,
                    FeatureLevel.FIRST,
                    CommandCase.ALTER_PARTITIONS,
                    PartitionCommands::write,
                    entry -> read(entry.getAlterPartitions())),
            new CommandType<>(
                    ClusterCommand.ElectLeaders.class,
                    Caller.ADMIN,
                    FeatureLevel.FIRST,
                    CommandCase.ELECT_LEADERS,
                    PartitionCommands::write,
                    entry -> read(entry.getElectLeaders())),
            new CommandType<>(
                    ClusterCommand.ReassignPartitions.class,
                    Caller.ADMIN,
                    FeatureLevel.FIRST,
                    CommandCase.REASSIGN_PARTITIONS,
                    PartitionCommands::write,
                    entry -> read(entry.getReassignPartitions())));

    private PartitionCommands() {}

    private static void write(ClusterCommand.AlterPartitions command, CommandRecord.Builder entry) {
        AlterPartitions.Builder alter = AlterPartitions.newBuilder().setSender(FieldCodec.write(command.sender()));
        for (ClusterCommand.IsrProposal proposal : command.proposals()) {
            alter.addProposals(IsrProposal.newBuilder()
                    .setTopicId(IdCodec.write(proposal.partition().topicId()))
                    .setPartition(proposal.partition().partition())
                    .setLeaderEpoch(proposal.leaderEpoch())
                    .setPartitionEpoch(proposal.partitionEpoch())
                    .addAllNewIsr(FieldCodec.writeLives(proposal.newIsr()))
                    .setRecovery(RecordCodec.write(proposal.recovery())));
        }
        entry.setAlterPartitions(alter);
    }

    private static ClusterCommand read(AlterPartitions message) throws MetadataFormatException {
        List<ClusterCommand.IsrProposal> proposals = new ArrayList<>();
        for (IsrProposal proposal : message.getProposalsList()) {
            proposals.add(new ClusterCommand.IsrProposal(
                    IdCodec.key(proposal.getTopicId(), proposal.getPartition()),
                    proposal.getLeaderEpoch(),
                    proposal.getPartitionEpoch(),
                    FieldCodec.readLives(proposal.getNewIsrList()),
                    RecordCodec.read(proposal.getRecovery())));
        }
        return new ClusterCommand.AlterPartitions(FieldCodec.read(message.getSender()), proposals);
    }

    private static void write(ClusterCommand.ElectLeaders command, CommandRecord.Builder entry) {
        ElectionKind kind = command.kind() == ClusterCommand.ElectionKind.UNCLEAN
                ? ElectionKind.ELECTION_KIND_UNCLEAN
                : ElectionKind.ELECTION_KIND_PREFERRED;
        entry.setElectLeaders(ElectLeaders.newBuilder()
                .setKind(kind)
                .addAllPartitions(FieldCodec.writePartitions(command.partitions())));
    }

    private static ClusterCommand read(ElectLeaders message) throws MetadataFormatException {
        return new ClusterCommand.ElectLeaders(
                kind(message.getKind()), FieldCodec.readPartitions(message.getPartitionsList()));
    }

    private static void write(ClusterCommand.ReassignPartitions command, CommandRecord.Builder entry) {
        ReassignPartitions.Builder reassign = ReassignPartitions.newBuilder();
        for (ClusterCommand.ReplicaChange change : command.changes()) {
            reassign.addPartitions(ReassignPartition.newBuilder()
                    .setTopicId(IdCodec.write(change.partition().topicId()))
                    .setPartition(change.partition().partition())
                    .addAllReplicas(change.replicas())
                    .setThrottleBytesPerS(change.throttleBytesPerS())
                    .setForce(change.force()));
        }
        entry.setReassignPartitions(reassign);
    }

    private static ClusterCommand read(ReassignPartitions message) throws MetadataFormatException {
        List<ClusterCommand.ReplicaChange> changes = new ArrayList<>();
        for (ReassignPartition change : message.getPartitionsList()) {
            changes.add(new ClusterCommand.ReplicaChange(
                    IdCodec.key(change.getTopicId(), change.getPartition()),
                    List.copyOf(change.getReplicasList()),
                    change.getThrottleBytesPerS(),
                    change.getForce()));
        }
        return new ClusterCommand.ReassignPartitions(changes);
    }

    private static ClusterCommand.ElectionKind kind(ElectionKind kind) throws MetadataFormatException {
        return switch (kind) {
            case ELECTION_KIND_UNSPECIFIED, ELECTION_KIND_PREFERRED -> ClusterCommand.ElectionKind.PREFERRED;
            case ELECTION_KIND_UNCLEAN -> ClusterCommand.ElectionKind.UNCLEAN;
            case UNRECOGNIZED ->
                throw new MetadataFormatException("the election is of a kind that this version does not know");
        };
    }
}
