// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "rename",
        description =
                "Rename a topic, keeping its records and committed offsets. To clients that use the old name, it appears deleted.")
final class TopicRename extends NamedTopicChange {
    private final Session session;

    @Parameters(index = "1", paramLabel = "NEW_NAME", description = "New name.")
    private String newName = "";

    TopicRename(Session session) {
        super(session, "renamed");
        this.session = session;
    }

    @Override
    void change(Admin admin, String topic) {
        Optional<String> copy = MirroredCopy.warning(admin, topic);
        admin.renameTopic(topic, newName);
        copy.ifPresent(session.terminal()::warn);
    }

    @Override
    String line(String topic) {
        return "Renamed topic " + topic + " to " + newName + ".";
    }
}
