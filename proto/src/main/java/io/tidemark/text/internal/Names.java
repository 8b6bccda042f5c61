// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text.internal;

import java.util.Collection;
import java.util.List;

/** Lists names in a message. */
public final class Names {
    private static final int LISTED_MAX = 10;
    private static final int NAME_MAX_CHARS = 255;

    private Names() {}

    /** The first ten distinct names in order, and the number of the others. */
    public static String brief(Collection<String> names) {
        List<String> sorted = names.stream().distinct().sorted().toList();
        List<String> listed =
                sorted.stream().limit(LISTED_MAX).map(Names::readable).toList();
        int others = sorted.size() - listed.size();
        return String.join(", ", listed) + (others > 0 ? " and " + others + " more" : "");
    }

    private static String readable(String name) {
        if (name.isBlank()) {
            return "\"\"";
        }
        return name.length() > NAME_MAX_CHARS ? name.substring(0, NAME_MAX_CHARS) + "..." : name;
    }
}
