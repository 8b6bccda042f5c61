// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.wire.ReservedNames;
import java.util.regex.Pattern;

/** Recognizes the temporary topics of drills, which backups and checks skip. */
public final class DrillTopics {
    private static final Pattern DRILL_TOPIC = Pattern.compile(ReservedNames.DRILL_PREFIX + "[0-9a-f]{12}");

    private DrillTopics() {}

    /** Whether a drill generated the name. A user's topic can have the same prefix. */
    public static boolean isDrillTopic(String name) {
        return DRILL_TOPIC.matcher(name).matches();
    }
}
