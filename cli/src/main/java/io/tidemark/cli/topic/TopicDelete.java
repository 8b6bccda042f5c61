// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TopicListing;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "delete",
        description = "Delete a topic. 'topic undelete' restores it within delete.grace.ms, a day by default.")
final class TopicDelete extends NamedTopicChange {
    private final Session session;

    @Option(
            names = "--purge",
            description = "Free the disk space now, also of a topic that is already deleted. This cannot be undone.")
    private boolean purge;

    @Option(names = "--if-exists", description = "Succeed if there is no such topic.")
    private boolean ifExists;

    @Mixin
    private TopicChoice choice = new TopicChoice();

    TopicDelete(Session session) {
        super(session, "deleted");
        this.session = session;
    }

    @Override
    boolean allowsAbsence() {
        return ifExists;
    }

    @Override
    void change(Admin admin, String topic) {
        if (choice.isGiven() && !purge) {
            throw CommandException.usage("--id requires --purge");
        }
        Optional<String> copy = MirroredCopy.warning(admin, topic);
        if (purge) {
            List<TopicListing> named = Stream.concat(admin.listTopics().stream(), admin.listDeletedTopics().stream())
                    .filter(listed -> listed.getName().equals(topic))
                    .toList();
            String absent = "there is no live or deleted topic " + topic + "; see 'tidemark topic list --deleted'";
            if (ifExists && named.isEmpty() && TopicText.isAbsent(admin, topic)) {
                throw new TidemarkException(
                        ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, absent, Outcome.NOT_WRITTEN);
            }
            TopicListing chosen = choice.among(named.stream(), topic, absent);
            admin.purgeTopic(chosen);
            copy.filter(warning -> chosen.getPurgeAtMs() == 0).ifPresent(session.terminal()::warn);
        } else {
            admin.deleteTopic(topic);
            copy.ifPresent(session.terminal()::warn);
            reportGrace(admin, topic);
        }
    }

    private void reportGrace(Admin admin, String topic) {
        try {
            admin.listDeletedTopics().stream()
                    .filter(kept -> kept.getName().equals(topic))
                    .max(Comparator.comparingLong(TopicListing::getPurgeAtMs))
                    .ifPresent(kept -> session.terminal()
                            .news("Deleted data of " + topic + " stays on disk until "
                                    + Instant.ofEpochMilli(kept.getPurgeAtMs()) + ". 'tidemark topic undelete " + topic
                                    + "' restores it, and 'tidemark topic delete " + topic + " --purge --id "
                                    + TopicChoice.idOf(kept) + "' frees the space."));
        } catch (TidemarkException e) {
            session.terminal().warn("Cannot tell whether delete.grace.ms keeps the data on disk: " + e.getMessage());
        }
    }

    @Override
    String line(String topic) {
        return "Deleted topic " + topic + (purge ? " permanently." : ".");
    }
}
