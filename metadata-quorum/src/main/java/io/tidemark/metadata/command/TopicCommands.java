// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.AddPartitions;
import io.tidemark.v1.AlterConfigs;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.ConfigChange;
import io.tidemark.v1.CreateTopic;
import io.tidemark.v1.DeleteTopic;
import io.tidemark.v1.PurgeTopics;
import io.tidemark.v1.ReplicaList;
import io.tidemark.v1.UndeleteTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.pcollections.TreePMap;

/** Commands that create, configure and delete topics. */
final class TopicCommands {
    static final CommandFamily FAMILY = CommandFamily.of(
            new CommandType<>(
                    ClusterCommand.CreateTopic.class,
                    Caller.ADMIN,
                    FeatureLevel.FIRST,
                    CommandCase.CREATE_TOPIC,
                    TopicCommands::write,
                    entry -> read(entry.getCreateTopic())),
            new CommandType<>(
                    ClusterCommand.AddPartitions.class,
                    Caller.ADMIN,
                    FeatureLevel.FIRST,
                    CommandCase.ADD_PARTITIONS,
                    TopicCommands::write,
                    entry -> read(entry.getAddPartitions())),
            new CommandType<>(
                    ClusterCommand.AlterConfigs.class,
                    Caller.ADMIN,
                    FeatureLevel.FIRST,
                    CommandCase.ALTER_CONFIGS,
                    TopicCommands::write,
                    entry -> read(entry.getAlterConfigs())),
            new CommandType<>(
                    ClusterCommand.DeleteTopic.class,
                    Caller.ADMIN,
                    FeatureLevel.FIRST,
                    CommandCase.DELETE_TOPIC,
                    TopicCommands::write,
                    entry -> read(entry.getDeleteTopic())),
            new CommandType<>(
                    ClusterCommand.UndeleteTopic.class,
                    Caller.ADMIN,
                    FeatureLevel.FIRST,
                    CommandCase.UNDELETE_TOPIC,
                    TopicCommands::write,
                    entry -> read(entry.getUndeleteTopic())),
            new CommandType<>(
                    ClusterCommand.PurgeTopics.class,
                    Caller.CONTROLLER,
                    FeatureLevel.FIRST,
                    CommandCase.PURGE_TOPICS,
                    TopicCommands::write,
                    entry -> read(entry.getPurgeTopics())));

    private TopicCommands() {}

    private static void write(ClusterCommand.CreateTopic command, CommandRecord.Builder entry) {
        entry.setCreateTopic(toProto(command));
    }

    static CreateTopic toProto(ClusterCommand.CreateTopic command) {
        CreateTopic.Builder create = CreateTopic.newBuilder()
                .setName(command.name())
                .setTopicId(IdCodec.write(command.topicId()))
                .setPartitionCount(command.partitionCount())
                .setReplicationFactor(command.replicationFactor())
                .putAllConfigs(command.configs());
        create.addAllAssignment(writeAssignment(command.assignment()));
        return create.build();
    }

    static ClusterCommand.CreateTopic read(CreateTopic message) throws MetadataFormatException {
        return new ClusterCommand.CreateTopic(
                message.getName(),
                IdCodec.read(message.getTopicId(), "topic id"),
                message.getPartitionCount(),
                message.getReplicationFactor(),
                TreePMap.from(message.getConfigsMap()),
                readAssignment(message.getAssignmentList()));
    }

    private static void write(ClusterCommand.AddPartitions command, CommandRecord.Builder entry) {
        entry.setAddPartitions(AddPartitions.newBuilder()
                .setTopicId(IdCodec.write(command.topicId()))
                .setPartitionCount(command.partitionCount())
                .addAllAssignment(writeAssignment(command.assignment())));
    }

    private static ClusterCommand read(AddPartitions message) throws MetadataFormatException {
        return new ClusterCommand.AddPartitions(
                IdCodec.read(message.getTopicId(), "topic id"),
                message.getPartitionCount(),
                readAssignment(message.getAssignmentList()));
    }

    private static void write(ClusterCommand.AlterConfigs command, CommandRecord.Builder entry) {
        AlterConfigs.Builder alter = AlterConfigs.newBuilder();
        for (ClusterCommand.ConfigChange change : command.changes()) {
            ConfigChange.Builder written = alter.addChangesBuilder().setKey(change.key());
            UUID topicId = change.topicId();
            if (topicId != null) {
                written.setTopicId(IdCodec.write(topicId));
            }
            String value = change.value();
            if (value != null) {
                written.setValue(value);
            }
        }
        entry.setAlterConfigs(alter);
    }

    private static ClusterCommand read(AlterConfigs message) throws MetadataFormatException {
        List<ClusterCommand.ConfigChange> changes = new ArrayList<>();
        for (ConfigChange change : message.getChangesList()) {
            changes.add(new ClusterCommand.ConfigChange(
                    change.getTopicId().isEmpty() ? null : IdCodec.read(change.getTopicId(), "topic id"),
                    change.getKey(),
                    change.hasValue() ? change.getValue() : null));
        }
        return new ClusterCommand.AlterConfigs(changes);
    }

    private static void write(ClusterCommand.DeleteTopic command, CommandRecord.Builder entry) {
        DeleteTopic.Builder delete = DeleteTopic.newBuilder().setTopicId(IdCodec.write(command.topicId()));
        Long graceMs = command.graceMs();
        if (graceMs != null) {
            delete.setGraceMs(graceMs);
        }
        entry.setDeleteTopic(delete);
    }

    private static ClusterCommand read(DeleteTopic message) throws MetadataFormatException {
        return new ClusterCommand.DeleteTopic(
                IdCodec.read(message.getTopicId(), "topic id"), message.hasGraceMs() ? message.getGraceMs() : null);
    }

    private static void write(ClusterCommand.UndeleteTopic command, CommandRecord.Builder entry) {
        entry.setUndeleteTopic(UndeleteTopic.newBuilder()
                .setTopicId(IdCodec.write(command.topicId()))
                .setNewName(command.newName()));
    }

    private static ClusterCommand read(UndeleteTopic message) throws MetadataFormatException {
        return new ClusterCommand.UndeleteTopic(IdCodec.read(message.getTopicId(), "topic id"), message.getNewName());
    }

    private static void write(ClusterCommand.PurgeTopics command, CommandRecord.Builder entry) {
        entry.setPurgeTopics(PurgeTopics.newBuilder()
                .addAllTopicIds(command.topicIds().stream().map(IdCodec::write).toList()));
    }

    private static ClusterCommand read(PurgeTopics message) throws MetadataFormatException {
        return new ClusterCommand.PurgeTopics(ids(message.getTopicIdsList()));
    }

    private static List<ReplicaList> writeAssignment(List<List<Integer>> assignment) {
        return assignment.stream()
                .map(replicas ->
                        ReplicaList.newBuilder().addAllReplicas(replicas).build())
                .toList();
    }

    private static List<List<Integer>> readAssignment(List<ReplicaList> messages) {
        List<List<Integer>> assignment = new ArrayList<>();
        for (ReplicaList replicas : messages) {
            assignment.add(List.copyOf(replicas.getReplicasList()));
        }
        return assignment;
    }

    private static List<UUID> ids(List<ByteString> messages) throws MetadataFormatException {
        List<UUID> ids = new ArrayList<>();
        for (ByteString message : messages) {
            ids.add(IdCodec.read(message, "topic id"));
        }
        return ids;
    }
}
