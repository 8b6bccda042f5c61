// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import com.google.gson.stream.JsonWriter;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Reads Avro. Values go from Avro's decoder straight to the output: its datum reader would allocate whatever a length in the
 * record claims, and load the classes that a schema names.
 */
final class AvroReader implements PayloadReader {
    private final Schema root;

    AvroReader(List<SchemaText> texts, FullNames names) throws IOException {
        // The registry has accepted the schema, perhaps with an older version of Avro.
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        Schema last = null;
        for (SchemaText text : texts) {
            names.addAvro(text.text());
            last = parser.parse(text.text());
        }
        root = Objects.requireNonNull(last);
    }

    @Override
    public String format() {
        return "Avro";
    }

    @Override
    public void toJson(byte[] bytes, int start, Writer out) throws IOException {
        Walk walk = new Walk(new ByteArrayInputStream(bytes, start, bytes.length - start), new JsonWriter(out));
        try {
            if (root.getType() == Schema.Type.BYTES) {
                // Confluent's serializer writes these without a length.
                walk.binary(root, walk.take(bytes.length - start));
            } else {
                walk.value(root, 0);
            }
        } catch (EOFException cut) {
            throw new UndecodableException("it does not match the schema: it ends too early");
        }
        if (walk.rest.available() > 0) {
            throw new UndecodableException(
                    "it does not match the schema: " + walk.rest.available() + " bytes are left");
        }
    }

    private static final class Walk {
        private final ByteArrayInputStream rest;
        private final BinaryDecoder in;
        private final JsonWriter out;
        private final IdentityHashMap<Schema, Long> recordTypes = new IdentityHashMap<>();

        Walk(ByteArrayInputStream rest, JsonWriter out) {
            this.rest = rest;
            this.in = DecoderFactory.get().directBinaryDecoder(rest, null);
            this.out = out;
        }

        void value(Schema schema, int depth) throws IOException {
            PayloadReader.checkDepth(depth);
            switch (schema.getType()) {
                case RECORD -> fields(schema, false, depth);
                case ARRAY -> {
                    out.beginArray();
                    for (long count = in.readArrayStart(); count > 0; count = count == 1 ? in.arrayNext() : count - 1) {
                        value(schema.getElementType(), depth + 1);
                    }
                    out.endArray();
                }
                case MAP -> {
                    out.beginObject();
                    for (long count = in.readMapStart(); count > 0; count = count == 1 ? in.mapNext() : count - 1) {
                        out.name(string());
                        value(schema.getValueType(), depth + 1);
                    }
                    out.endObject();
                }
                case UNION -> branch(schema, depth);
                case ENUM -> out.value(schema.getEnumSymbols().get(in.readEnum()));
                case FIXED -> binary(schema, take(schema.getFixedSize()));
                case BYTES -> binary(schema, take(in.readLong()));
                case STRING -> out.value(string());
                case INT -> whole(schema, in.readInt());
                case LONG -> whole(schema, in.readLong());
                case FLOAT -> real(in.readFloat());
                case DOUBLE -> real(in.readDouble());
                case BOOLEAN -> out.value(in.readBoolean());
                case NULL -> out.nullValue();
            }
        }

        private void fields(Schema record, boolean named, int depth) throws IOException {
            out.beginObject();
            if (named) {
                out.name("@type").value(record.getFullName());
            }
            for (Schema.Field field : record.getFields()) {
                out.name(field.name());
                value(field.schema(), depth + 1);
            }
            out.endObject();
        }

        /** A union cannot hold a union, so this is no further level. Records of several types may have the same fields. */
        private void branch(Schema union, int depth) throws IOException {
            Schema branch = union.getTypes().get(in.readIndex());
            if (isRecord(branch)) {
                long records = recordTypes.computeIfAbsent(
                        union,
                        same -> union.getTypes().stream().filter(Walk::isRecord).count());
                fields(branch, records > 1, depth);
            } else {
                value(branch, depth);
            }
        }

        private static boolean isRecord(Schema schema) {
            return schema.getType() == Schema.Type.RECORD;
        }

        private String string() throws IOException {
            return new String(take(in.readLong()), StandardCharsets.UTF_8);
        }

        byte[] take(long length) throws IOException {
            if (length < 0 || length > rest.available()) {
                throw new EOFException();
            }
            return rest.readNBytes((int) length);
        }

        void binary(Schema schema, byte[] bytes) throws IOException {
            if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                    && bytes.length > 0
                    && bytes.length <= DECIMAL_BYTES_MAX) {
                out.jsonValue(PayloadReader.decimal(bytes, decimal.getScale()));
            } else if (schema.getLogicalType() instanceof LogicalTypes.Uuid && bytes.length == 2 * Long.BYTES) {
                ByteBuffer halves = ByteBuffer.wrap(bytes);
                out.value(new UUID(halves.getLong(), halves.getLong()).toString());
            } else {
                out.value(Base64.getEncoder().encodeToString(bytes));
            }
        }

        private void whole(Schema schema, long number) throws IOException {
            LogicalType type = schema.getLogicalType();
            switch (type == null ? "" : type.getName()) {
                case "date" -> out.value(LocalDate.ofEpochDay(number).toString());
                case "timestamp-millis" ->
                    out.value(Instant.ofEpochMilli(number).toString());
                case "timestamp-micros" ->
                    out.value(Instant.EPOCH.plus(number, ChronoUnit.MICROS).toString());
                case "timestamp-nanos" ->
                    out.value(Instant.EPOCH.plusNanos(number).toString());
                case "local-timestamp-millis" -> local(number, ChronoUnit.MILLIS);
                case "local-timestamp-micros" -> local(number, ChronoUnit.MICROS);
                case "local-timestamp-nanos" -> local(number, ChronoUnit.NANOS);
                case "time-millis" -> timeOfDay(number, ChronoUnit.MILLIS);
                case "time-micros" -> timeOfDay(number, ChronoUnit.MICROS);
                default -> out.value(number);
            }
        }

        private void local(long number, ChronoUnit unit) throws IOException {
            out.value(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                    Instant.EPOCH.plus(number, unit).atOffset(ZoneOffset.UTC)));
        }

        /** A number outside the day stays a number, as in a column of MySQL's TIME. */
        private void timeOfDay(long number, ChronoUnit unit) throws IOException {
            if (number >= 0 && number < Duration.ofDays(1).dividedBy(unit.getDuration())) {
                out.value(DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(number, unit)));
            } else {
                out.value(number);
            }
        }

        /** JSON has no number for infinity or NaN. */
        private void real(Number number) throws IOException {
            if (Double.isFinite(number.doubleValue())) {
                out.value(number);
            } else {
                out.value(number.toString());
            }
        }
    }
}
