// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.VoterRacks;
import io.tidemark.v1.AllocateProducerIds;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.FormatCluster;
import io.tidemark.v1.NoOp;
import io.tidemark.v1.UpgradeFeatures;

/** Commands on the state of the whole cluster: its id, feature level, terms, voters' racks and producer ids. */
final class ClusterWideCommands {
    static final CommandFamily FAMILY = CommandFamily.of(
                    new CommandType<>(
                            ClusterCommand.FormatCluster.class,
                            Caller.CONTROLLER,
                            FeatureLevel.FIRST,
                            CommandCase.FORMAT_CLUSTER,
                            ClusterWideCommands::write,
                            entry -> read(entry.getFormatCluster())),
                    new CommandType<>(
                            ClusterCommand.UpgradeFeatures.class,
                            Caller.CONTROLLER,
                            FeatureLevel.FIRST,
                            CommandCase.UPGRADE_FEATURES,
                            ClusterWideCommands::write,
                            entry -> read(entry.getUpgradeFeatures())),
                    new CommandType<>(
                            MigrateCluster.class,
                            Caller.CONTROLLER,
                            FeatureLevel.FIRST,
                            CommandCase.MIGRATE_CLUSTER,
                            (command, entry) -> entry.setMigrateCluster(
                                    UpgradeFeatures.newBuilder().setLevel(command.level())),
                            entry ->
                                    new MigrateCluster(entry.getMigrateCluster().getLevel())),
                    new CommandType<>(
                            ClusterCommand.AllocateProducerIds.class,
                            Caller.BROKER,
                            FeatureLevel.FIRST,
                            CommandCase.ALLOCATE_PRODUCER_IDS,
                            ClusterWideCommands::write,
                            entry -> read(entry.getAllocateProducerIds())),
                    new CommandType<>(
                            ClusterCommand.NoOp.class,
                            Caller.CONTROLLER,
                            FeatureLevel.FIRST,
                            CommandCase.NO_OP,
                            ClusterWideCommands::write,
                            entry -> new ClusterCommand.NoOp()),
                    new CommandType<>(
                            BeginTerm.class,
                            Caller.CONTROLLER,
                            FeatureLevel.CONTROLLER_TERMS,
                            CommandCase.BEGIN_TERM,
                            (command, entry) -> entry.setBeginTerm(command.term()),
                            entry -> new BeginTerm(entry.getBeginTerm())),
                    new CommandType<>(
                            SetVoterRacks.class,
                            Caller.CONTROLLER,
                            FeatureLevel.TWO_SITES,
                            CommandCase.SET_VOTER_RACKS,
                            (command, entry) -> entry.setSetVoterRacks(command.toProto()),
                            entry -> SetVoterRacks.of(entry.getSetVoterRacks())))
            .withTables(ControllerTerms.TABLE, VoterRacks.TABLE);

    private ClusterWideCommands() {}

    private static void write(ClusterCommand.FormatCluster command, CommandRecord.Builder entry) {
        entry.setFormatCluster(FormatCluster.newBuilder()
                .setClusterId(command.clusterId())
                .setFirstProducerId(command.firstProducerId())
                .setFeatureLevel(command.featureLevel()));
    }

    private static ClusterCommand read(FormatCluster message) {
        return new ClusterCommand.FormatCluster(
                message.getClusterId(), message.getFirstProducerId(), FeatureLevel.of(message.getFeatureLevel()));
    }

    private static void write(ClusterCommand.UpgradeFeatures command, CommandRecord.Builder entry) {
        entry.setUpgradeFeatures(UpgradeFeatures.newBuilder().setLevel(command.level()));
    }

    private static ClusterCommand read(UpgradeFeatures message) {
        return new ClusterCommand.UpgradeFeatures(message.getLevel());
    }

    private static void write(ClusterCommand.AllocateProducerIds command, CommandRecord.Builder entry) {
        entry.setAllocateProducerIds(AllocateProducerIds.newBuilder().setCount(command.count()));
    }

    private static ClusterCommand read(AllocateProducerIds message) {
        return new ClusterCommand.AllocateProducerIds(message.getCount());
    }

    private static void write(ClusterCommand.NoOp command, CommandRecord.Builder entry) {
        entry.setNoOp(NoOp.getDefaultInstance());
    }
}
