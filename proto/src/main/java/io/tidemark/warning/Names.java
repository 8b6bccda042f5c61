// SPDX-License-Identifier: Apache-2.0
package io.tidemark.warning;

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
        return some(sorted.stream().map(Names::readable).toList(), LISTED_MAX);
    }

    /** The first name, and the number of the others. */
    public static String first(Collection<String> names) {
        return some(names, 1);
    }

    /** At most {@code listedMax} names in their given order, and the number of the others. */
    public static String some(Collection<String> names, int listedMax) {
        return String.join(", ", names.stream().limit(listedMax).toList()) + andMore(names.size() - listedMax);
    }

    /** What follows a list that leaves out {@code others} entries, with its leading space; empty if there are none. */
    public static String andMore(long others) {
        return others > 0 ? " and " + others + " more" : "";
    }

    private static String readable(String name) {
        if (name.isBlank()) {
            return "\"\"";
        }
        return name.length() > NAME_MAX_CHARS ? name.substring(0, NAME_MAX_CHARS) + "..." : name;
    }
}
