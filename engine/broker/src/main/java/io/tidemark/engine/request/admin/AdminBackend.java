// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import com.google.protobuf.Message;
import io.tidemark.engine.observe.BrokerSnapshot;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.ImageProgress;
import io.tidemark.engine.runtime.StartingBrokers;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.PartitionShares;
import io.tidemark.metadata.control.TopicConfigKey;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.security.FairShare;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a broker that admin operations use.
 *
 * @param metadata the controller connection and the latest image
 * @param progress reports when the image has reached an index
 * @param starting reports when newly registered brokers can lead
 * @param partitionCount default partition count of new topics
 * @param replicationFactor default replication factor of new topics
 * @param nodeConfigs topic configs whose default is set in this node's configuration, by topic config name; also
 *     the node's explicit defaults and bounds for group configs, its limits on the connections of an address, and
 *     {@code delete.topic.enable}
 * @param snapshot captures the state of this broker's replicas; may block briefly
 * @param diskTotalBytes the size of this broker's volume; 0 if unknown
 * @param brokerPartitions the most partitions of one broker
 */
public record AdminBackend(
        MetadataClient metadata,
        ImageProgress progress,
        StartingBrokers starting,
        BrokerIdentity identity,
        String clusterId,
        int partitionCount,
        int replicationFactor,
        Map<String, String> nodeConfigs,
        Supplier<BrokerSnapshot> snapshot,
        Authorizer authorizer,
        LongSupplier diskTotalBytes,
        int brokerPartitions) {
    private static final long TIMEOUT_MS = 15_000;

    /** Whether the image may lack changes from before this node started. A listing would then make things look deleted. */
    boolean isStarting() {
        return !authorizer.isReady() || metadata.image().clusterId().isEmpty();
    }

    int minInsyncReplicas() {
        return nodeDefault(TopicConfigs.MIN_IN_SYNC_REPLICAS);
    }

    int maxMessageBytes() {
        return nodeDefault(TopicConfigs.MAX_MESSAGE_BYTES);
    }

    boolean deletesTopics() {
        return !"false".equals(nodeConfigs.get("delete.topic.enable"));
    }

    /** The grace period for the command; null if the controller's is the same or takes precedence. */
    @Nullable
    Long deleteGraceMs(TopicImage topic) {
        TopicConfigKey<Long> key = TopicConfigs.DELETE_GRACE_MS;
        ClusterImage image = metadata.image();
        boolean isKnown = TopicConfigs.of(topic.configs(), image).isSet(key)
                || (!nodeConfigs.containsKey(key.name()) && image.featureLevel() >= FeatureLevel.SAFE_DEFAULTS);
        return isKnown ? null : Long.valueOf(nodeConfigs.getOrDefault(key.name(), key.defaultText()));
    }

    NativeConfigs nativeConfigs(Map<String, String> configs) {
        return new NativeConfigs(configs, metadata.image().featureLevel());
    }

    List<String> kafkaConfigProblems(Map<String, String> configs) {
        return KafkaTopicConfigs.problems(configs, metadata.image().featureLevel());
    }

    private int nodeDefault(TopicConfigKey<Integer> key) {
        return Integer.parseInt(nodeConfigs.getOrDefault(key.name(), key.defaultText()));
    }

    /** Submits a command. Success is reported once this node's image has the change, so the caller can read its own write. */
    public CompletionStage<CommandAnswer> submit(ClusterCommand command) {
        return metadata.submit(command, TIMEOUT_MS)
                .thenCompose(answer -> answer.isOk()
                        ? progress.reached(answer.index()).thenApply(image -> answer)
                        : CompletableFuture.completedFuture(answer));
    }

    /** As {@link #submit(ClusterCommand)}, or only validates the command. */
    CompletionStage<CommandAnswer> submit(ClusterCommand command, boolean validateOnly) {
        return validateOnly ? CompletableFuture.completedFuture(validate(command)) : submit(command);
    }

    /**
     * Puts a command that adds partitions under the limit of a broker.
     *
     * @param grows whether a new topic has the default replication factor, to which it then grows
     */
    public AddWithinShare limited(String user, ClusterCommand addition, boolean grows) {
        boolean mayGrow = grows && metadata.image().featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
        return new AddWithinShare(user, brokerPartitions, addition, mayGrow ? replicationFactor : 0);
    }

    /** The command to submit once it is validated. While older voters may run, only this broker applies the limit to everyone. */
    public ClusterCommand supported(AddWithinShare command) {
        boolean isKnown = !command.user().equals(FairShare.EXEMPT)
                || metadata.image().featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
        return isKnown ? command : command.addition();
    }

    /** Submits or validates a command that adds partitions, within the broker's limit and the caller's share. */
    CompletionStage<CommandAnswer> add(
            RequestContext context, ClusterCommand addition, boolean grows, boolean validateOnly) {
        String user = authorizer.shareOf(context);
        AddWithinShare command = limited(user, addition, grows);
        // A user that keeps asking beyond its share must not fill the metadata log.
        CommandAnswer expected = validate(command);
        CompletionStage<CommandAnswer> done = validateOnly || PartitionShares.isRefusal(expected)
                ? CompletableFuture.completedFuture(expected)
                : submit(supported(command));
        return done.thenApply(answer -> {
            if (PartitionShares.isRefusal(answer) && !validateOnly && !user.equals(FairShare.EXEMPT)) {
                authorizer.refusals().add("partitions", user);
            }
            return answer;
        });
    }

    /** Writes the outcome of a request to the audit log, unless it was only validated. */
    CompletionStage<CommandAnswer> audited(
            RequestContext context, Message request, CompletionStage<CommandAnswer> change, boolean validateOnly) {
        return validateOnly ? change : authorizer.audit().recording(context, request, change, CommandAnswer::error);
    }

    /** Submits the command for a request, and writes its outcome to the audit log. */
    CompletionStage<CommandAnswer> submit(RequestContext context, Message request, ClusterCommand command) {
        return audited(context, request, submit(command), false);
    }

    /** Applies the controller's rules to this node's image, and changes nothing. */
    CommandAnswer validate(ClusterCommand command) {
        ClusterImage image = metadata.image();
        return ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0))
                .answer();
    }

    /** An error that this node returns without asking the controller. */
    static CompletionStage<CommandAnswer> refuse(ErrorCode error, String message) {
        return CompletableFuture.completedFuture(CommandAnswer.failed(error, message, -1));
    }

    static CompletionStage<CommandAnswer> noSuchTopic(String name) {
        return refuse(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, "no topic \"" + name + "\"");
    }
}
