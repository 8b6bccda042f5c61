// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import com.google.protobuf.ByteString;
import io.tidemark.text.HostPort;
import io.tidemark.tls.ClientTls;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * Calls any Kafka API in the newest version that the broker serves. A request is a list of {@code field=value}, which applies
 * at any depth. Other fields are null, empty or zero, and an array has one element unless it is {@code []} or {@code null}.
 */
final class KafkaCaller implements AutoCloseable {
    private static final Pattern ERROR = Pattern.compile("rrorCode=(-?\\d+)");

    private final Socket socket;
    private final Uuid topicId;
    private final Map<String, RequestHeader> apis = new TreeMap<>();

    KafkaCaller(String address, ClientTls tls, ByteString topicId) throws IOException {
        HostPort broker = HostPort.parse(address);
        ByteBuffer id = topicId.asReadOnlyByteBuffer();
        this.topicId = new Uuid(id.getLong(), id.getLong());
        socket = tls.jdkContext().getSocketFactory().createSocket(broker.host(), broker.port());
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        var versions =
                (ApiVersionsResponse) exchange(new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "", 0), Map.of());
        for (var api : versions.data().apiKeys()) {
            ApiKeys key = ApiKeys.forId(api.apiKey());
            apis.put(key.name, new RequestHeader(key, api.maxVersion(), "", 0));
        }
    }

    Set<String> apis() {
        return apis.keySet();
    }

    /** Returns the response as text, with the names of its errors and the values of its records. */
    String call(String api, String request) throws IOException {
        Map<String, String> fields = Pattern.compile("(\\w+)=(\\S+)")
                .matcher(request)
                .results()
                .collect(Collectors.toMap(pair -> pair.group(1), pair -> pair.group(2)));
        AbstractResponse parsed = exchange(Objects.requireNonNull(apis.get(api), api), fields);
        StringBuilder response = new StringBuilder(parsed.data().toString());
        if (parsed instanceof FetchResponse fetched) {
            for (var topic : fetched.data().responses()) {
                topic.partitions().forEach(partition -> FetchResponse.recordsOrFail(partition)
                        .records()
                        .forEach(record -> response.append(' ').append(StandardCharsets.UTF_8.decode(record.value()))));
            }
        }
        return ERROR.matcher(response).replaceAll(code -> "rror=" + Errors.forCode(Short.parseShort(code.group(1))));
    }

    private AbstractResponse exchange(RequestHeader header, Map<String, String> fields) throws IOException {
        Struct body = struct(header.apiKey().messageType.requestSchemas()[header.apiVersion()], fields);
        int size = header.size() + body.sizeOf();
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + size).putInt(size);
        header.data().write(new ByteBufferAccessor(frame), sized(header), header.headerVersion());
        body.writeTo(frame);
        socket.getOutputStream().write(frame.array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }

    private static ObjectSerializationCache sized(RequestHeader header) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        header.data().size(cache, header.headerVersion());
        return cache;
    }

    private Struct struct(Schema schema, Map<String, String> fields) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, value(field.def.type, fields.getOrDefault(field.def.name, ""), fields));
        }
        return struct;
    }

    private @Nullable Object value(Type type, String text, Map<String, String> fields) {
        if (text.equals("null") || (text.isEmpty() && type.isNullable() && !type.isArray())) {
            return null;
        } else if (type.isArray()) {
            return text.equals("[]")
                    ? new Object[0]
                    : new Object[] {value(type.arrayElementType().orElseThrow(), text, fields)};
        } else if (type instanceof Schema schema) {
            return struct(schema, fields);
        } else if (type instanceof TaggedFields) {
            return new TreeMap<>();
        }
        String number = text.isEmpty() ? "0" : text;
        return switch (type.toString().replaceAll(".*_", "")) {
            case "STRING" -> text;
            case "BOOLEAN" -> Boolean.valueOf(text);
            case "INT8" -> Byte.valueOf(number);
            case "INT16" -> Short.valueOf(number);
            case "INT32" -> Integer.valueOf(number);
            case "INT64" -> Long.valueOf(number);
            case "FLOAT64" -> Double.valueOf(number);
            case "UUID" -> text.isEmpty() ? Uuid.ZERO_UUID : text.equals("$ID") ? topicId : Uuid.fromString(text);
            case "RECORDS" -> records(text);
            case "BYTES" -> ByteBuffer.allocate(0);
            default -> throw new IllegalArgumentException("no value for " + type);
        };
    }

    /** The value {@code transactional} is written by a producer that no coordinator knows. */
    private static MemoryRecords records(String value) {
        SimpleRecord record = new SimpleRecord(value.getBytes(StandardCharsets.UTF_8));
        return value.equals("transactional")
                ? MemoryRecords.withTransactionalRecords(Compression.NONE, 999_999, (short) 0, 0, record)
                : MemoryRecords.withRecords(Compression.NONE, record);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
