// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How well one topic is protected now. Each map has every key of its enum, in order.
 *
 * @param topic the topic's name
 * @param survives whether its acks=all records survive each kind of failure
 * @param checklist the seven points of the replication design checklist
 * @param drills when each kind of drill last ran and passed
 */
public record TopicSafety(
        String topic, Map<Failure, Answer> survives, Map<Point, Answer> checklist, Map<Drill, DrillTimes> drills) {
    /** Kinds of failure. */
    public enum Failure {
        DISK("disk"),
        BROKER("broker"),
        RACK("rack"),
        SITE("site"),
        BAD_WRITE("bad write");

        private final String label;

        Failure(String label) {
            this.label = label;
        }

        /** The name for people. */
        public String label() {
            return label;
        }
    }

    /** The points of the checklist. */
    public enum Point {
        FAILURE_BOUNDARY("failure boundary"),
        PLACEMENT("replica placement"),
        DURABILITY_POLICY("durability policy"),
        SAFETY_MARGIN("safety margin"),
        LEADER_LOSS("leader loss"),
        SECOND_CLUSTER("second cluster"),
        INDEPENDENT_RECOVERY("independent recovery");

        private final String label;

        Point(String label) {
            this.label = label;
        }

        /** The name for people. */
        public String label() {
            return label;
        }
    }

    /** Kinds of drill. */
    public enum Drill {
        LEADER_LOSS("leader-loss"),
        FAILOVER("failover"),
        RESTORE("restore");

        private final String label;

        Drill(String label) {
            this.label = label;
        }

        /** The subcommand of {@code tidemark drill}. */
        public String label() {
            return label;
        }
    }

    /** Short answers, from best to worst. */
    public enum Verdict {
        YES,
        /** With a reservation, such as that records survive but writes stop. */
        PARTLY,
        /** The cluster lacks the information. */
        UNKNOWN,
        NO;

        /** The name for people. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** A verdict and the reason for it. */
    public record Answer(Verdict verdict, String reason) {}

    /**
     * The history of a drill, in milliseconds since 1970-01-01 UTC.
     *
     * @param lastRunMs null if no run is recorded
     * @param lastPassedMs null if no pass is recorded
     */
    public record DrillTimes(
            @Nullable Long lastRunMs, @Nullable Long lastPassedMs) {
        /** No run is recorded. */
        public static final DrillTimes NEVER = new DrillTimes(null, null);

        /** Whether the most recent run failed. */
        public boolean lastFailed() {
            return lastRunMs != null && !lastRunMs.equals(lastPassedMs);
        }
    }
}
