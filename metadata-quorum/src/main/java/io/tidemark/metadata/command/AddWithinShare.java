// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Table;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.PartitionCreatorRecord;
import io.tidemark.v1.PartitionLimitRecord;
import io.tidemark.v1.TopicGrowthRecord;
import java.util.UUID;

/**
 * Creates or undeletes a topic, or adds partitions, unless that exceeds a broker's limit or a user's share of it.
 *
 * @param user {@code FairShare.EXEMPT} if only the limit applies
 * @param brokerPartitions the limit of a broker that has registered none
 * @param addition a {@link CreateTopic}, a {@link TopicStateCommands.Create}, an {@link UndeleteTopic} or an {@link AddPartitions}
 * @param growthFactor the replication factor to which a new topic grows as brokers join; 0 if it keeps its own
 */
public record AddWithinShare(String user, int brokerPartitions, ClusterCommand addition, int growthFactor)
        implements ClusterCommand.Extension {
    /** The users that added partitions, by the first partition of each addition. */
    public static final Table<PartitionKey, PartitionCreatorRecord> CREATORS = Table.of(
                    "partition_creators",
                    PartitionCreatorRecord.parser(),
                    row -> new PartitionKey(Uuids.of(row.getTopicId()), row.getFirstPartition()))
            .ownedByTopic(row -> Uuids.of(row.getTopicId()));

    /** The topics that grow to a replication factor. */
    public static final Table<UUID, TopicGrowthRecord> GROWTH = Table.of(
                    "topic_growth", TopicGrowthRecord.parser(), row -> Uuids.of(row.getTopicId()))
            .ownedByTopic(row -> Uuids.of(row.getTopicId()));

    /** The most partitions of each broker, of which users get shares. */
    public static final Table<Integer, PartitionLimitRecord> LIMITS = Table.of(
                    "partition_limits", PartitionLimitRecord.parser(), PartitionLimitRecord::getBrokerId)
            .ownedByBroker(PartitionLimitRecord::getBrokerId);

    static final CommandFamily FAMILY = CommandFamily.of(new CommandType<>(
                    AddWithinShare.class,
                    Caller.ADMIN,
                    FeatureLevel.STORED_SHARES,
                    CommandCase.ADD_WITHIN_SHARE,
                    AddWithinShare::write,
                    entry -> read(entry.getAddWithinShare())))
            .withTables(CREATORS, GROWTH, LIMITS);

    private static void write(AddWithinShare command, CommandRecord.Builder entry) {
        CommandRecord.Builder inner = CommandRecord.newBuilder();
        MetadataSchema.typeOf(command.addition()).write(command.addition(), inner);
        var message = entry.getAddWithinShareBuilder()
                .setUser(command.user())
                .setBrokerPartitions(command.brokerPartitions())
                .setGrowthFactor(command.growthFactor());
        switch (inner.getCommandCase()) {
            case CREATE_TOPIC -> message.setCreateTopic(inner.getCreateTopic());
            case CREATE_TOPIC_IN_STATE -> message.setCreateTopicInState(inner.getCreateTopicInState());
            case ADD_PARTITIONS -> message.setAddPartitions(inner.getAddPartitions());
            case UNDELETE_TOPIC -> message.setUndeleteTopic(inner.getUndeleteTopic());
            default -> throw new IllegalArgumentException(inner.getCommandCase() + " adds no partitions");
        }
    }

    private static ClusterCommand read(io.tidemark.v1.AddWithinShare message) throws MetadataFormatException {
        CommandRecord.Builder inner = CommandRecord.newBuilder();
        CommandRecord entry =
                switch (message.getAdditionCase()) {
                    case CREATE_TOPIC ->
                        inner.setCreateTopic(message.getCreateTopic()).build();
                    case CREATE_TOPIC_IN_STATE ->
                        inner.setCreateTopicInState(message.getCreateTopicInState())
                                .build();
                    case ADD_PARTITIONS ->
                        inner.setAddPartitions(message.getAddPartitions()).build();
                    case UNDELETE_TOPIC ->
                        inner.setUndeleteTopic(message.getUndeleteTopic()).build();
                    case ADDITION_NOT_SET -> inner.build();
                };
        return new AddWithinShare(
                message.getUser(),
                message.getBrokerPartitions(),
                MetadataSchema.typeOf(entry).reader().read(entry),
                message.getGrowthFactor());
    }
}
