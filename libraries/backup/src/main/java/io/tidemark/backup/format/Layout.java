// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys of a repository's objects. */
public final class Layout {
    public static final String CONFIG = "config";
    public static final String CONFIG_COPY = "config_copy";
    public static final String COMMITS = "commits/";
    public static final String CHECKPOINTS = "checkpoints/";
    public static final String PACKS = "packs/";
    public static final String WRITING = "writing/";
    public static final String INDEXES = "indexes/";
    public static final String INDEX_COPIES = "index_copies/";
    public static final String SUMMARIES = "summaries/";
    public static final String ACLS = "acls/";
    public static final String ACL_COPIES = "acl_copies/";
    public static final String GROUPS = "groups/";

    private static final Pattern NUMBERED = Pattern.compile("\\w+/00(\\d{18})");
    private static final Pattern OWNED = Pattern.compile("\\w+/(\\d{1,18})/(\\d{1,6})/(\\d{3})");
    private static final int PER_DIRECTORY = 1000;

    private Layout() {}

    /** Identifies a pack or an index by the epoch of the process that wrote it and that process's counter. */
    public record ObjectId(long epoch, int sequence) {
        /** Returns nothing for a key that Tidemark did not write. */
        public static Optional<ObjectId> parse(String key) {
            Matcher parts = OWNED.matcher(key);
            return parts.matches()
                    ? Optional.of(new ObjectId(
                            Long.parseLong(parts.group(1)),
                            Integer.parseInt(parts.group(2)) * PER_DIRECTORY + Integer.parseInt(parts.group(3))))
                    : Optional.empty();
        }

        public String key(String prefix) {
            return String.format(
                    Locale.ROOT, "%s%d/%d/%03d", prefix, epoch, sequence / PER_DIRECTORY, sequence % PER_DIRECTORY);
        }
    }

    /** The key of an index's second copy. One bad object must not lose many packs. */
    public static String copyOf(String indexKey) {
        return INDEX_COPIES + indexKey.substring(INDEXES.length());
    }

    public static String commit(long number) {
        return String.format(Locale.ROOT, "%s%020d", COMMITS, number);
    }

    public static String checkpoint(long number) {
        return String.format(Locale.ROOT, "%s%020d", CHECKPOINTS, number);
    }

    public static String acls(long seenMs) {
        return String.format(Locale.ROOT, "%s%020d", ACLS, seenMs);
    }

    public static String groups(long takenMs) {
        return String.format(Locale.ROOT, "%s%020d", GROUPS, takenMs);
    }

    /** The number of a commit, checkpoint or snapshot; nothing for a key that Tidemark did not write. */
    public static OptionalLong number(String key) {
        Matcher parts = NUMBERED.matcher(key);
        return parts.matches() ? OptionalLong.of(Long.parseLong(parts.group(1))) : OptionalLong.empty();
    }
}
