// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Flattens a response into values by path, without what may differ between two correct brokers: the order of lists, generated
 * ids, addresses, clocks and messages. Default values are left out, and so is everything next to an error code.
 */
final class Fields {
    /** The fields that identify an element of a list. */
    private static final Set<String> KEYS = Set.of(
            "name",
            "topic",
            "topicName",
            "topicId",
            "partition",
            "partitionIndex",
            "partitionId",
            "index",
            "groupId",
            "memberId",
            "key",
            "resourceName",
            "producerId",
            "mechanism",
            "batchIndex",
            "entityType",
            "user");

    private static final Set<String> IGNORED = Set.of(
            "errorMessage",
            "batchIndexErrorMessage",
            "host",
            "port",
            "clusterId",
            "documentation",
            "logDir",
            "partitionSize",
            "replicaDirectoryId");

    /** Only the sign of these is specified. */
    private static final Set<String> OPAQUE = Set.of(
            "producerId",
            "sessionId",
            "memberEpoch",
            "groupEpoch",
            "assignmentEpoch",
            "totalBytes",
            "usableBytes",
            "logEndOffset",
            "lastFetchTimestamp",
            "lastCaughtUpTimestamp");

    private static final Set<String> OPERATIONS = Set.of("authorizedOperations", "clusterAuthorizedOperations");
    private static final Set<String> TIMES = Set.of("timestamp", "logAppendTimeMs", "lastTimestamp");

    private static final Map<Class<?>, List<Field>> PROTOCOL_FIELDS = new ConcurrentHashMap<>();
    private static final Map<Class<?>, Map<String, Object>> DEFAULTS = new ConcurrentHashMap<>();
    private static final Pattern PRINTABLE = Pattern.compile("[!-<>-~]{0,40}");
    private static final Pattern MEMBER_SUFFIX = Pattern.compile("-\\p{XDigit}{8}-[-\\p{XDigit}]{27}");

    private final Names names;
    private final SortedMap<String, String> values = new TreeMap<>();

    private Fields(Names names) {
        this.names = names;
    }

    static SortedMap<String, String> of(@Nullable ApiMessage response, Names names) {
        Fields fields = new Fields(names);
        if (response == null) {
            fields.values.put("errorCode", "CONNECTION_CLOSED");
        } else {
            fields.addStruct("", response, false);
        }
        return fields.values;
    }

    private void addStruct(String path, Message struct, boolean isElement) {
        Map<String, Object> fields = changedFields(struct);
        if (fields.containsKey("errorCode")) {
            fields.keySet().retainAll(Set.of("errorCode", "recordErrors"));
        } else if (isElement) {
            fields.keySet().removeAll(KEYS);
        }
        fields.forEach((name, value) -> add(path, name, value));
        if (isElement && fields.isEmpty() && !isTopicOfPartitions(struct)) {
            values.put(path, "listed");
        }
    }

    /** Such an element only groups partitions. A broker may split it, or leave it out when it is empty. */
    private static boolean isTopicOfPartitions(Message struct) {
        Set<String> fields = allFields(struct).keySet();
        return fields.size() <= 3
                && (fields.contains("partitions")
                        || fields.contains("partitionResponses")
                        || fields.contains("partitionResult"));
    }

    private void add(String path, String name, @Nullable Object value) {
        if (value instanceof Collection<?> list && list.stream().anyMatch(Message.class::isInstance)) {
            Map<String, Integer> seen = new HashMap<>();
            for (Object element : list) {
                Message struct = (Message) element;
                String key = key(struct, name);
                int repeats = isTopicOfPartitions(struct) ? 0 : seen.merge(key, 1, Integer::sum) - 1;
                addStruct(path + key + "'".repeat(repeats) + "/", struct, true);
            }
        } else if (value instanceof Message struct) {
            addStruct(path + name + "/", struct, false);
        } else if (value instanceof MemoryRecords records) {
            Batches.describe(records, names).forEach((part, text) -> values.put(path + part, text));
        } else if (value instanceof Short code && name.endsWith("rrorCode")) {
            values.put(path + name, Errors.forCode(code).name());
        } else if (value instanceof Number number && OPAQUE.contains(name)) {
            values.put(path + name, number.longValue() < 0 ? number.toString() : "assigned");
        } else if (value instanceof Integer bits && OPERATIONS.contains(name)) {
            Stream.of(AclOperation.values())
                    .filter(operation -> (bits >> operation.code() & 1) == 1)
                    .forEach(operation -> values.put(path + name + "/" + operation, "allowed"));
        } else if (value instanceof Long time && TIMES.contains(name)) {
            values.put(path + name, names.describeTime(time));
        } else {
            values.put(path + name, text(value));
        }
    }

    private String key(Message element, String list) {
        List<String> keys = new ArrayList<>();
        allFields(element).forEach((name, value) -> {
            if (KEYS.contains(name) && value != null && !value.equals("") && !value.equals(Uuid.ZERO_UUID)) {
                keys.add(text(value));
            }
        });
        return keys.isEmpty() ? list : String.join(",", keys);
    }

    static String text(Object value, Names names) {
        return new Fields(names).text(value);
    }

    private String text(@Nullable Object value) {
        if (value instanceof Uuid id) {
            return names.describe(id);
        } else if (value instanceof Collection<?> list) {
            return list.stream().map(this::text).sorted().collect(Collectors.joining(",", "[", "]"));
        }
        String raw = value instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : String.valueOf(value);
        String text = MEMBER_SUFFIX.matcher(names.withoutPrefix(raw)).replaceAll("");
        return PRINTABLE.matcher(text).matches() ? text : digest(text);
    }

    static String digest(String text) {
        return "#" + Integer.toHexString(text.hashCode());
    }

    private static Map<String, Object> changedFields(Message struct) {
        Map<String, Object> defaults = DEFAULTS.computeIfAbsent(struct.getClass(), Fields::defaults);
        Map<String, Object> fields = allFields(struct);
        fields.entrySet()
                .removeIf(field -> IGNORED.contains(field.getKey())
                        || Objects.deepEquals(field.getValue(), defaults.get(field.getKey())));
        return fields;
    }

    private static Map<String, Object> defaults(Class<?> type) {
        try {
            return allFields((Message) type.getConstructor().newInstance());
        } catch (ReflectiveOperationException unexpected) {
            throw new IllegalStateException(unexpected);
        }
    }

    private static Map<String, Object> allFields(Message struct) {
        Map<String, Object> fields = new TreeMap<>();
        for (Field field : PROTOCOL_FIELDS.computeIfAbsent(struct.getClass(), Fields::protocolFields)) {
            try {
                fields.put(field.getName(), field.get(struct));
            } catch (IllegalAccessException unexpected) {
                throw new IllegalStateException(unexpected);
            }
        }
        return fields;
    }

    /** Kafka's generated classes keep the fields of the protocol package-private, and their own bookkeeping private. */
    private static List<Field> protocolFields(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .filter(field -> field.getModifiers() == 0 && field.trySetAccessible())
                .toList();
    }
}
