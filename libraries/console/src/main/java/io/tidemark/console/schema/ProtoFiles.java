// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the text of .proto files into descriptors. Protobuf's Java library has no parser for them, so Wire parses them, and
 * Protobuf resolves and checks the types. Options, services and extensions are left out.
 */
final class ProtoFiles {
    private static final Pattern MAP = Pattern.compile("map<([^,]+),(.+)>");
    private static final Set<String> SCALARS = Set.of(
            "double",
            "float",
            "int32",
            "int64",
            "uint32",
            "uint64",
            "sint32",
            "sint64",
            "fixed32",
            "fixed64",
            "sfixed32",
            "sfixed64",
            "bool",
            "string",
            "bytes");

    /** Confluent's serializers do not register this import, nor Google's. Kafka Connect's decimals use it. */
    private static final SchemaText DECIMAL = new SchemaText(
            "confluent/type/decimal.proto",
            "PROTOBUF",
            "syntax = \"proto3\"; package confluent.type;"
                    + " message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }");

    private final Map<String, FileDescriptor> byPath = new HashMap<>();
    private final FullNames names;

    ProtoFiles(FullNames names) throws UndecodableException {
        this.names = names;
        Stream.of(
                        AnyProto.getDescriptor(),
                        ApiProto.getDescriptor(),
                        DescriptorProtos.getDescriptor(),
                        DurationProto.getDescriptor(),
                        EmptyProto.getDescriptor(),
                        FieldMaskProto.getDescriptor(),
                        StructProto.getDescriptor(),
                        TimestampProto.getDescriptor(),
                        TypeProto.getDescriptor(),
                        WrappersProto.getDescriptor(),
                        CalendarPeriodProto.getDescriptor(),
                        ColorProto.getDescriptor(),
                        DateProto.getDescriptor(),
                        DateTimeProto.getDescriptor(),
                        DayOfWeekProto.getDescriptor(),
                        DecimalProto.getDescriptor(),
                        ExprProto.getDescriptor(),
                        FractionProto.getDescriptor(),
                        IntervalProto.getDescriptor(),
                        LatLngProto.getDescriptor(),
                        MoneyProto.getDescriptor(),
                        MonthProto.getDescriptor(),
                        PhoneNumberProto.getDescriptor(),
                        PostalAddressProto.getDescriptor(),
                        QuaternionProto.getDescriptor(),
                        TimeOfDayProto.getDescriptor())
                .forEach(file -> byPath.put(file.getName(), file));
        add(DECIMAL);
    }

    /** Every file that was added or is built in. */
    List<FileDescriptor> all() {
        return List.copyOf(byPath.values());
    }

    /** Adds a file after those that it imports. A missing import matters only if one of its types is used. */
    FileDescriptor add(SchemaText text) throws UndecodableException {
        FileDescriptor builtIn = byPath.get(text.name());
        if (builtIn != null) {
            return builtIn;
        }
        ProtoFileElement parsed = ProtoParser.Companion.parse(Location.Companion.get(text.name()), text.text());
        boolean isProto3 = parsed.getSyntax() == Syntax.PROTO_3;
        FileDescriptorProto.Builder file =
                FileDescriptorProto.newBuilder().setName(text.name()).setSyntax(isProto3 ? "proto3" : "proto2");
        if (parsed.getPackageName() != null) {
            file.setPackage(parsed.getPackageName());
        }
        List<FileDescriptor> imports = new ArrayList<>();
        for (String path : Stream.of(parsed.getImports(), parsed.getPublicImports(), parsed.getWeakImports())
                .flatMap(List::stream)
                .distinct()
                .filter(byPath::containsKey)
                .toList()) {
            if (parsed.getPublicImports().contains(path)) {
                file.addPublicDependency(imports.size());
            }
            file.addDependency(path);
            imports.add(byPath.get(path));
        }
        for (TypeElement type : parsed.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message, isProto3));
            } else if (type instanceof EnumElement constants) {
                file.addEnumType(constants(constants));
            }
        }
        FileDescriptorProto complete = file.build();
        names.addProtobuf(complete);
        try {
            FileDescriptor built = FileDescriptor.buildFrom(complete, imports.toArray(FileDescriptor[]::new));
            byPath.put(text.name(), built);
            return built;
        } catch (DescriptorValidationException invalid) {
            throw UndecodableException.of("cannot parse the schema", invalid);
        }
    }

    private static DescriptorProto message(MessageElement element, boolean isProto3) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(element.getName());
        // Declared types come before the entries of maps, since a record names its message by position.
        for (TypeElement type : element.getNestedTypes()) {
            if (type instanceof MessageElement nested) {
                message.addNestedType(message(nested, isProto3));
            } else if (type instanceof EnumElement constants) {
                message.addEnumType(constants(constants));
            }
        }
        for (OneOfElement oneOf : element.getOneOfs()) {
            oneOf.getFields().forEach(field -> addField(message, field).setOneofIndex(message.getOneofDeclCount()));
            message.addOneofDeclBuilder().setName(oneOf.getName());
        }
        for (FieldElement field : element.getFields()) {
            FieldDescriptorProto.Builder added = addField(message, field);
            if (isProto3 && field.getLabel() == Field.Label.OPTIONAL) {
                added.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName("_" + field.getName());
            }
        }
        // A schema that was printed from a descriptor declares the entries of its maps. Without both fields it is no
        // map.
        if (element.getOptions().stream()
                        .anyMatch(option -> option.getName().equals("map_entry")
                                && option.getValue().equals("true"))
                && message.getFieldList().stream()
                        .map(field -> field.getName() + field.getNumber())
                        .toList()
                        .equals(List.of("key1", "value2"))) {
            message.getOptionsBuilder().setMapEntry(true);
        }
        return message.build();
    }

    /** A required field becomes optional, so that a record without it can still be shown. */
    private static FieldDescriptorProto.Builder addField(DescriptorProto.Builder message, FieldElement element) {
        Matcher map = MAP.matcher(element.getType());
        String type = element.getType();
        if (map.matches()) {
            type = "_" + element.getName() + "Entry";
            DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName(type);
            entry.getOptionsBuilder().setMapEntry(true);
            typed(
                    entry.addFieldBuilder().setName("key").setNumber(1),
                    map.group(1).strip());
            typed(
                    entry.addFieldBuilder().setName("value").setNumber(2),
                    map.group(2).strip());
        }
        FieldDescriptorProto.Builder field =
                typed(message.addFieldBuilder().setName(element.getName()).setNumber(element.getTag()), type);
        return map.matches() || element.getLabel() == Field.Label.REPEATED
                ? field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
                : field;
    }

    private static FieldDescriptorProto.Builder typed(FieldDescriptorProto.Builder field, String type) {
        field.setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        return SCALARS.contains(type)
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }

    private static EnumDescriptorProto constants(EnumElement element) {
        EnumDescriptorProto.Builder constants = EnumDescriptorProto.newBuilder().setName(element.getName());
        element.getConstants()
                .forEach(constant ->
                        constants.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag()));
        return constants.build();
    }
}
