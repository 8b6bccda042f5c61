// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.console.source.ClusterSource;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cause from a group's page, as plain text for the command. */
public record GroupBlocker(String cause, String message, String remedy) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    /** What keeps a group from advancing. */
    public static List<GroupBlocker> find(ClusterSource source, String groupId) {
        return new GroupViews(source, () -> OpenTransactions.read(source.admin().transactions()))
                .blockers(groupId).stream().map(GroupBlocker::of).toList();
    }

    static GroupBlocker of(Blockers.Blocker blocker) {
        return new GroupBlocker(
                blocker.cause().name().toLowerCase(Locale.ROOT),
                fill(blocker.wording().what(), blocker),
                fill(blocker.wording().remedy(), blocker));
    }

    private static String fill(String template, Blockers.Blocker blocker) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(match -> Matcher.quoteReplacement(value(match.group(1), blocker)));
    }

    private static String value(String placeholder, Blockers.Blocker blocker) {
        return switch (placeholder) {
            case "places" -> places(blocker);
            case "offsets" -> blocker.offsets() + (blocker.offsets() == 1 ? " offset" : " offsets");
            case "member" ->
                "Member " + blocker.name()
                        + (blocker.clientId().isEmpty() ? "" : " (client " + blocker.clientId() + ")");
            case "transaction" ->
                blocker.name().isEmpty()
                        ? "An open transaction"
                        : "Transaction " + blocker.name() + ", open for " + seconds(blocker.ageMs()) + ",";
            case "age" -> seconds(blocker.ageMs());
            case "timeout" -> seconds(blocker.timeoutMs());
            default -> throw new IllegalArgumentException(placeholder);
        };
    }

    private static String places(Blockers.Blocker blocker) {
        int more = blocker.placeCount() - blocker.places().size();
        return blocker.places().stream()
                .map(place -> place.topic() + "-" + place.partition()
                        + (place.offset() == null ? "" : " at " + place.offset()))
                .collect(Collectors.joining(", ", "", more > 0 ? " and " + more + " more" : ""));
    }

    private static String seconds(@Nullable Long ms) {
        return Objects.requireNonNullElse(ms, 0L) / 1_000 + " s";
    }
}
