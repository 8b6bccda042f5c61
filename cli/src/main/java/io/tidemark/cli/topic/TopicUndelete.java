// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.metadata.control.TopicName;
import io.tidemark.v1.TopicListing;
import io.tidemark.warning.Names;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "undelete",
        description = "Restore a deleted topic within delete.grace.ms. If a newer topic has its name, it becomes"
                + " NAME.undeleted-ID, and the command exits with 3.")
final class TopicUndelete implements Callable<Integer> {
    private final Session session;

    @Parameters(index = "0", paramLabel = "NAME", description = "Topic.")
    private String name = "";

    @Option(names = "--as", paramLabel = "NEW_NAME", description = "Restore it under this name.")
    private String newName = "";

    @Mixin
    private TopicChoice choice = new TopicChoice();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** @param name the name that it has now */
    private record Result(String undeleted, String name, String topicId) {}

    TopicUndelete(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            TopicListing deleted = choice.among(
                    admin.listDeletedTopics().stream(),
                    name,
                    "there is no deleted topic " + name
                            + "; once it is purged, as after its delete.grace.ms, only a backup has it");
            String id = TopicChoice.idOf(deleted);
            boolean isDisplaced = newName.isEmpty()
                    && admin.listTopics().stream().anyMatch(live -> TopicName.collide(live.getName(), name));
            String restored = isDisplaced ? besideName(id) : newName.isEmpty() ? name : newName;
            admin.undeleteTopic(deleted, restored);
            if (output.isJson()) {
                session.terminal().json(new Result(name, restored, id));
            } else {
                session.terminal()
                        .line("Topic " + name + " is back" + (restored.equals(name) ? "." : " as " + restored + "."));
            }
            if (isDisplaced) {
                session.terminal()
                        .warn("a newer topic has taken the name " + name + ", and is unchanged. The records from before"
                                + " the deletion are in " + restored
                                + ". 'tidemark topic rename' can exchange the names.");
            }
            return reportAbandoned(admin, restored) || isDisplaced ? ExitCode.UNHEALTHY : ExitCode.OK;
        }
    }

    private boolean reportAbandoned(Admin admin, String topic) {
        List<String> abandoned = admin.describeTopics(List.of(topic)).get(0).getPartitionsList().stream()
                .filter(each -> each.getIsrCount() + each.getElrCount() + each.getLastKnownElrCount() == 0)
                .map(each -> String.valueOf(each.getPartition()))
                .toList();
        if (!abandoned.isEmpty()) {
            session.terminal()
                    .warn("partition " + Names.brief(abandoned) + " is offline, because its brokers were unregistered."
                            + " Start one of them on its old disk, and run 'tidemark partition elect " + topic
                            + " --unclean', or restore a backup.");
        }
        return !abandoned.isEmpty();
    }

    private String besideName(String id) {
        String suffix = ".undeleted-" + id.substring(id.length() - 8);
        return name.substring(0, Math.min(name.length(), TopicName.MAX_LENGTH - suffix.length())) + suffix;
    }
}
