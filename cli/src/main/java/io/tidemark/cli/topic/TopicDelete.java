// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.TopicListing;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Command;

@Command(name = "delete", description = "Delete a topic and its records.")
final class TopicDelete extends NamedTopicChange {
    private final Session session;

    TopicDelete(Session session) {
        super(session, "deleted");
        this.session = session;
    }

    @Override
    void change(Admin admin, String topic) {
        Optional<String> copy = MirroredCopy.warning(admin, topic);
        admin.deleteTopic(topic);
        copy.ifPresent(session.terminal()::warn);
        try {
            admin.listDeletedTopics().stream()
                    .filter(kept -> kept.getName().equals(topic))
                    .mapToLong(TopicListing::getPurgeAtMs)
                    .max()
                    .ifPresent(
                            purgeAtMs -> session.terminal()
                                    .news(
                                            "Deleted data of " + topic + " stays on disk until "
                                                    + Instant.ofEpochMilli(purgeAtMs)
                                                    + ". To free it now, undelete the topic, set delete.grace.ms=0 and delete it again."));
        } catch (TidemarkException e) {
            session.terminal().warn("Cannot tell whether delete.grace.ms keeps the data on disk: " + e.getMessage());
        }
    }

    @Override
    String line(String topic) {
        return "Deleted topic " + topic + ".";
    }
}
