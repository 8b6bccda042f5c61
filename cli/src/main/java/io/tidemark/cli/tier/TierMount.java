// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import com.google.protobuf.ByteString;
import io.tidemark.cli.backup.BackupText;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.topic.TopicText;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.TierClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MountTierRequest;
import io.tidemark.v1.TierTopic;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "mount",
        description =
                "Create a read-only topic that serves what another cluster has uploaded to the same store, without copying"
                        + " it. The topic follows new uploads. Delete it to unmount; that deletes no object.",
        footer = {"", "Example:", "  tidemark tier mount orders --as production-orders"})
final class TierMount implements Callable<Integer> {
    /** The source decides what is deleted, and a mount holds nothing that a grace period could save. */
    private static final Map<String, String> CONFIGS = Map.of(
            "remote.storage.enable", "true",
            "cleanup.policy", "delete",
            "retention.ms", "-1",
            "retention.bytes", "-1",
            "delete.grace.ms", "0");

    private final Session session;

    @Parameters(paramLabel = "TOPIC", description = "A topic's name or id, as 'tidemark tier list' prints it.")
    private String source = "";

    @Option(names = "--as", paramLabel = "NAME", description = "Name of the new topic. Default: the source's.")
    private @Nullable String newName;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "Brokers that can serve each partition. Default: the cluster's default.")
    private int replicationFactor;

    @Option(
            names = "--held",
            arity = "0..1",
            fallbackValue = "1",
            paramLabel = "N",
            description =
                    "Mount the uploads that the source lacks after a start from old disks, as 'tidemark doctor' names them. N chooses among several histories.")
    private int heldRoot;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    record Report(String topic, String source, String sourceClusterId, int partitions, long remoteBytes) {}

    TierMount(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ClientConfig config = cluster.clientConfig(Map.of());
        try (TierClient tier = new TierClient(config);
                Admin admin = session.clients().admin(config)) {
            TierTopic found = find(tier.listTopics(), tier.describe().getTierId());
            String name = newName == null ? found.getName() : newName;
            ByteString topicId = create(admin, name, found);
            try {
                tier.mount(MountTierRequest.newBuilder()
                        .setTopicId(topicId)
                        .setSourceTierId(found.getTierId())
                        .setSourceTopicId(found.getTopicId())
                        .setHeldRoot(heldRoot)
                        .build());
            } catch (TidemarkException e) {
                session.terminal().news("topic " + name + " may lack records; repeat the command, or delete the topic");
                throw e;
            }
            print(found, TopicText.requireFound(admin.describeTopics(List.of(name))));
        }
        return ExitCode.OK;
    }

    /** A name means another cluster's topic, if there is one. */
    private TierTopic find(List<TierTopic> stored, String ownTierId) {
        List<TierTopic> matches = stored.stream()
                .filter(topic -> topic.getName().equals(source)
                        || Uuids.of(topic.getTopicId()).toString().equals(source))
                .toList();
        if (matches.stream().anyMatch(topic -> !topic.getTierId().equals(ownTierId))) {
            matches = matches.stream()
                    .filter(topic -> !topic.getTierId().equals(ownTierId))
                    .toList();
        }
        if (matches.size() != 1) {
            throw CommandException.failed(
                    matches.isEmpty()
                            ? "the store has no objects of a topic " + source
                                    + "; see 'tidemark tier list', and check that"
                                    + " both clusters have the same remote.log.storage.url"
                            : "the store has " + matches.size() + " topics named " + source
                                    + "; give the id of one from 'tidemark tier list'");
        }
        return matches.get(0);
    }

    /** An existing mount of the same source is continued. */
    private ByteString create(Admin admin, String name, TierTopic found) {
        TopicStatus status = TopicStatus.newBuilder()
                .setState(TopicState.TOPIC_STATE_READ_ONLY)
                .setOwner(TierClient.MOUNT_OWNER)
                .addOrigins(TopicOrigin.newBuilder()
                        .setClusterId(found.getClusterId())
                        .setTopicId(found.getTopicId())
                        .setTopic(found.getName()))
                .build();
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitionCount(found.getPartitionCount())
                .setReplicationFactor(replicationFactor)
                .putAllConfigs(CONFIGS)
                .build();
        try {
            return admin.createTopic(request, status).getTopicId();
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS) {
                throw e;
            }
            TopicDescription existing = TopicText.requireFound(admin.describeTopics(List.of(name)));
            if (!existing.getStatus().equals(status)) {
                throw CommandException.failed("topic " + name + " already exists; choose another name with --as");
            }
            if (existing.getPartitionsCount() < found.getPartitionCount()) {
                throw CommandException.failed(
                        "the source has more partitions now; delete topic " + name + " and mount it again");
            }
            return existing.getTopicId();
        }
    }

    private void print(TierTopic found, TopicDescription mounted) {
        long bytes = mounted.getTiersList().stream()
                .mapToLong(row -> row.getContent().getSizeBytes())
                .sum();
        if (output.isJson()) {
            session.terminal()
                    .json(new Report(
                            mounted.getName(),
                            found.getName(),
                            found.getClusterId(),
                            mounted.getPartitionsCount(),
                            bytes));
        } else {
            session.terminal()
                    .line(Printable.inline("Mounted " + found.getName() + " of cluster " + found.getClusterId()
                            + " as the read-only topic " + mounted.getName() + " (" + BackupText.size(bytes) + ")."));
        }
    }
}
