// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair.finish;

import io.tidemark.v1.TopicDescription;
import java.util.Locale;

/**
 * One line of the plan that finishes a restore.
 *
 * @param restored the topic whose restore it belongs to
 * @param topic the one that it changes, as the plan found it on the site
 */
public record FinishStep(
        Action action, FinishSite site, TopicDescription restored, TopicDescription topic, String reason) {
    private static final String LINK_OWNER = "mirror:";

    /** In the order of their execution. A replaced topic goes last, because a repeated command compares the standbys' copies with it. */
    public enum Action {
        RESYNC,
        /** Wait until a standby has copied the restored topic. */
        WAIT,
        DELETE_COPY,
        RELEASE,
        DELETE,
        /** The topic stays, and the restore can be finished without its deletion. */
        KEEP,
        /** The restore stays unfinished. */
        SKIP;

        public String label() {
            return this == DELETE_COPY ? "delete" : name().toLowerCase(Locale.ROOT);
        }
    }

    /** The link that copies the topic; empty if it is no mirror. */
    String link() {
        String owner = topic.getStatus().getOwner();
        return owner.startsWith(LINK_OWNER) ? owner.substring(LINK_OWNER.length()) : "";
    }

    FinishStep skipped(String why) {
        return new FinishStep(Action.SKIP, site, restored, topic, why);
    }
}
