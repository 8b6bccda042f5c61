// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.PurgedCopy;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.TopicAncestors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Creates a topic with the given replicas or with replicas of its own choice. */
final class TopicCreation {
    private static final int MAX_PARTITIONS = NewPartitions.MAX_PARTITIONS;
    private static final int MAX_REPLICAS = 32_767;

    private final ClusterDraft cluster;
    private final CreateTopic command;
    private final TopicStatus status;
    private TopicStatus source = TopicStatus.getDefaultInstance();

    private TopicCreation(ClusterDraft cluster, CreateTopic command, TopicStatus status) {
        this.status = status;
        this.cluster = cluster;
        this.command = command;
    }

    static Decision decide(ClusterDraft cluster, CreateTopic command) {
        return new TopicCreation(cluster, command, TopicStatus.getDefaultInstance()).decide();
    }

    static Decision decideInState(ClusterDraft cluster, TopicStateCommands.Create command) {
        TopicStatus wanted = command.status();
        MirrorLink link = MirrorLinks.ownedBy(cluster.before(), wanted.getOwner());
        if (command.linkVersion() != 0 && (link == null || link.getVersion() != command.linkVersion())) {
            return LinkChanges.conflict(cluster);
        }
        String problem = wanted.getState() == TopicState.TOPIC_STATE_PROMOTING
                ? "only a mirror topic can be promoted"
                : StatusRules.problem(wanted);
        if (problem != null) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, problem);
        }
        TopicStatus.Builder status = TopicStatus.newBuilder()
                .setState(StatusRules.stored(wanted.getState()))
                .setOwner(wanted.getOwner())
                .addAllOrigins(wanted.getOriginsList())
                .setCleanupHeld(wanted.getCleanupHeld());
        RetractionForks.setAwaiting(cluster, command.linkVersion() != 0 && wanted.getAwaitsRetractions(), status);
        List<ByteString> ancestors =
                new ArrayList<>(command.linkVersion() == 0 ? List.of() : wanted.getAncestorIdsList());
        TopicAncestors.of(status).forEach(origin -> ancestors.addAll(ancestorsOf(cluster.before(), Uuids.of(origin))));
        StatusRules.addAncestors(cluster, command.topic().topicId(), ancestors, status);
        TopicCreation creation = new TopicCreation(cluster, command.topic(), status.build());
        creation.source = command.linkVersion() == 0 ? TopicStatus.getDefaultInstance() : wanted;
        return creation.decide();
    }

    /** A backup can restore a copy that was purged. */
    private static List<ByteString> ancestorsOf(ClusterImage image, UUID topicId) {
        TopicImage topic = image.topics().get(topicId);
        return topic != null
                ? TopicAncestors.of(topic.status())
                : image.rows(BackupCommands.PURGED)
                        .getOrDefault(topicId, PurgedCopy.getDefaultInstance())
                        .getAncestorIdsList();
    }

    private Decision decide() {
        UUID present = cluster.before().topicIds().get(command.name());
        if (command.topicId().equals(present)) {
            return created();
        }
        Decision refusal = refuseName(present);
        if (refusal == null) {
            refusal = refuseConfigs();
        }
        if (refusal == null) {
            refusal = command.assignment().isEmpty() ? refuseNumbers() : refuseAssignment();
        }
        if (refusal == null) {
            refusal = refuseMinimum();
        }
        if (refusal != null) {
            return refusal;
        }
        return create();
    }

    private Decision create() {
        SortedMap<String, String> configs = KafkaTopicConfigs.stored(command.configs());
        TopicConfigs effective = cluster.configs(configs);
        List<List<Integer>> assignment = command.assignment().isEmpty()
                ? ReplicaPlacement.place(
                        cluster.before(),
                        cluster.entropy(),
                        command.partitionCount(),
                        command.replicationFactor(),
                        RackMinimum.of(effective, command.replicationFactor()))
                : command.assignment();
        List<PartitionImage> partitions = new ArrayList<>();
        for (List<Integer> replicas : assignment) {
            String tooFewRacks =
                    RackMinimum.problem(cluster.before(), effective, configs.containsKey(RackMinimum.KEY), replicas);
            if (tooFewRacks != null) {
                return refuse(ErrorCode.ERROR_CODE_INVALID_CONFIG, tooFewRacks);
            }
            PartitionImage partition = NewPartitions.of(cluster, replicas, effective);
            if (!partition.hasLeader()) {
                return refuse(
                        ErrorCode.ERROR_CODE_INVALID_REPLICATION_FACTOR,
                        "none of the replicas " + replicas + " is online; start one of these brokers or choose others");
            }
            partitions.add(partition);
        }
        TopicImage topic = new TopicImage(command.topicId(), command.name(), partitions, configs).withStatus(status);
        cluster.add(ForkHistory.onCreation(cluster, topic, source));
        return created();
    }

    private @Nullable Decision refuseName(@Nullable UUID present) {
        String problem = TopicName.problem(command.name());
        if (problem != null) {
            return refuse(ErrorCode.ERROR_CODE_INVALID_TOPIC_NAME, problem);
        }
        if (present != null) {
            return refuse(ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS, "topic " + command.name() + " already exists");
        }
        String clash = clash(cluster, command.name());
        if (clash != null) {
            return refuse(ErrorCode.ERROR_CODE_INVALID_TOPIC_NAME, clash);
        }
        if (cluster.before().topics().containsKey(command.topicId())) {
            return refuse(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "topic id " + command.topicId() + " is already in use; generate a new one");
        }
        return null;
    }

    /** One line that says which topic's name does not go with this one; null when none is. */
    static @Nullable String clash(ClusterDraft cluster, String wanted) {
        for (String name : cluster.before().topicIds().keySet()) {
            if (TopicName.collide(name, wanted)) {
                return "topic " + wanted + " collides with " + name + ": names must differ in more than '.' and '_'";
            }
        }
        return null;
    }

    private @Nullable Decision refuseConfigs() {
        for (Map.Entry<String, String> config : command.configs().entrySet()) {
            String problem = KafkaTopicConfigs.problemInCommand(
                    config.getKey(), config.getValue(), cluster.before().featureLevel());
            if (problem != null) {
                return refuse(ErrorCode.ERROR_CODE_INVALID_CONFIG, problem);
            }
        }
        return null;
    }

    private @Nullable Decision refuseMinimum() {
        int replicaCount = command.assignment().isEmpty()
                ? command.replicationFactor()
                : command.assignment().get(0).size();
        String problem = InSyncMinimum.problem(command.configs(), replicaCount);
        return problem == null ? null : refuse(ErrorCode.ERROR_CODE_INVALID_CONFIG, problem);
    }

    private @Nullable Decision refuseNumbers() {
        if (command.partitionCount() < 1 || command.partitionCount() > MAX_PARTITIONS) {
            return refuse(
                    ErrorCode.ERROR_CODE_INVALID_PARTITIONS,
                    command.partitionCount() + " partitions requested; the count must be 1 to " + MAX_PARTITIONS);
        }
        int wanted = command.replicationFactor();
        if (wanted < 1 || wanted > MAX_REPLICAS) {
            return refuse(
                    ErrorCode.ERROR_CODE_INVALID_REPLICATION_FACTOR,
                    "replication factor " + wanted + " is invalid; it must be 1 to " + MAX_REPLICAS);
        }
        String smallSite = SiteRules.placementProblem(cluster.before(), wanted);
        if (smallSite != null) {
            return refuse(ErrorCode.ERROR_CODE_INVALID_REPLICATION_FACTOR, smallSite);
        }
        List<BrokerImage> candidates = ReplicaPlacement.candidates(cluster.before());
        if (candidates.size() < wanted) {
            return refuse(
                    ErrorCode.ERROR_CODE_INVALID_REPLICATION_FACTOR,
                    "replication factor " + wanted + " needs " + wanted + " brokers, but the cluster has "
                            + candidates.size() + "; start more brokers or lower the replication factor");
        }
        if (candidates.stream().noneMatch(BrokerImage::isEligible)) {
            return refuse(ErrorCode.ERROR_CODE_INVALID_REPLICATION_FACTOR, "no broker is online; start one and retry");
        }
        return null;
    }

    private @Nullable Decision refuseAssignment() {
        int count = command.assignment().size();
        if (count > MAX_PARTITIONS || (command.partitionCount() > 0 && command.partitionCount() != count)) {
            return refuse(
                    ErrorCode.ERROR_CODE_INVALID_PARTITIONS,
                    "the assignment has " + count + " partitions; it must match the partition count and be at most "
                            + MAX_PARTITIONS);
        }
        int size = command.assignment().get(0).size();
        if (command.replicationFactor() > 0) {
            size = command.replicationFactor();
        }
        String problem = NewPartitions.problem(cluster, command.assignment(), size);
        if (problem == null) {
            problem = SiteRules.assignmentProblem(cluster.before(), command.name(), command.assignment());
        }
        return problem == null ? null : refuse(ErrorCode.ERROR_CODE_INVALID_REPLICATION_FACTOR, problem);
    }

    private Decision created() {
        return cluster.done(new CommandAnswer(
                ErrorCode.ERROR_CODE_UNSPECIFIED, "", cluster.index(), -1, command.topicId(), List.of(), -1));
    }

    private Decision refuse(ErrorCode error, String message) {
        return cluster.refused(error, message);
    }
}
