// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.metadata.control.TopicConfigs;
import java.util.List;
import java.util.Set;

/** Says which of Kafka's configs that a command has just set have no effect. */
final class ConfigWarnings {
    private ConfigWarnings() {}

    static void print(Admin admin, String topic, Set<String> names, Terminal terminal) {
        if (names.stream().allMatch(TopicConfigs::has)) {
            return;
        }
        try {
            admin.describeTopics(List.of(topic)).stream()
                    .flatMap(described -> described.getConfigNotesList().stream())
                    .filter(note -> names.stream().anyMatch(name -> note.startsWith(name + "=")))
                    .forEach(terminal::warn);
        } catch (TidemarkException e) {
            terminal.warn("cannot tell whether each config has an effect: " + e.getMessage());
        }
    }
}
