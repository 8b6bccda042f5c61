// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text.internal;

import java.util.List;
import java.util.Optional;

/**
 * Kafka Streams resumes a local store at a bare changelog offset, with no cluster id, topic id or leader epoch. A broker cannot
 * tell that the store holds updates which the log has lost, so the operations that drop records warn instead.
 */
public final class StreamsState {
    private StreamsState() {}

    /** The warning for an operation that takes these topics back in time. Empty if none is named like a changelog. */
    public static Optional<String> warning(List<String> topics) {
        List<String> changelogs =
                topics.stream().filter(topic -> topic.endsWith("-changelog")).toList();
        if (changelogs.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "If Kafka Streams uses " + changelogs.get(0)
                        + (changelogs.size() > 1 ? " and " + (changelogs.size() - 1) + " more" : "")
                        + ", delete the state.dir of every instance that ran before, including standbys, before you start it again."
                        + " Its stores can hold updates that the changelog no longer has, and would give wrong results without an error.");
    }
}
