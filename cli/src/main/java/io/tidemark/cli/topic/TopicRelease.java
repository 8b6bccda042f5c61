// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import picocli.CommandLine.Command;

@Command(
        name = "release",
        description = "Resume retention and compaction of a topic. Records older than its retention are then deleted.")
final class TopicRelease extends NamedTopicChange {
    TopicRelease(Session session) {
        super(session, "released");
    }

    @Override
    void change(Admin admin, String topic) {
        TopicHold.set(admin, topic, false);
    }

    @Override
    String line(String topic) {
        return "Resumed retention and compaction of topic " + topic + ".";
    }
}
