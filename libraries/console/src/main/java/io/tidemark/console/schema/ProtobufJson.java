// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.StringReader;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes Protobuf's JSON mapping, and under keys that start with {@code @} the valid data that the mapping drops or refuses.
 * Protobuf's printer writes every scalar and every well-known type; this class only descends into the messages.
 */
record ProtobufJson(JsonFormat.Printer printer, TypeRegistry types, boolean showsDecimals, JsonWriter out) {
    static final String DECIMAL = "confluent.type.Decimal";

    /** The files of the types that have a JSON form of their own. */
    private static final Set<String> WELL_KNOWN = Set.of(
            "google/protobuf/any.proto",
            "google/protobuf/duration.proto",
            "google/protobuf/field_mask.proto",
            "google/protobuf/struct.proto",
            "google/protobuf/timestamp.proto",
            "google/protobuf/wrappers.proto");

    /** Whether the JSON of this type has a place for an unknown field with this tag. */
    static boolean canMark(Descriptor type, int tag) {
        int wireType = WireFormat.getTagWireType(tag);
        return !isWellKnown(type)
                && !type.getOptions().getMapEntry()
                && wireType != WireFormat.WIRETYPE_START_GROUP
                && wireType != WireFormat.WIRETYPE_END_GROUP;
    }

    private static boolean isWellKnown(Descriptor type) {
        return WELL_KNOWN.contains(type.getFile().getName());
    }

    /** Writes nothing and returns false if a value is outside the mapping's range, such as a time after the year 9999. */
    boolean tryMapping(Message message) throws IOException {
        JsonReader mapped;
        try {
            mapped = print(message);
        } catch (IllegalArgumentException outOfRange) {
            return false;
        }
        JsonTextReader.copy(mapped, out, 0);
        return true;
    }

    /** The text is read again because the printer escapes the characters of HTML, which a search would not find. */
    private JsonReader print(MessageOrBuilder message) throws IOException {
        LimitedText text = new LimitedText();
        printer.appendTo(message, text);
        return new JsonReader(new StringReader(text.toString()));
    }

    void write(Message message) throws IOException {
        Descriptor type = message.getDescriptorForType();
        if (type.equals(Any.getDescriptor())) {
            packed(Any.parseFrom(message.toByteString()));
        } else if (isWellKnown(type)) {
            if (!tryMapping(message)) {
                out.beginObject().name("@invalid").value(type.getFullName());
                out.name("@fields")
                        .value(TextFormat.printer()
                                .emittingSingleLine(true)
                                .printToString(message)
                                .strip());
                out.endObject();
            }
        } else if (!showsDecimals || !type.getFullName().equals(DECIMAL) || !tryDecimal(message)) {
            out.beginObject();
            fields(message);
            out.endObject();
        }
    }

    private boolean tryDecimal(Message decimal) throws IOException {
        FieldDescriptor value = decimal.getDescriptorForType().findFieldByName("value");
        FieldDescriptor scale = decimal.getDescriptorForType().findFieldByName("scale");
        if (value != null
                && scale != null
                && decimal.getUnknownFields().isEmpty()
                && decimal.getField(value) instanceof ByteString digits
                && decimal.getField(scale) instanceof Integer places
                && !digits.isEmpty()
                && digits.size() <= PayloadReader.DECIMAL_BYTES_MAX) {
            out.jsonValue(PayloadReader.decimal(digits.toByteArray(), places));
            return true;
        }
        return false;
    }

    private void packed(Any any) throws IOException {
        out.beginObject();
        if (!any.equals(Any.getDefaultInstance())) {
            out.name("@type").value(any.getTypeUrl());
            Descriptor type = any.getTypeUrl().isEmpty() ? null : types.getDescriptorForTypeUrl(any.getTypeUrl());
            if (type == null) {
                out.name("@bytes").value(base64(any.getValue()));
            } else if (isWellKnown(type)) {
                out.name("value");
                write(DynamicMessage.parseFrom(type, any.getValue()));
            } else {
                fields(DynamicMessage.parseFrom(type, any.getValue()));
            }
        }
        out.endObject();
    }

    /** Merges the printer's scalars with the nested messages, in the order of their numbers. */
    private void fields(Message message) throws IOException {
        Descriptor type = message.getDescriptorForType();
        SortedMap<Integer, FieldDescriptor> nested = new TreeMap<>();
        Message.Builder scalars = message.toBuilder();
        for (FieldDescriptor field : message.getAllFields().keySet()) {
            FieldDescriptor element =
                    field.isMapField() ? field.getMessageType().findFieldByNumber(2) : field;
            if (element.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                nested.put(field.getNumber(), field);
                scalars.clearField(field);
            }
        }
        JsonReader printed = print(scalars.buildPartial());
        printed.beginObject();
        while (printed.hasNext()) {
            FieldDescriptor field = type.findFieldByName(printed.nextName());
            drain(message, nested.headMap(field.getNumber()));
            if (nested.containsKey(field.getNumber())) {
                printed.skipValue();
            } else {
                JsonTextReader.copy(printed, out.name(field.getName()), 0);
            }
        }
        drain(message, nested);
        unknown(message.getUnknownFields().asMap());
    }

    private void drain(Message message, SortedMap<Integer, FieldDescriptor> fields) throws IOException {
        for (FieldDescriptor field : fields.values()) {
            out.name(field.getName());
            Object value = message.getField(field);
            if (field.isMapField()) {
                out.beginObject();
                for (Object entry : (List<?>) value) {
                    entry((Message) entry);
                }
                out.endObject();
            } else if (field.isRepeated()) {
                out.beginArray();
                for (Object element : (List<?>) value) {
                    write((Message) element);
                }
                out.endArray();
            } else {
                write((Message) value);
            }
        }
        fields.clear();
    }

    private void entry(Message entry) throws IOException {
        FieldDescriptor key = entry.getDescriptorForType().findFieldByNumber(1);
        Object name = entry.getField(key);
        out.name(
                switch (key.getType()) {
                    case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) name);
                    case UINT64, FIXED64 -> Long.toUnsignedString((Long) name);
                    default -> name.toString();
                });
        write((Message) entry.getField(entry.getDescriptorForType().findFieldByNumber(2)));
    }

    private void unknown(Map<Integer, UnknownFieldSet.Field> fields) throws IOException {
        if (fields.isEmpty()) {
            return;
        }
        out.name("@unknown").beginArray();
        for (Map.Entry<Integer, UnknownFieldSet.Field> field : fields.entrySet()) {
            int number = field.getKey();
            for (long value : field.getValue().getVarintList()) {
                unknown(number, "varint", Long.toUnsignedString(value));
            }
            for (int value : field.getValue().getFixed32List()) {
                unknown(number, "fixed32", Integer.toUnsignedString(value));
            }
            for (long value : field.getValue().getFixed64List()) {
                unknown(number, "fixed64", Long.toUnsignedString(value));
            }
            for (ByteString value : field.getValue().getLengthDelimitedList()) {
                boolean isText =
                        value.isValidUtf8() && value.toStringUtf8().chars().noneMatch(Character::isISOControl);
                unknown(number, isText ? "text" : "bytes", isText ? value.toStringUtf8() : base64(value));
            }
        }
        out.endArray();
    }

    private void unknown(int number, String form, String value) throws IOException {
        out.beginObject().name("field").value(number).name(form).value(value).endObject();
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
