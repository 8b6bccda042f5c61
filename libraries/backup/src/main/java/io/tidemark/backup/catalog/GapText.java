// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

/** Explains a gap with what the catalog knows of its topic. */
public final class GapText {
    private GapText() {}

    /** Completes "The offsets were ...". A backup cannot tell earlier compaction from the unused offsets of a copy. */
    public static String fate(Gap gap, TopicHistory topic) {
        boolean isGuess = gap.cause() == Gap.Cause.COMPACTED
                && gap.lost() == null
                && topic.versions().stream()
                        .noneMatch(version -> version.settings().isCompacted());
        return isGuess
                ? "partly empty when the backup read them, as after compaction or in a copy of a topic with transactions"
                : gap.fate();
    }
}
