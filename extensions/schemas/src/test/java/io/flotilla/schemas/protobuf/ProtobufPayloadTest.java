package io.flotilla.schemas.protobuf;

import static io.flotilla.schemas.protobuf.Protos.PROTO3;
import static io.flotilla.schemas.protobuf.Protos.base;
import static io.flotilla.schemas.protobuf.Protos.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.SchemaLimits;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufPayloadTest {
    private static ProtobufSchema order;

    @BeforeAll
    static void parseOrder() throws Exception {
        order = parse(Protos.text("order.proto"), base());
    }

    @Test
    void roundTripsCanonicalJson() throws Exception {
        String json =
                "{\"orderId\":\"7\",\"card\":\"<a='é'> \\\\u003c \\\"{\",\"note\":\"\",\"bySku\":{\"a\":{\"SKU\":\"a\"}},"
                        + "\"at\":\"2020-01-02T03:04:05Z\",\"state\":\"OPEN\",\"extra\":{\"@type\":\"type.googleapis.com/shop.Order.Line\",\"count\":2}}";
        ByteBuffer payload = ByteBuffer.wrap(order.encode(json, null));

        order.validate(payload);
        assertThat(order.decode(payload)).isEqualTo(json);
        assertThat(payload.position()).isZero();
        assertThat(order.decode(ByteBuffer.allocateDirect(payload.limit() + 5)
                        .position(5)
                        .put(payload)
                        .position(5)
                        .asReadOnlyBuffer()))
                .isEqualTo(json);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            000a01617801     | {"s":"a","@unknown":"eAE="}
            0012027801       | {"list":[{"@unknown":"eAE="}]}
            001a070a016b12027801 | {"byName":{"k":{"@unknown":"eAE="}}}
            """)
    void undeclaredFieldsSurviveBothDirections(String payload, String json) throws Exception {
        ProtobufSchema schema =
                parse(PROTO3 + "message M { string s = 1; repeated M list = 2; map<string, M> by_name = 3; }");

        assertThat(schema.decode(hex(payload))).isEqualTo(json);
        assertThat(ByteBuffer.wrap(schema.encode(json, null))).isEqualTo(hex(payload));
    }

    @Test
    void refusesUndeclaredFieldsThatWouldBeLostOrReplaceAValue() throws Exception {
        ProtobufSchema schema = parse(PROTO3 + "import \"google/protobuf/timestamp.proto\";"
                + " message M { google.protobuf.Timestamp at = 1; map<string, int32> counts = 2; int32 n = 15; }");

        assertThatThrownBy(() -> schema.decode(hex("000a027801"))).hasMessageContaining("undeclared fields");
        assertThatThrownBy(() -> schema.decode(hex("0012027801"))).hasMessageContaining("undeclared fields");
        assertThatThrownBy(() -> schema.encode("{\"@unknown\":\"eAE=\",\"n\":2}", null))
                .hasMessageContaining("field n, which has a value already");
        assertThat(schema.decode(ByteBuffer.wrap(schema.encode("{\"@unknown\":\"eAE=\"}", null))))
                .isEqualTo("{\"n\":1}");
    }

    @Test
    void writesAndReadsMessageIndexes() throws Exception {
        assertThat(order.encode("{}", null)).containsExactly(0);
        assertThat(order.encode("{}", "Order.Refund")).containsExactly(4, 0, 4);
        assertThat(order.encode("{}", "shop.Order.Line.State")).containsExactly(6, 0, 0, 0);
        assertThat(order.decode(hex("02000807"))).isEqualTo("{\"orderId\":\"7\"}");
        assertThat(order.decode(hex("0400001802"))).isEqualTo("{\"count\":2}");
        assertThatThrownBy(() -> order.encode("{}", "Other"))
                .hasMessageContaining("no message Other; it has shop.Order, ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''               | message indexes are missing
            01               | their count is -1
            0202             | message index 1, but the schema declares 1
            000a00           | field order_id: the data has wire type 2
            0032030a01ff     | field lines.sku: Protocol message had invalid UTF-8
            0032051801       | field lines: the data ends inside a value
            0012ffffffff07   | field card: the data ends inside a value
            000c             | start and end do not match
            0000             | invalid tag
            """)
    void namesMistakesInPayloads(String payload, String message) {
        assertThatThrownBy(() -> order.validate(hex(payload)))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(message);
        assertThatThrownBy(() -> order.decode(hex(payload)))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"lines": [{}, {"count": "many"}]}        | field lines[1].count:
            {"by_sku": {"a": {"colour": 1}}}          | field by_sku[a].colour:
            {"at": "noon"}                            | field at:
            {"orderId": 1e999999999}                  | field orderId:
            {"total": {"precision": "1e999999999"}}   | field total.precision:
            {"card": "a", "token": "YQ=="}            | oneof
            {} {}                                     | not valid JSON
            [1]                                       | Expect message object
            """)
    void namesMistakesInJson(String json, String message) {
        assertThatThrownBy(() -> order.encode(json, null))
                .isInstanceOf(InvalidDataException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aMessageWithoutIndexesIsDecodedButNotValid() throws Exception {
        ProtobufSchema schema = parse(PROTO3 + "message M { string s = 1; }");

        assertThat(schema.decode(hex("0a0161"))).isEqualTo("{\"s\":\"a\"}");
        assertThatThrownBy(() -> schema.validate(hex("0a0161"))).hasMessageContaining("message index");
    }

    @Test
    void checksRequiredFieldsAlsoInGroups() throws Exception {
        ProtobufSchema legacy = parse(Protos.text("legacy.proto"), base());
        String json = "{\"id\":1,\"packed\":[1,2],\"part\":[{\"name\":\"a\"}]}";

        assertThat(legacy.decode(ByteBuffer.wrap(legacy.encode(json, null)))).isEqualTo(json);
        assertThatThrownBy(() -> legacy.validate(hex("0008014b4c")))
                .hasMessage("field part.name: the field is required, but missing");
        assertThatThrownBy(() -> legacy.encode("{}", null)).hasMessage("field id: the field is required, but missing");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'s':'a:<b>','any':{'@type':'x/shop.Paid','@bytes':'CAU='}}",
                "{'list':[{},{'@type':'x/p.M','[p.s]':'inner'},{'@type':'no slash','@bytes':''}]}",
                "{'byId':{'4294967295':{'@type':'x/google.protobuf.Any','value':{'@type':'x/Y','@bytes':'AA=='}}}}",
                "{'any':{'@type':'x/google.protobuf.Duration','value':'3s'},'flags':{'true':'A'},'[p.s]':''}",
                "{'s':'field','[p.s]':'extension','[p.big]':['18446744073709551615'],'[p.m]':{'[p.e]':'A'}}"
            })
    void anyAndExtensionsSurviveBothDirections(String value) throws Exception {
        String declaring = """
                package p; import 'google/protobuf/any.proto'; import 'google/protobuf/duration.proto';
                message M {
                  optional string s = 1; optional google.protobuf.Any any = 2; repeated google.protobuf.Any list = 3;
                  map<uint32, google.protobuf.Any> by_id = 4; map<bool, E> flags = 5; extensions 10 to 20;
                }
                enum E { A = 0; }
                extend M { optional string s = 10; repeated uint64 big = 11; optional M m = 12; optional E e = 13; }""";
        ProtobufSchema schema = parse(
                "import 'b'; message A { optional B b = 1; }",
                Protos.reference(
                        "b", "import 'm'; message B { optional p.M m = 1; }", Protos.reference("m", declaring)));
        String json = ("{'b':{'m':" + value + "}}").replace('\'', '"');

        assertThat(schema.decode(ByteBuffer.wrap(schema.encode(json, null)))).isEqualTo(json);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'f':-0.0}", "{'d':-0.0}", "{'f':-0.0,'[e]':0.1}", "{'d':-0.0,'[e]':-0.0}"})
    void zeroKeepsItsSign(String value) throws Exception {
        ProtobufSchema schema = parse(
                "message M { optional float f = 1; optional double d = 2; extensions 9; } extend M { optional double e = 9; }");
        String json = value.replace('\'', '"');

        assertThat(schema.decode(ByteBuffer.wrap(schema.encode(json, null)))).isEqualTo(json);
    }

    @Test
    void boundsDepthAlsoThroughAny() throws Exception {
        ProtobufSchema schema =
                parse(PROTO3 + "import 'google/protobuf/any.proto'; message M { google.protobuf.Any a = 1; }");
        Any any = Any.getDefaultInstance();
        for (int i = 0; i < 200; i++) {
            any = Any.newBuilder()
                    .setTypeUrl("/google.protobuf.Any")
                    .setValue(any.toByteString())
                    .build();
        }
        ByteString whole = firstField(any);
        // A parser merges the two halves, each of which looks harmless.
        ByteString split = firstField(any.toBuilder().clearValue().build())
                .concat(firstField(any.toBuilder().clearTypeUrl().build()));

        assertThatThrownBy(() -> schema.validate(payload(whole))).hasMessageContaining("deeper than 100");
        assertThatThrownBy(() -> schema.decode(payload(split))).hasMessageContaining("deeper than 100");
        assertThatThrownBy(() -> schema.validate(hex("00" + "13".repeat(50_000))))
                .isInstanceOf(InvalidDataException.class);
    }

    @Test
    void boundsWhatDecodingAllocates() throws Exception {
        ProtobufSchema schema = ProtobufSchema.parse(
                Protos.source(PROTO3 + "message M { repeated M m = 1; string s = 2; }"),
                new SchemaLimits(1000, 10, 1, 500),
                true);

        schema.validate(hex("00" + "0a00".repeat(100)));
        assertThatThrownBy(() -> schema.decode(hex("00" + "0a00".repeat(100)))).hasMessageContaining("too many values");
        assertThatThrownBy(() -> schema.decode(hex("001264" + "01".repeat(100))))
                .hasMessageContaining("more than 500 characters");
    }

    private static ByteString firstField(Any any) {
        return BytesValue.of(any.toByteString()).toByteString();
    }

    private static ByteBuffer payload(ByteString message) {
        return ByteString.copyFrom(new byte[1]).concat(message).asReadOnlyByteBuffer();
    }

    private static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits));
    }
}
