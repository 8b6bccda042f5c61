// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;

/**
 * Measures the names of a schema before a library builds them. Each repeats its namespace, so their size can be the square of
 * the schema's.
 */
final class FullNames {
    static final int CHARS_MAX = 16_000_000;

    /** The limit of Avro's own parser. */
    private static final int JSON_DEPTH_MAX = 1_000;

    private long chars;
    private int longestAvroName;

    /** An upper bound for the characters that namespaces have added so far. */
    int chars() {
        return (int) chars;
    }

    /** Any string may be a name in the longest namespace. */
    void addAvro(String schema) throws IOException {
        JsonReader in = new JsonReader(new StringReader(schema));
        in.setStrictness(Strictness.LENIENT);
        in.setNestingLimit(JSON_DEPTH_MAX);
        long strings = 0;
        String key = "";
        for (JsonToken token = in.peek(); token != JsonToken.END_DOCUMENT; token = in.peek()) {
            switch (token) {
                case BEGIN_OBJECT -> in.beginObject();
                case END_OBJECT -> in.endObject();
                case BEGIN_ARRAY -> in.beginArray();
                case END_ARRAY -> in.endArray();
                case NAME -> key = in.nextName();
                case STRING -> {
                    int length = in.nextString().length();
                    strings++;
                    if (key.equals("name") || key.equals("namespace")) {
                        longestAvroName = Math.max(longestAvroName, length);
                    }
                }
                default -> in.skipValue();
            }
        }
        add(strings * longestAvroName);
    }

    void addProtobuf(FileDescriptorProto file) throws UndecodableException {
        String scope = file.getPackage();
        // Each part of a package is a package too.
        add(scope.length() * scope.chars().filter(c -> c == '.').count());
        addTypes(scope.length(), file.getMessageTypeList(), file.getEnumTypeList());
    }

    private void addTypes(long scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums)
            throws UndecodableException {
        for (EnumDescriptorProto type : enums) {
            add((scope + type.getName().length()) * (1 + type.getValueCount()));
        }
        for (DescriptorProto type : messages) {
            long inner = scope + 1 + type.getName().length();
            add(inner * (1 + type.getFieldCount() + type.getOneofDeclCount()));
            addTypes(inner, type.getNestedTypeList(), type.getEnumTypeList());
        }
    }

    private void add(long more) throws UndecodableException {
        chars += more;
        if (chars > CHARS_MAX) {
            throw new UndecodableException("the schema's full names may exceed " + CHARS_MAX + " characters");
        }
    }
}
