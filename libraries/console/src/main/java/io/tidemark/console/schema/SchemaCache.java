// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The readers of recently used schemas, and the reasons why others have none. Thread-safe; one lookup runs at a time. */
final class SchemaCache {
    static final int ENTRIES_MAX = 1_000;
    static final int CHARS_MAX = 4 << 20;
    static final long FAILURE_AGE_MS = 30_000;

    /** Binary data can look as if it named a schema. Such keys or values must not cost one request each. */
    static final int FAILURES_MAX = 50;

    /** So many characters of full names take about the memory that one character of a schema takes when it is parsed. */
    private static final int NAME_CHARS_PER_CHAR = 8;

    /** Each has its own allowance of failures, so that binary keys cannot keep values from being decoded. */
    enum Part {
        KEY,
        VALUE
    }

    /** Each context of a registry counts ids on its own, and the subject selects the context. */
    private record Key(int id, String subject) {}

    private record Entry(@Nullable PayloadReader reader, String problem, int chars, long expiryMs) {}

    private final RegistryClient registry;
    private final LongSupplier clockMs;
    private final boolean showsDecimals;
    private final Map<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Part, Integer> failures = new EnumMap<>(Part.class);
    private long failuresExpiryMs = Long.MIN_VALUE;
    private int chars;
    private @Nullable Entry outage;

    SchemaCache(RegistryClient registry, LongSupplier clockMs, boolean showsDecimals) {
        this.showsDecimals = showsDecimals;
        this.registry = registry;
        this.clockMs = clockMs;
    }

    synchronized PayloadReader reader(int number, String topic, Part part) throws UndecodableException {
        Key id = new Key(number, topic + (part == Part.KEY ? "-key" : "-value"));
        Entry entry = entries.get(id);
        if (entry == null || clockMs.getAsLong() >= entry.expiryMs) {
            entry = lookUp(id, part);
        }
        if (entry.reader == null) {
            throw new UndecodableException(entry.problem);
        }
        return entry.reader;
    }

    private Entry lookUp(Key id, Part part) {
        long nowMs = clockMs.getAsLong();
        if (nowMs >= failuresExpiryMs) {
            failures.clear();
            failuresExpiryMs = nowMs + FAILURE_AGE_MS;
        }
        if (outage != null && nowMs < outage.expiryMs) {
            return outage;
        } else if (failures.getOrDefault(part, 0) >= FAILURES_MAX) {
            return failed(
                    "not looked up after " + FAILURES_MAX + " unusable schema ids; the data may have no schema", 0);
        }
        try {
            List<SchemaText> texts = registry.read(id.id, id.subject);
            int length = texts.stream().mapToInt(text -> text.text().length()).sum();
            FullNames names = new FullNames();
            PayloadReader reader = parse(texts, names);
            return keep(
                    id, new Entry(reader, "", Math.max(length, names.chars() / NAME_CHARS_PER_CHAR), Long.MAX_VALUE));
        } catch (RegistryClient.UnavailableException down) {
            // Longer than the attempt took, so that a silent registry cannot take all of a reader's time.
            outage = failed(String.valueOf(down.getMessage()), 1_000 + 3 * (clockMs.getAsLong() - nowMs));
            return outage;
        } catch (IOException | RuntimeException | StackOverflowError invalid) {
            failures.merge(part, 1, Integer::sum);
            String problem =
                    UndecodableException.of("cannot parse the schema", invalid).getMessage();
            return keep(id, failed(Objects.requireNonNull(problem), FAILURE_AGE_MS));
        } catch (NoClassDefFoundError missing) {
            return keep(
                    id, failed("the format's library is missing; put lib/schemas on the class path", FAILURE_AGE_MS));
        }
    }

    private PayloadReader parse(List<SchemaText> texts, FullNames names) throws IOException {
        String type = texts.get(texts.size() - 1).type();
        return switch (type) {
            case "AVRO" -> new AvroReader(texts, names);
            case "PROTOBUF" -> new ProtobufReader(texts, names, showsDecimals);
            case "JSON" -> new JsonTextReader();
            default -> throw new UndecodableException("schemas of type " + type + " are not supported");
        };
    }

    private Entry failed(String problem, long ageMs) {
        return new Entry(null, problem, problem.length(), clockMs.getAsLong() + ageMs);
    }

    private Entry keep(Key id, Entry entry) {
        Entry replaced = entries.put(id, entry);
        chars += entry.chars - (replaced == null ? 0 : replaced.chars);
        Iterator<Entry> oldest = entries.values().iterator();
        while (entries.size() > ENTRIES_MAX || chars > CHARS_MAX) {
            chars -= oldest.next().chars;
            oldest.remove();
        }
        return entry;
    }
}
