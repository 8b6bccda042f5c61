// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The names, topic ids and times of one run of a sequence. A prefix keeps the runs on a broker apart. */
final class Names {
    private static final long HOUR_MS = 3_600_000;

    /** The digests of the batches that were fetched, by base offset and checksum. */
    final Map<List<Long>, String> contents = new HashMap<>();

    private final String prefix = UUID.randomUUID().toString().substring(0, 8) + "_";
    private final long startMs = System.currentTimeMillis();
    private final Map<Uuid, String> aliases = new HashMap<>();
    private final Map<String, Uuid> ids = new HashMap<>();

    String of(String name) {
        return prefix + name;
    }

    boolean isOwn(@Nullable String name) {
        return name != null && name.startsWith(prefix);
    }

    String withoutPrefix(String text) {
        return text.replace(prefix, "");
    }

    void learn(String topic, Uuid id) {
        if (!id.equals(Uuid.ZERO_UUID)) {
            ids.put(topic, id);
            aliases.putIfAbsent(id, "@" + withoutPrefix(topic));
        }
    }

    /** The last id that the topic had, or one that no topic has. */
    Uuid id(String topic) {
        return ids.getOrDefault(topic, new Uuid(7, withoutPrefix(topic).hashCode()));
    }

    String topicOf(Uuid id) {
        return of(describe(id).substring(1));
    }

    String describe(Uuid id) {
        return aliases.getOrDefault(id, "@unknown");
    }

    /** A time in the recent past, which cannot be mistaken for a broker's clock. */
    long time(long ms) {
        return startMs - HOUR_MS + ms;
    }

    String describeTime(long ms) {
        if (ms < time(0) || ms > time(1_000 * HOUR_MS)) {
            return String.valueOf(ms);
        }
        return ms >= startMs && ms < startMs + HOUR_MS ? "now" : "T+" + (ms - time(0));
    }
}
