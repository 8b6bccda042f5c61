// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Timestamp;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import org.apache.avro.Conversion;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;

/** What the readers show, beside what the formats' own libraries read from the same bytes. */
class PayloadReadersTest {
    private static final SchemaText ORDER = new SchemaText("", "PROTOBUF", """
            syntax = "proto3";
            import "confluent/type/decimal.proto";
            import "google/protobuf/any.proto";
            import "google/protobuf/struct.proto";
            import "google/protobuf/timestamp.proto";
            message Order {
              repeated Item items = 1; uint64 id = 2; map<uint32, Item> by_shelf = 3; google.protobuf.Any extra = 4;
              google.protobuf.Timestamp at = 5; confluent.type.Decimal total = 6; map<string, double> rates = 7;
              oneof payer { string card = 8; Item voucher = 9; } google.protobuf.Struct notes = 10; reserved 15;
            }
            message Item { string name = 1; repeated Item parts = 2; }""");

    @Test
    void avrosTimesAndUuidsAreWhatItsConversionsRead() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            agrees("int", new TimeConversions.TimeMillisConversion(), random.nextInt(86_400_000), LocalTime::parse);
            agrees(
                    "long",
                    new TimeConversions.TimeMicrosConversion(),
                    random.nextLong(86_400_000_000L),
                    LocalTime::parse);
            long time = random.nextLong() >> random.nextInt(2, 64);
            agrees("long", new TimeConversions.LocalTimestampMillisConversion(), time, LocalDateTime::parse);
            agrees("long", new TimeConversions.LocalTimestampMicrosConversion(), time, LocalDateTime::parse);
            agrees("long", new TimeConversions.LocalTimestampNanosConversion(), time, LocalDateTime::parse);
            byte[] id = new byte[16];
            random.nextBytes(id);
            agrees(
                    "fixed','name':'Id','size':16,'doc':'",
                    new Conversions.UUIDConversion(),
                    new GenericData.Fixed(null, id),
                    UUID::fromString);
        }
        assertThat(avro(schema("{'type':'int','logicalType':'time-millis'}"), 0))
                .isEqualTo("'00:00:00'");
        assertThat(avro(schema("{'type':'int','logicalType':'time-millis'}"), 86_400_000))
                .isEqualTo("86400000");
    }

    private static void agrees(String type, Conversion<?> conversion, Object stored, Function<String, Object> parser)
            throws IOException {
        Schema schema = schema("{'type':'" + type + "','logicalType':'" + conversion.getLogicalTypeName() + "'}");
        GenericData data = new GenericData();
        data.addLogicalTypeConversion(conversion);
        Object read = new GenericDatumReader<>(schema, schema, data)
                .read(null, DecoderFactory.get().binaryDecoder(encode(schema, stored), null));

        assertThat(parser.apply(avro(schema, stored).replace("'", "")))
                .as("%s %s", schema, stored)
                .isEqualTo(read);
    }

    @Test
    void aRecordIsNamedOnlyInAUnionOfSeveral() throws IOException {
        String event = "{'type':'record','name':'bank.%s','fields':[{'name':'account','type':'string'}]}";
        Schema events = schema("['null'," + event.replace("%s", "Opened") + "," + event.replace("%s", "Closed") + "]");
        Schema optional = schema("['null','string'," + event.replace("%s", "Closed") + "]");
        Object closed = new GenericRecordBuilder(events.getTypes().get(2))
                .set("account", "a-17")
                .build();

        assertThat(avro(events, closed)).isEqualTo("{'@type':'bank.Closed','account':'a-17'}");
        assertThat(avro(optional, closed)).isEqualTo("{'account':'a-17'}");
    }

    @Test
    void theKnownFieldsBesideAnUnknownOneAreWhatProtobufPrints() throws IOException {
        Descriptor order = new ProtoFiles(new FullNames()).add(ORDER).findMessageTypeByName("Order");
        TypeRegistry types = TypeRegistry.newBuilder().add(order).build();
        for (String json : List.of(
                "{}",
                "{'items':[{'name':'<a>','parts':[{}]},{}],'id':'18446744073709551615','by_shelf':{'4294967295':{}}}",
                "{'extra':{'@type':'x/Item','name':'b'},'at':'2024-01-01T00:00:00.5Z','card':'','rates':{'a':'NaN'}}",
                "{'extra':{'@type':'x/google.protobuf.Timestamp','value':'2024-01-01T00:00:00Z'},'voucher':{}}",
                "{'extra':{},'total':{'value':'B88=','scale':2},'notes':{'a':[null,1.5,{'b':true}]}}")) {
            DynamicMessage.Builder written = DynamicMessage.newBuilder(order);
            JsonFormat.parser().usingTypeRegistry(types).merge(json.replace('\'', '"'), written);
            ByteString newer = written.build().toByteString().concat(ByteString.fromHex("7a026869"));
            String printed = JsonParser.parseString(JsonFormat.printer()
                            .usingTypeRegistry(types)
                            .preservingProtoFieldNames()
                            .alwaysPrintFieldsWithNoPresence()
                            .print(DynamicMessage.parseFrom(order, newer)))
                    .toString()
                    .replace('"', '\'');

            assertThat(protobuf(written.build().toByteString(), false)).isEqualTo(printed);
            assertThat(protobuf(newer, false))
                    .isEqualTo(printed.replaceFirst("}$", ",'@unknown':[{'field':15,'text':'hi'}]}"));
        }
    }

    @Test
    void whatTheMappingRefusesIsMarkedInPlace() throws IOException {
        Any foreign = Any.newBuilder()
                .setTypeUrl("x/Refund")
                .setValue(ByteString.fromHex("0801"))
                .build();
        Timestamp millis = Timestamp.newBuilder().setSeconds(1_700_000_000_000L).build();

        assertThat(protobuf(field(4, foreign.toByteString()), false))
                .contains("'extra':{'@type':'x/Refund','@bytes':'CAE='}");
        assertThat(protobuf(field(5, millis.toByteString()), false))
                .contains(
                        "'id':'0'", "'at':{'@invalid':'google.protobuf.Timestamp','@fields':'seconds: 1700000000000'}");
        assertThat(protobuf(field(1, ByteString.fromHex("1d01000000" + "2201ff")), false))
                .contains("'parts':[],'@unknown':[{'field':3,'fixed32':'1'},{'field':4,'bytes':'/w=='}]}]");

        SchemaText closed = new SchemaText("", "PROTOBUF", "message M { optional E e = 1; } enum E { A = 0; }");
        assertThat(json(new ProtobufReader(List.of(closed), new FullNames(), false), new byte[] {0, 8, 7}))
                .isEqualTo("{'@unknown':[{'field':1,'varint':'7'}]}");
    }

    @Test
    void aDecimalOfKafkaConnectIsANumberOnlyForDisplay() throws IOException {
        ByteString total = field(6, ByteString.fromHex("0a0207cf" + "1026" + "1802"));

        assertThat(protobuf(total, true)).contains("'total':19.99");
        assertThat(protobuf(total, false)).contains("'total':{'value':'B88=','precision':38,'scale':2}");
    }

    @Test
    void smallDecimalsHaveNoExponent() throws IOException {
        Schema amount = schema("['null',{'type':'bytes','logicalType':'decimal','precision':38,'scale':8}]");

        assertThat(avro(amount, ByteBuffer.wrap(new byte[] {0}))).isEqualTo("0.00000000");
        assertThat(avro(amount, ByteBuffer.wrap(new byte[] {25}))).isEqualTo("0.00000025");
        assertThat(protobuf(field(6, ByteString.fromHex("0a0119" + "1808")), true))
                .contains("'total':0.00000025");
        assertThat(protobuf(field(6, ByteString.fromHex("0a0119" + "18ffffffff07")), true))
                .contains("'total':2.5E-2147483646");
    }

    @Test
    void aMapWhoseEntryIsDeclaredIsAnObject() throws IOException {
        SchemaText declared = new SchemaText("", "PROTOBUF", """
                syntax = "proto3";
                message M {
                  repeated TagsEntry tags = 1;
                  message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; }
                }""");

        assertThat(json(
                        new ProtobufReader(List.of(declared), new FullNames(), false),
                        ByteString.fromHex("00" + "0a05" + "0a0161" + "1007").toByteArray()))
                .isEqualTo("{'tags':{'a':7}}");
    }

    private static ByteString field(int number, ByteString content) {
        return ByteString.copyFrom(new byte[] {(byte) (number << 3 | 2), (byte) content.size()})
                .concat(content);
    }

    private static String protobuf(ByteString order, boolean showsDecimals) throws IOException {
        return json(
                new ProtobufReader(List.of(ORDER), new FullNames(), showsDecimals),
                ByteString.fromHex("00").concat(order).toByteArray());
    }

    private static Schema schema(String text) {
        return new Schema.Parser().parse(text.replace('\'', '"'));
    }

    private static byte[] encode(Schema schema, Object value) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema).write(value, EncoderFactory.get().directBinaryEncoder(out, null));
        return out.toByteArray();
    }

    private static String avro(Schema schema, Object value) throws IOException {
        return json(
                new AvroReader(List.of(new SchemaText("", "AVRO", schema.toString())), new FullNames()),
                encode(schema, value));
    }

    private static String json(PayloadReader reader, byte[] bytes) throws IOException {
        LimitedText json = new LimitedText();
        reader.toJson(bytes, 0, json);
        return json.toString().replace('"', '\'');
    }
}
