// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.metadata.image.PartitionKey;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The key of a partition's object: {@code TIER_ID/TOPIC_ID/PARTITION/KIND-VERSION-END-RANDOM}. The numbers are padded, so a
 * listing is in order of version within each kind.
 *
 * @param prefix everything up to and including the last slash
 * @param version the version of the commit that was to add the object
 * @param endOffset offset after the last record that it holds or lists
 */
public record TierKey(String prefix, Kind kind, long version, long endOffset, long random) {
    private static final Pattern FORM =
            Pattern.compile("(.*/)(data|page|root)-(0\\d{18})-([0-7][0-9a-f]{15})-([0-9a-f]{16})");

    /** What an object holds. */
    public enum Kind {
        DATA,
        PAGE,
        ROOT;

        /** The start of such keys, after the prefix. */
        public String label() {
            return name().toLowerCase(Locale.ROOT) + "-";
        }
    }

    public static String prefix(String tierId, PartitionKey partition) {
        return prefix(tierId, partition.topicId()) + partition.partition() + "/";
    }

    /** The same for all partitions of a topic. */
    public static String prefix(String tierId, UUID topicId) {
        return tierId + "/" + topicId + "/";
    }

    /** The first part of a prefix. */
    public static String tierId(String prefix) {
        return prefix.split("/", 2)[0];
    }

    /** Null for any other key. */
    public static @Nullable TierKey parse(String key) {
        Matcher parts = FORM.matcher(key);
        return parts.matches()
                ? new TierKey(
                        parts.group(1),
                        Kind.valueOf(parts.group(2).toUpperCase(Locale.ROOT)),
                        Long.parseLong(parts.group(3)),
                        Long.parseLong(parts.group(4), 16),
                        Long.parseUnsignedLong(parts.group(5), 16))
                : null;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s%s%019d-%016x-%016x", prefix, kind.label(), version, endOffset, random);
    }
}
