// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import picocli.CommandLine.Command;

@Command(name = "hold", description = "Suspend retention and compaction of a topic.")
final class TopicHold extends NamedTopicChange {
    TopicHold(Session session) {
        super(session, "held");
    }

    static void set(Admin admin, String name, boolean held) {
        TopicDescription topic = TopicText.requireFound(admin.describeTopics(List.of(name)));
        admin.alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(topic.getTopicId())
                .setCleanupHeld(held)
                .build()));
    }

    @Override
    void change(Admin admin, String topic) {
        set(admin, topic, true);
    }

    @Override
    String line(String topic) {
        return "Suspended retention and compaction of topic " + topic + ".";
    }
}
