// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text.internal;

import io.tidemark.v1.PlanWarning;
import java.util.List;
import java.util.Optional;

/**
 * Kafka Streams resumes a local store at a bare changelog offset, with no cluster id, topic id or leader epoch. A broker cannot
 * tell that the store holds updates which the log has lost, so the operations that drop records warn instead.
 */
public final class StreamsState {
    private StreamsState() {}

    /** The warning for an operation that takes these topics back in time. Empty if none is named like a changelog. */
    public static Optional<PlanWarning> warning(List<String> topics) {
        return warning(
                WarningCode.STREAMS_STATE_STALE,
                topics,
                ", delete the state.dir of every instance that ran before, including standbys, before you start it again."
                        + " Its stores can hold updates that the changelog no longer has, and would give wrong results without an error.");
    }

    /** The warning for a switchover of these topics, which keeps the stores valid. Empty if none is named like a changelog. */
    public static Optional<PlanWarning> switchoverWarning(List<String> topics, boolean redirectsClients) {
        return warning(
                WarningCode.STREAMS_USES_BOTH_CLUSTERS,
                topics,
                (redirectsClients
                                ? ", it can keep running only if the mirror has all its topics and every broker of the source runs a"
                                        + " release after 0.4.0. Otherwise stop it first"
                                : ", stop every instance first")
                        + ", and start it with this cluster's addresses. An instance that uses both clusters restores its stores only"
                        + " in part, and gives wrong results without an error.");
    }

    private static Optional<PlanWarning> warning(WarningCode code, List<String> topics, String advice) {
        List<String> changelogs =
                topics.stream().filter(topic -> topic.endsWith("-changelog")).toList();
        return changelogs.isEmpty()
                ? Optional.empty()
                : Optional.of(code.of(changelogs, "If Kafka Streams uses " + Names.first(changelogs) + advice));
    }
}
