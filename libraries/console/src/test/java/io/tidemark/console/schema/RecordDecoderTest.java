// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RecordDecoderTest {
    private static final String ADDRESS =
            "{'type':'record','name':'Address','namespace':'shop','fields':[{'name':'city','type':'string'}]}"
                    .replace('\'', '"');
    private static final String ORDER = """
            {"type":"record","name":"Order","namespace":"shop","fields":[
              {"name":"id","type":"long"}, {"name":"to","type":["null","Address"]},
              {"name":"tags","type":{"type":"array","items":"string"}},
              {"name":"rates","type":{"type":"map","values":"double"}},
              {"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","PAID"]}},
              {"name":"total","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
              {"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}}]}""";
    private static final String NODE = """
            syntax = "proto3";
            import "google/protobuf/any.proto";
            message Node { repeated Node children = 1; google.protobuf.Any any = 2; string text = 3; }""";

    private final StubRegistry registry = new StubRegistry();
    private final AtomicLong clockMs = new AtomicLong();
    private final RecordDecoder decoder = decoder(Duration.ofMinutes(1));

    RecordDecoderTest() throws IOException {}

    @AfterEach
    void stop() {
        registry.close();
    }

    @Test
    void decodesAvroWithAReferenceAndLogicalTypes() throws IOException {
        registry.subject("shop address", "AVRO", ADDRESS);
        registry.schema(1, "AVRO", ORDER, "shop address");
        byte[] order = avroOrder();

        assertThat(json(1, order))
                .isEqualTo("{'id':9223372036854775807,'to':{'city':'<Köln>'},'tags':['a','b'],'rates':{'x':'NaN'},"
                        + "'state':'PAID','total':12.34,'at':'1970-01-01T00:00:01.500Z'}");
        assertThat(json(1, order)).isNotEmpty();
        assertThat(registry.requests)
                .containsExactly(
                        StubRegistry.PREFIX + "/schemas/ids/1",
                        StubRegistry.PREFIX + "/subjects/shop%20address/versions/1");
        assertThat(registry.authorization).isEqualTo("Basic dXNlcjpzZWNyZXQ=");
    }

    @Test
    void decodesProtobufWithImportsAndANestedType() {
        registry.subject(
                "shop/item.proto",
                "PROTOBUF",
                "syntax = 'proto2'; package shop; message Item { required sint32 n = 1; }");
        registry.schema(1, "PROTOBUF", """
                syntax = "proto3";
                package shop.orders;
                import "confluent/meta.proto";
                import "google/protobuf/timestamp.proto";
                import "shop/item.proto";
                enum State { NEW = 0; PAID = 1; }
                message First { string note = 1 [(confluent.field_meta) = { doc: "any" }]; }
                message Outer {
                  map<string, int32> before = 1;
                  message Order {
                    map<string, Item> items = 1; google.protobuf.Timestamp at = 2; State state = 3;
                    optional int32 rank = 4; oneof payer { string card = 5; int64 account = 6; } repeated int32 sizes = 7;
                  }
                }""", "shop/item.proto");

        assertThat(json(1, hex("00 0a033c623e"))).isEqualTo("{'note':'<b>'}");
        assertThat(json(1, hex("040200 0a070a016112020803 12020801 1801 2000 3007 3a020102")))
                .isEqualTo(
                        "{'items':{'a':{'n':-2}},'at':'1970-01-01T00:00:01Z','state':'PAID','rank':0,'account':'7','sizes':[1,2]}");
        assertThat(problem(1, hex("0208"))).contains("message type");
        assertThat(json(1, hex("00 1001"))).isEqualTo("{'note':'','@unknown':[{'field':2,'varint':'1'}]}");
        assertThat(problem(1, hex("00 0801"))).contains("no such field 1");
    }

    @Test
    void jsonKeepsItsNumbersAndNeedsNoReference() {
        registry.schema(1, "JSON", "{\"$ref\":\"other.json\"}", "other.json");

        assertThat(json(1, "{ \"a\":\n[1.10, 12345678901234567890, null] }".getBytes(UTF_8)))
                .isEqualTo("{'a':[1.10,12345678901234567890,null]}");
        assertThat(problem(1, "{} {}".getBytes(UTF_8))).contains("not valid JSON");
        assertThat(problem(1, "[".repeat(100).getBytes(UTF_8))).contains("levels deep");
        assertThat(registry.requests).hasSize(1);
    }

    @Test
    void otherDataNamesNoSchema() {
        assertThat(decoder.value("orders", null)).isNull();
        assertThat(decoder.value("orders", "plain text".getBytes(UTF_8))).isNull();
        assertThat(decoder.key("orders", ByteBuffer.allocate(8).putLong(42).array()))
                .isNull();
        assertThat(RecordDecoder.NONE.value("orders", framed(1, new byte[1]))).isNull();
        assertThat(registry.requests).isEmpty();
    }

    @Test
    void aSmallAvroRecordCannotClaimMuchMemoryOrTime() {
        registry.schema(1, "AVRO", "{\"type\":\"array\",\"items\":\"null\"}");
        registry.schema(2, "AVRO", "\"string\"");
        registry.schema(3, "AVRO", "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"r\",\"type\":\"R\"}]}");

        assertThat(problem(1, hex("80dac409"))).contains("longer than");
        assertThat(problem(2, hex("feffffff07"))).contains("ends too early");
        assertThat(problem(2, hex("026162"))).contains("bytes are left");
        assertThat(problem(2, new byte[RecordDecoder.BYTES_MAX])).contains("larger than");
        assertThat(problem(3, new byte[0])).contains("levels deep");
    }

    @Test
    void aProtobufRecordIsLimitedInDepthAndInMessagesAlsoInsideAnAny() {
        registry.schema(1, "PROTOBUF", NODE);
        ByteString nested = ByteString.fromHex("1a0178");
        assertThat(json(1, first(packed(nested)))).contains("'any':{'@type':'x/Node'", "'text':'x'");
        for (int i = 0; i < 40; i++) {
            nested = packed(nested);
        }

        assertThat(problem(1, first(nested))).contains("levels deep");
        assertThat(problem(1, first(packed(ByteString.fromHex("0a00".repeat(ProtobufReader.MESSAGES_MAX))))))
                .contains("nested messages");
    }

    @Test
    void absentFieldsOfAWideMessageCountTowardsTheLimit() {
        StringBuilder wide = new StringBuilder("message List { repeated Wide items = 1; } message Wide {");
        for (int tag = 1; tag <= 1_000; tag++) {
            wide.append(" optional int32 f")
                    .append(tag)
                    .append(" = ")
                    .append(tag)
                    .append(';');
        }
        registry.schema(1, "PROTOBUF", wide + " }");

        assertThat(json(1, hex("00 0a00 0a020801"))).isEqualTo("{'items':[{},{'f1':1}]}");
        assertThat(problem(1, hex("00" + "0a00".repeat(2_000)))).contains("nested messages");
    }

    @Test
    void aProtobufRecordCannotHideItsSizeFromTheLimits() {
        registry.schema(1, "PROTOBUF", NODE);
        registry.schema(2, "PROTOBUF", "syntax = 'proto3'; message M { repeated E e = 1; } enum E { A = 0; }");
        registry.schema(
                3, "PROTOBUF", "syntax = 'proto3'; package google.protobuf; message Any { repeated Any a = 3; }");
        ByteString copied = field(3, ByteString.copyFromUtf8("x".repeat(1 << 20)));
        for (int i = 0; i < 10; i++) {
            copied = packed(copied);
        }
        ByteString many = ByteString.fromHex("0a00".repeat(ProtobufReader.MESSAGES_MAX));
        ByteString split = packed(ByteString.EMPTY).concat(field(2, field(2, many)));

        assertThat(problem(1, first(copied))).contains("values of type Any");
        assertThat(problem(1, first(split))).contains("more than once");
        assertThat(json(2, hex("00 0a020007 0809"))).isEqualTo("{'e':['A',7,9]}");
        assertThat(problem(2, first(field(1, ByteString.fromHex("07".repeat(ProtobufReader.MESSAGES_MAX))))))
                .contains("unknown enum values");
        assertThat(problem(3, hex("00 1a00"))).contains("its own google.protobuf.Any");
    }

    @Test
    void aLongNamespaceCannotMultiplyASchema() {
        String name = "n".repeat(20_000);
        StringBuilder fields = new StringBuilder();
        StringBuilder aliases = new StringBuilder("\"a\"");
        for (int i = 1; i <= 1_000; i++) {
            fields.append("optional int32 f" + i + " = " + i + ";");
            aliases.append(",\"a" + i + "\"");
        }
        registry.schema(1, "PROTOBUF", "message " + name + " {" + fields + "}");
        registry.schema(2, "PROTOBUF", "package " + "a.".repeat(3_000) + "a; message M {}");
        registry.schema(3, "AVRO", ADDRESS.replace("\"shop\"", '"' + name + "\",\"aliases\":[" + aliases + "]"));

        for (int id = 1; id <= 3; id++) {
            assertThat(problem(id, new byte[1])).contains("full names");
        }
    }

    @Test
    void corruptRecordsNeverThrow() throws IOException {
        registry.subject("a", "AVRO", ADDRESS);
        registry.schema(1, "AVRO", ORDER, "a");
        registry.schema(2, "PROTOBUF", NODE);
        List<byte[]> samples =
                List.of(framed(1, avroOrder()), framed(2, first(packed(ByteString.fromHex("0a031a0178")))));
        Random random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            byte[] bytes = samples.get(i % 2).clone();
            bytes[5 + random.nextInt(bytes.length - 5)] = (byte) random.nextInt();

            Decoding decoding = requireNonNull(decoder.value("orders", bytes));
            assertThat(decoding.json() == null).isEqualTo(decoding.problem() != null);
        }
    }

    @Test
    void anUnusableSchemaIsAReason() {
        registry.schema(1, "AVRO", " ".repeat(RegistryClient.BYTES_MAX));
        registry.schema(2, "PROTOBUF", "message A {".repeat(20_000));
        registry.schema(3, "PROTOBUF", "message A { optional Missing m = 1; }");
        registry.schema(4, "AVRO", "\"A\"", "loop");
        registry.subject("loop", "AVRO", "\"B\"", "loop");
        registry.schema(5, "AVRO", "\"int\"", "..");
        registry.schema(6, "XML", "<a/>");
        registry.schema(7, "AVRO", "\"int\"", "s0");
        for (int i = 0; i <= RegistryClient.REFERENCES_MAX; i++) {
            registry.subject("s" + i, "AVRO", "\"int\"", "s" + (i + 1));
        }

        Map.of(
                        1,
                        "exceed 1 MiB",
                        2,
                        "nested too deeply",
                        3,
                        "Missing",
                        4,
                        "cannot parse",
                        5,
                        "valid name or subject",
                        6,
                        "not supported",
                        7,
                        "references",
                        8,
                        "does not have schema 8")
                .forEach((id, reason) -> assertThat(problem(id, new byte[1])).contains(reason));
    }

    @Test
    void aFailingRegistryIsNotFollowedElsewhereAndIsTriedAgainLater() {
        registry.schema(1, "AVRO", "\"int\"");
        registry.status = 302;

        assertThat(problem(1, hex("02"))).contains("HTTP 302");
        assertThat(problem(2, hex("02"))).contains("HTTP 302");
        assertThat(registry.requests).hasSize(1);

        registry.status = 200;
        clockMs.addAndGet(SchemaCache.FAILURE_AGE_MS);
        assertThat(json(1, hex("02"))).isEqualTo("1");
    }

    @Test
    void aResponseThatNeverEndsTimesOut() {
        registry.status = StubRegistry.STALLS;

        assertThat(requireNonNull(decoder(Duration.ofMillis(200)).value("orders", framed(1, hex("02"))))
                        .problem())
                .contains("did not respond");
    }

    @Test
    void binaryKeysCostFewRequestsAndValuesAreStillDecoded() {
        registry.schema(1, "AVRO", "\"int\"");
        for (int id = 100; id < 300; id++) {
            assertThat(requireNonNull(decoder.key("orders", framed(id, new byte[3])))
                            .problem())
                    .isNotNull();
        }

        assertThat(registry.requests).hasSize(2 * SchemaCache.FAILURES_MAX);
        assertThat(json(1, hex("02"))).isEqualTo("1");
    }

    @Test
    void theLeastRecentlyUsedSchemaLeavesAFullCache() {
        for (int id = 1; id <= 5; id++) {
            registry.schema(id, "JSON", " ".repeat(SchemaCache.CHARS_MAX / 5 + 1));
        }
        for (int id : List.of(1, 2, 3, 4, 1, 5, 1, 2)) {
            assertThat(json(id, hex("31"))).isEqualTo("1");
        }

        assertThat(registry.requests).hasSize(6).endsWith(StubRegistry.PREFIX + "/schemas/ids/2");
    }

    private RecordDecoder decoder(Duration timeout) {
        return new RecordDecoder(new SchemaCache(
                new RegistryClient(List.of(registry.url()), "user:secret", timeout, InetAddress::getByName),
                clockMs::get,
                false));
    }

    private static byte[] avroOrder() throws IOException {
        Schema.Parser parser = new Schema.Parser();
        Schema address = parser.parse(ADDRESS);
        Schema schema = parser.parse(ORDER);
        GenericRecord order = new GenericRecordBuilder(schema)
                .set("id", Long.MAX_VALUE)
                .set(
                        "to",
                        new GenericRecordBuilder(address).set("city", "<Köln>").build())
                .set("tags", List.of("a", "b"))
                .set("rates", Map.of("x", Double.NaN))
                .set(
                        "state",
                        new GenericData.EnumSymbol(schema.getField("state").schema(), "PAID"))
                .set("total", ByteBuffer.wrap(hex("04d2")))
                .set("at", 1_500L)
                .build();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Encoder encoder = EncoderFactory.get().blockingBinaryEncoder(out, null);
        new GenericDatumWriter<GenericRecord>(schema).write(order, encoder);
        encoder.flush();
        return out.toByteArray();
    }

    /** A node whose Any holds this node. */
    private static ByteString packed(ByteString node) {
        return field(
                2, Any.newBuilder().setTypeUrl("x/Node").setValue(node).build().toByteString());
    }

    private static ByteString field(int number, ByteString content) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(content)
                                .build())
                .build()
                .toByteString();
    }

    private static byte[] first(ByteString message) {
        return ByteString.fromHex("00").concat(message).toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }

    private static byte[] framed(int id, byte[] payload) {
        return ByteBuffer.allocate(5 + payload.length)
                .put((byte) 0)
                .putInt(id)
                .put(payload)
                .array();
    }

    private String json(int id, byte[] payload) {
        Decoding decoding = requireNonNull(decoder.value("orders", framed(id, payload)));
        assertThat(decoding.problem()).isNull();
        return requireNonNull(decoding.json()).replace('"', '\'');
    }

    private @Nullable String problem(int id, byte[] payload) {
        return requireNonNull(decoder.value("orders", framed(id, payload))).problem();
    }
}
