// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The owner of a restored topic. With the log ends, it is all the state that a restore needs in order to resume.
 *
 * @param content a digest of everything that determines the topic's records and group offsets
 * @param latestPointMs the last restorable point that the plan used, if it depends on one
 */
public record RestoreOwner(UUID content, OptionalLong latestPointMs) {
    private static final Pattern FORM =
            Pattern.compile("restore:(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})(?:@(\\d{1,18}))?");

    /** The owner of a topic that a restore created and has not completed. */
    public static Optional<RestoreOwner> ofUnfinished(TopicDescription topic) {
        return topic.getStatus().getState() == TopicState.TOPIC_STATE_RESTORING ? of(topic) : Optional.empty();
    }

    /** Whether a restore has created the topic and opened it to clients. */
    public static boolean isRestored(TopicDescription topic) {
        return of(topic).isPresent() && ofUnfinished(topic).isEmpty();
    }

    static Optional<RestoreOwner> of(TopicDescription topic) {
        return parse(topic.getStatus().getOwner());
    }

    static Optional<RestoreOwner> parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        return Optional.of(new RestoreOwner(
                UUID.fromString(form.group(1)),
                form.group(2) == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(form.group(2)))));
    }

    static UUID content(UUID repositoryId, String name, long timeMs, List<LogRange> ranges) {
        StringBuilder text = new StringBuilder(repositoryId + " " + name + " " + timeMs);
        for (LogRange range : ranges) {
            text.append(List.of(
                    range.timelineId(),
                    range.startOffset(),
                    range.endOffset(),
                    range.maxTimestampMs(),
                    range.missingChunks()));
        }
        return TopicNames.digest(text.toString());
    }

    String text() {
        return "restore:" + content + (latestPointMs.isPresent() ? "@" + latestPointMs.getAsLong() : "");
    }
}
