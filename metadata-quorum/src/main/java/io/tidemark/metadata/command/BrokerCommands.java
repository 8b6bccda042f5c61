// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.BeginShutdown;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.DrainBroker;
import io.tidemark.v1.FenceBrokers;
import io.tidemark.v1.RegisterBroker;
import io.tidemark.v1.UnfenceBroker;
import io.tidemark.v1.UnregisterBroker;

/** Commands on the lifecycle of a broker, from registration to removal. */
final class BrokerCommands {
    static final CommandFamily FAMILY = CommandFamily.of(
            new CommandType<>(
                    ClusterCommand.RegisterBroker.class,
                    Caller.BROKER,
                    FeatureLevel.FIRST,
                    CommandCase.REGISTER_BROKER,
                    BrokerCommands::write,
                    entry -> read(entry.getRegisterBroker())),
            new CommandType<>(
                    ClusterCommand.FenceBrokers.class,
                    Caller.CONTROLLER,
                    FeatureLevel.FIRST,
                    CommandCase.FENCE_BROKERS,
                    BrokerCommands::write,
                    entry -> read(entry.getFenceBrokers())),
            new CommandType<>(
                    ClusterCommand.UnfenceBroker.class,
                    Caller.CONTROLLER,
                    FeatureLevel.FIRST,
                    CommandCase.UNFENCE_BROKER,
                    BrokerCommands::write,
                    entry -> read(entry.getUnfenceBroker())),
            new CommandType<>(
                    ClusterCommand.BeginShutdown.class,
                    Caller.CONTROLLER,
                    FeatureLevel.FIRST,
                    CommandCase.BEGIN_SHUTDOWN,
                    BrokerCommands::write,
                    entry -> read(entry.getBeginShutdown())),
            new CommandType<>(
                    ClusterCommand.DrainBroker.class,
                    Caller.ADMIN,
                    FeatureLevel.DRAINED_BROKERS,
                    CommandCase.DRAIN_BROKER,
                    BrokerCommands::write,
                    entry -> read(entry.getDrainBroker())),
            new CommandType<>(
                    ClusterCommand.UnregisterBroker.class,
                    Caller.ADMIN,
                    FeatureLevel.FIRST,
                    CommandCase.UNREGISTER_BROKER,
                    BrokerCommands::write,
                    entry -> read(entry.getUnregisterBroker())));

    private BrokerCommands() {}

    private static void write(ClusterCommand.RegisterBroker command, CommandRecord.Builder entry) {
        RegisterBroker.Builder register = RegisterBroker.newBuilder()
                .setBrokerId(command.brokerId())
                .setIncarnationId(IdCodec.write(command.incarnationId()))
                .setEndpoint(RecordCodec.write(command.endpoint()))
                .setRack(command.rack())
                .setDirectoryId(IdCodec.write(command.directoryId()))
                .setPreviousBrokerEpoch(command.previousBrokerEpoch())
                .setLossy(command.lossy())
                .addAllUncleanPartitions(FieldCodec.writePartitions(command.uncleanPartitions()))
                .setReplicaSecret(IdCodec.write(command.replicaSecret()))
                .setSupportedFeatureLevel(command.supportedLevel())
                .setPartitionLimit(command.partitionLimit());
        if (command.observedBrokerEpoch() != ClusterCommand.RegisterBroker.NOT_OBSERVED) {
            register.setObservedBrokerEpoch(command.observedBrokerEpoch());
        }
        entry.setRegisterBroker(register);
    }

    private static ClusterCommand read(RegisterBroker message) throws MetadataFormatException {
        return new ClusterCommand.RegisterBroker(
                message.getBrokerId(),
                IdCodec.read(message.getIncarnationId(), "incarnation id"),
                RecordCodec.read(message.getEndpoint()),
                message.getRack(),
                IdCodec.read(message.getDirectoryId(), "directory id"),
                message.getPreviousBrokerEpoch(),
                message.getLossy(),
                FieldCodec.readPartitions(message.getUncleanPartitionsList()),
                IdCodec.read(message.getReplicaSecret(), "replica secret"),
                message.hasObservedBrokerEpoch()
                        ? message.getObservedBrokerEpoch()
                        : ClusterCommand.RegisterBroker.NOT_OBSERVED,
                FeatureLevel.of(message.getSupportedFeatureLevel()),
                message.getPartitionLimit());
    }

    private static void write(ClusterCommand.FenceBrokers command, CommandRecord.Builder entry) {
        entry.setFenceBrokers(FenceBrokers.newBuilder().addAllBrokers(FieldCodec.writeLives(command.brokers())));
    }

    private static ClusterCommand read(FenceBrokers message) {
        return new ClusterCommand.FenceBrokers(FieldCodec.readLives(message.getBrokersList()));
    }

    private static void write(ClusterCommand.UnfenceBroker command, CommandRecord.Builder entry) {
        entry.setUnfenceBroker(UnfenceBroker.newBuilder().setBroker(FieldCodec.write(command.broker())));
    }

    private static ClusterCommand read(UnfenceBroker message) {
        return new ClusterCommand.UnfenceBroker(FieldCodec.read(message.getBroker()));
    }

    private static void write(ClusterCommand.BeginShutdown command, CommandRecord.Builder entry) {
        entry.setBeginShutdown(BeginShutdown.newBuilder().setBroker(FieldCodec.write(command.broker())));
    }

    private static ClusterCommand read(BeginShutdown message) {
        return new ClusterCommand.BeginShutdown(FieldCodec.read(message.getBroker()));
    }

    private static void write(ClusterCommand.DrainBroker command, CommandRecord.Builder entry) {
        entry.setDrainBroker(DrainBroker.newBuilder()
                .setBroker(FieldCodec.write(command.broker()))
                .setDraining(command.draining()));
    }

    private static ClusterCommand read(DrainBroker message) {
        return new ClusterCommand.DrainBroker(FieldCodec.read(message.getBroker()), message.getDraining());
    }

    private static void write(ClusterCommand.UnregisterBroker command, CommandRecord.Builder entry) {
        entry.setUnregisterBroker(UnregisterBroker.newBuilder().setBroker(FieldCodec.write(command.broker())));
    }

    private static ClusterCommand read(UnregisterBroker message) {
        return new ClusterCommand.UnregisterBroker(FieldCodec.read(message.getBroker()));
    }
}
