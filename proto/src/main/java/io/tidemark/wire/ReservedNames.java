// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import java.util.regex.Pattern;

/** Names that have a meaning for both brokers and tools. */
public final class ReservedNames {
    /** The owner of a topic that a failback or resync renamed because it had diverged. */
    public static final String DIVERGED_OWNER = "diverged";

    /** The prefix of the temporary topics of drills. */
    public static final String DRILL_PREFIX = "tidemark-drill-";

    private static final Pattern DRILL_TOPIC = Pattern.compile(DRILL_PREFIX + "[0-9a-f]{12}");

    private ReservedNames() {}

    /** Whether a drill generated the name. A user's topic can have the same prefix. */
    public static boolean isDrillTopic(String name) {
        return DRILL_TOPIC.matcher(name).matches();
    }
}
