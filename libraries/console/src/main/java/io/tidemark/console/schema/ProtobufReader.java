// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.Any;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.Writer;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Reads Protobuf. The payload starts with the position of its message type in the file. */
final class ProtobufReader implements PayloadReader {
    /** An empty message takes two bytes in the record, and hundreds in memory. */
    static final int MESSAGES_MAX = 50_000;

    /** Each declared field costs time, and may cost memory, even if it is absent. So many count as one more message. */
    private static final int FIELDS_PER_MESSAGE = 32;

    private static final int NAME_CHARS_PER_MESSAGE = 128;

    /** The content of an Any is copied once more for each Any around it. */
    private static final int PACKED_BYTES_MAX = 4 * RecordDecoder.BYTES_MAX;

    private final boolean showsDecimals;
    private final FileDescriptor file;
    private final TypeRegistry types;
    private final JsonFormat.Printer printer;

    ProtobufReader(List<SchemaText> texts, FullNames names, boolean showsDecimals) throws UndecodableException {
        this.showsDecimals = showsDecimals;
        ProtoFiles files = new ProtoFiles(names);
        FileDescriptor last = null;
        for (SchemaText text : texts) {
            last = files.add(text);
        }
        file = Objects.requireNonNull(last);
        TypeRegistry.Builder registry = TypeRegistry.newBuilder();
        files.all().forEach(each -> registry.add(each.getMessageTypes()));
        types = registry.build();
        printer = JsonFormat.printer()
                .usingTypeRegistry(types)
                .preservingProtoFieldNames()
                .alwaysPrintFieldsWithNoPresence()
                .omittingInsignificantWhitespace();
    }

    @Override
    public String format() {
        return "Protobuf";
    }

    @Override
    public void toJson(byte[] bytes, int start, Writer out) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes, start, bytes.length - start);
        Descriptor type = typeOf(in);
        int from = start + in.getTotalBytesRead();
        Survey survey = new Survey();
        survey.check(type, in, 0);
        DynamicMessage message =
                DynamicMessage.parseFrom(type, CodedInputStream.newInstance(bytes, from, bytes.length - from));
        ProtobufJson json = new ProtobufJson(printer, types, showsDecimals, new JsonWriter(out));
        if (survey.isBeyondMapping || !json.tryMapping(message)) {
            json.write(message);
        }
    }

    /** A count and that many indexes, from the file down to a nested type. A count of zero means the first message. */
    private Descriptor typeOf(CodedInputStream in) throws IOException {
        int count = in.readSInt32();
        PayloadReader.checkDepth(count);
        Descriptor type = at(file.getMessageTypes(), count == 0 ? 0 : count < 0 ? -1 : in.readSInt32());
        for (int level = 1; level < count; level++) {
            type = at(type.getNestedTypes(), in.readSInt32());
        }
        return type;
    }

    private static Descriptor at(List<Descriptor> types, int index) throws UndecodableException {
        if (index < 0 || index >= types.size()) {
            throw new UndecodableException("it names a message type that the schema does not have");
        }
        return types.get(index);
    }

    /** Measures a message before it is parsed, and finds the fields that its JSON would silently lack. */
    private final class Survey {
        private int messages;
        private int packedBytes;
        private boolean isBeyondMapping;

        void check(Descriptor type, CodedInputStream in, int depth) throws IOException {
            PayloadReader.checkDepth(depth);
            count(1 + type.getFieldCount() / FIELDS_PER_MESSAGE);
            if (type.equals(Any.getDescriptor())) {
                checkPacked(Any.parseFrom(in), depth);
                return;
            } else if (type.getFullName().equals(Any.getDescriptor().getFullName())) {
                throw new UndecodableException("the schema defines its own " + type.getFullName());
            }
            isBeyondMapping |= showsDecimals && type.getFullName().equals(ProtobufJson.DECIMAL);
            Set<FieldDescriptor> seen = new HashSet<>();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
                if (field == null && ProtobufJson.canMark(type, tag)) {
                    isBeyondMapping = true;
                    count(1);
                    in.skipField(tag);
                } else if (field == null || !fits(field, WireFormat.getTagWireType(tag))) {
                    throw new UndecodableException("it does not match the schema: " + type.getFullName()
                            + " has no such field " + WireFormat.getTagFieldNumber(tag));
                } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    // The parser would merge the occurrences, and could form an Any that was never measured.
                    if (!field.isRepeated() && !seen.add(field)) {
                        throw new UndecodableException("it has " + field.getFullName() + " more than once");
                    }
                    int outer = in.pushLimit(in.readRawVarint32());
                    check(field.getMessageType(), in, depth + 1);
                    in.popLimit(outer);
                } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
                    checkConstants(field, tag, in);
                } else {
                    in.skipField(tag);
                }
            }
        }

        private void count(int more) throws UndecodableException {
            messages += more;
            if (messages > MESSAGES_MAX) {
                throw new UndecodableException("it has more than " + MESSAGES_MAX
                        + " nested messages, unknown fields and unknown enum values");
            }
        }

        /** The parser builds a descriptor for each unknown number, which is as large as a message. */
        private void checkConstants(FieldDescriptor field, int tag, CodedInputStream in) throws IOException {
            if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                checkConstant(field, in.readEnum());
                return;
            }
            int outer = in.pushLimit(in.readRawVarint32());
            while (!in.isAtEnd()) {
                checkConstant(field, in.readEnum());
            }
            in.popLimit(outer);
        }

        private void checkConstant(FieldDescriptor field, int number) throws UndecodableException {
            if (field.getEnumType().findValueByNumber(number) == null) {
                // A closed enum keeps the number among the unknown fields.
                isBeyondMapping |= field.legacyEnumFieldTreatedAsClosed();
                // The descriptor's names repeat the enum's.
                count(1 + field.getEnumType().getFullName().length() / NAME_CHARS_PER_MESSAGE);
            }
        }

        private void checkPacked(Any any, int depth) throws IOException {
            packedBytes += any.getValue().size();
            if (packedBytes > PACKED_BYTES_MAX) {
                throw new UndecodableException(
                        "its nested values of type Any add up to more than " + (PACKED_BYTES_MAX >> 20) + " MiB");
            } else if (!any.getTypeUrl().isEmpty()) {
                Descriptor packed = types.getDescriptorForTypeUrl(any.getTypeUrl());
                if (packed == null) {
                    isBeyondMapping = true;
                } else {
                    check(packed, any.getValue().newCodedInput(), depth + 1);
                }
            }
        }

        private static boolean fits(FieldDescriptor field, int wireType) {
            return wireType == field.getLiteType().getWireType()
                    || (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED);
        }
    }
}
