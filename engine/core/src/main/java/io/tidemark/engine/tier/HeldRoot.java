// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A root with records that the partition's own history lacks, as after a start from old disks or an unclean election. The object
 * {@code held} in the partition's prefix has one line for each. Nothing that they list is deleted until an operator removes it.
 *
 * @param fromOffset the first offset at which the histories may differ
 */
public record HeldRoot(long fromOffset, long endOffset, String rootKey) {
    private static final Pattern FORM = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\S+)");

    public static String key(String prefix) {
        return prefix + "held";
    }

    /** Oldest first. Blocks. */
    public static List<HeldRoot> read(TierStore store, String prefix) throws TierException {
        String text = store.text(key(prefix));
        List<HeldRoot> held = new ArrayList<>();
        for (String line : text == null ? List.<String>of() : text.lines().toList()) {
            HeldRoot root = parse(line);
            if (root == null) {
                throw TierException.corrupt(key(prefix), "each line must have two offsets and the key of a root");
            }
            held.add(root);
        }
        return held;
    }

    private static @Nullable HeldRoot parse(String line) {
        Matcher parts = FORM.matcher(line);
        return parts.matches()
                ? new HeldRoot(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(3))
                : null;
    }

    /** Blocks. */
    public static void write(TierStore store, String prefix, List<HeldRoot> held) throws TierException {
        String text = held.stream()
                .map(root -> root.fromOffset + " " + root.endOffset + " " + root.rootKey + "\n")
                .collect(Collectors.joining());
        store.replace(key(prefix), text.getBytes(StandardCharsets.UTF_8));
    }

    /** The offsets at risk, and what to do; empty if no root is held. */
    public static String describe(List<HeldRoot> held, String prefix) {
        if (held.isEmpty()) {
            return "";
        }
        String ranges = held.stream()
                .map(root -> root.fromOffset + " to " + (root.endOffset - 1))
                .collect(Collectors.joining(" and "));
        return "the store may have the only copy of records that this partition lacks, at offsets " + ranges
                + "; they were uploaded before a start from old disks, a quorum recovery or an unclean election, or by a"
                + " copy of the cluster; read them with 'tidemark tier mount TOPIC --as NAME --held"
                + (held.size() > 1 ? "=N' for N from 1 to " + held.size() : "'")
                + ", and remove the object " + key(prefix) + " only once they may be deleted";
    }
}
