// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes a fault of Kafka Streams 4.4 in the log of {@code Counters}. If two tasks are found corrupted during one rebalance, it
 * rebuilds only the first, and the other never runs again.
 */
final class IdleTasks {
    private static final Pattern EVENT =
            Pattern.compile("stream-thread \\[(?<application>\\S+)_(?<number>\\d+)-StreamThread-\\d+] "
                    + "(?:Encounter corrupted task (?<found>\\w+)|Detected the states of tasks \\[(?<rebuilt>[^]]+)])");

    /** {@code position} tells repeated faults of a task apart. */
    record Task(String instance, String id, int position) {}

    private IdleTasks() {}

    /** The tasks that were logged as corrupted, and that their instance has not rebuilt since. */
    static List<Task> in(String log) {
        List<Task> idle = new ArrayList<>();
        Matcher event = EVENT.matcher(log);
        while (event.find()) {
            String instance = event.group("application") + "/" + event.group("number");
            if (event.group("found") != null) {
                idle.add(new Task(instance, event.group("found"), event.start()));
            } else {
                List<String> rebuilt = List.of(event.group("rebuilt").split(", "));
                idle.removeIf(task -> task.instance().equals(instance) && rebuilt.contains(task.id()));
            }
        }
        return idle;
    }
}
