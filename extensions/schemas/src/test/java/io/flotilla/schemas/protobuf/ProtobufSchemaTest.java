package io.flotilla.schemas.protobuf;

import static io.flotilla.schemas.protobuf.Protos.PROTO3;
import static io.flotilla.schemas.protobuf.Protos.base;
import static io.flotilla.schemas.protobuf.Protos.parse;
import static io.flotilla.schemas.protobuf.Protos.reference;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.TextFormat;
import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufSchemaTest {
    /** protoc 36.2 wrote the file with {@code -o protoc.binpb base.proto legacy.proto order.proto}. */
    private static FileDescriptorProto fromProtoc(String name) throws Exception {
        return FileDescriptorSet.parseFrom(Protos.bytes("protoc.binpb")).getFileList().stream()
                .filter(file -> file.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"base.proto", "legacy.proto", "order.proto"})
    void textAndProtocsDescriptorAreTheSameSchema(String name) throws Exception {
        ProtobufSchema text = parse(Protos.text(name), base());
        ProtobufSchema descriptor =
                parse(Base64.getEncoder().encodeToString(fromProtoc(name).toByteArray()), base());

        assertThat(descriptor.text()).isEqualTo(text.text());
        assertThat(descriptor.serialized()).isEqualTo(text.serialized());
        assertThat(parse(text.serialized(), base()).text()).isEqualTo(text.text());
        assertThat(parse(text.normalizedText(), base()).normalizedText()).isEqualTo(text.normalizedText());
    }

    @ParameterizedTest
    @ValueSource(strings = {"legacy.proto", "order.proto"})
    void buildsTheDescriptorThatProtocBuilds(String name) throws Exception {
        var file = new Linker(List.of(base()), SchemaLimits.DEFAULT).link(name, Protos.text(name), true);
        ExtensionRegistry registry = new Symbols(file).registry();

        assertThat(comparable(file.toProto(), registry)).isEqualTo(comparable(fromProtoc(name), registry));
    }

    /** Leaves out the JSON names, which protoc fills in everywhere, and evens out the spelling of exponents. */
    static List<String> comparable(FileDescriptorProto file, ExtensionRegistry registry) throws Exception {
        return TextFormat.printer()
                .printToString(
                        DynamicMessage.parseFrom(FileDescriptorProto.getDescriptor(), file.toByteString(), registry))
                .replace("e+", "e")
                .lines()
                .filter(line -> !line.contains("json_name") || line.contains("SKU"))
                .toList();
    }

    @Test
    void printsTheCustomaryLayout() throws Exception {
        String written =
                "\uFEFF// Orders\r\nsyntax='proto3';package a.b;option java_package='x';import 'google/protobuf/empty.proto';\r\n"
                        + "enum E{Z=0;} message M{reserved 9;oneof o{.a.b.E e=2;} message N{} M.N n=1[deprecated=true];"
                        + ".google.protobuf.Empty x=3 [(undefined)={a:1}, json_name='y'];}";

        assertThat(parse(written).text()).isEqualTo("""
                syntax = "proto3";
                package a.b;

                import "google/protobuf/empty.proto";

                option java_package = "x";

                message M {
                  reserved 9;

                  N n = 1 [deprecated = true];
                  google.protobuf.Empty x = 3 [
                    json_name = "y",
                    (undefined) = {a: 1}
                  ];

                  oneof o {
                    E e = 2;
                  }

                  message N {}
                }
                enum E {
                  Z = 0;
                }
                """);
        assertThat(parse(written).name()).isEqualTo("a.b.M");
    }

    @Test
    void normalizingSortsAndQualifies() throws Exception {
        ProtobufSchema one = parse(PROTO3
                + "package p; message M { M b = 2; int32 a = 1; reserved 5, 4; } enum E { Z = 0; B = 2; A = 1; }");
        ProtobufSchema two = parse(PROTO3
                + "package p; enum E { Z = 0; A = 1; B = 2; } message M { reserved 4 to 5; int32 a = 1; p.M b = 2; }");

        assertThat(one.text()).isNotEqualTo(two.text());
        assertThat(one.normalizedText()).isEqualTo(two.normalizedText()).contains(".p.M b = 2;");
    }

    @Test
    void printingKeepsMessageIndexes() throws Exception {
        ProtobufSchema schema = parse(Protos.text("order.proto"), base());
        for (String text : List.of(schema.text(), schema.normalizedText())) {
            assertThat(parse(text, base())
                            .descriptor()
                            .toProto()
                            .getMessageType(0)
                            .getNestedTypeList())
                    .extracting(DescriptorProto::getName)
                    .containsExactly("Line", "BySkuEntry", "Refund", "StatesEntry");
        }
    }

    @Test
    void mapEntriesThatASenderCountedBeforeAMessageStayInTheStoredText() throws Exception {
        ProtobufSchema written =
                parse(PROTO3 + "message M { map<string, N> a = 1; message N {} map<int32, int32> z = 2; }");
        String stored = parse(written.serialized()).textToStore();

        assertThat(written.textToStore()).isEqualTo(written.text()).doesNotContain("AEntry");
        assertThat(stored).containsSubsequence("message AEntry {", "message N {}", "map<int32, int32> z");
        assertThat(parse(stored).textToStore()).isEqualTo(stored);
        assertThat(parse(stored).text()).isEqualTo(written.text());
    }

    @Test
    void aMapThatJavaClientsSpellOutIsAMap() throws Exception {
        String spelledOut =
                "message M { repeated .M.TagsEntry tags = 1; message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; } }";

        assertThat(parse(PROTO3 + spelledOut).text())
                .isEqualTo(parse(PROTO3 + "message M { map<string, int32> tags = 1; }")
                        .text());
    }

    @Test
    void everyBuiltInImportLinks() throws Exception {
        String types =
                "calendar_period color date datetime dayofweek decimal expr fraction interval latlng localized_text money month"
                        + " phone_number postal_address quaternion timeofday";
        for (String name : types.split(" ", -1)) {
            assertThat(BuiltInImports.find("google/type/" + name + ".proto").getPackage())
                    .isEqualTo("google.type");
        }
        assertThat(parse(PROTO3 + "import 'confluent/types/decimal.proto'; message M { confluent.type.Decimal d = 1; }")
                        .name())
                .isEqualTo("M");
    }

    @Test
    void anUploadedReferenceWinsOverABuiltInOne() throws Exception {
        var own = reference("google/type/money.proto", PROTO3 + "package google.type; message Cash {}");

        assertThat(parse(PROTO3 + "import 'google/type/money.proto'; message M { google.type.Cash c = 1; }", own)
                        .text())
                .contains("Cash");
    }

    @Test
    void optionsWorkWithAnUploadedDescriptorProto() throws Exception {
        byte[] descriptorProto =
                FileDescriptorProto.getDescriptor().getFile().toProto().toByteArray();
        var uploaded = reference(
                "google/protobuf/descriptor.proto", Base64.getEncoder().encodeToString(descriptorProto));
        String order = Protos.text("order.proto");

        assertThat(parse(order, base(), uploaded).text())
                .isEqualTo(parse(order, base()).text());
        assertThat(parse(uploaded.source().text()).name()).isEqualTo("google.protobuf.FileDescriptorSet");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            message M { int32 a = 1 }                          | line 2, column 26: expected ';'
            message M { Missing a = 1; }                       | line 2, column 13: M.a: "Missing" is not defined
            message M { int32 a = 1; int32 b = 1; }            | line 2, column 26: M.b: Field number 1 has already been used
            message M { int32 a = 1; reserved 1; }             | M.a: the number is reserved
            message M { int32 a = 536870912; }                 | M.a: field numbers go from 1
            message M { map<float, int32> a = 1; }             | a map's key must be
            message M { oneof o { map<int32, M> a = 1; } }     | a map cannot be inside a oneof
            message M { oneof o {} }                           | a oneof needs a field
            message M { int32 a = 1 [deprecated = 7]; }        | line 2, column 13: option deprecated
            enum E { A = 1; }                                  | must be 0
            enum E { A = 0; B = 0; }                           | allow_alias
            extend M { optional group G = 1 {} }               | a group as an extension
            import "other.proto";                              | import "other.proto" is not built in
            import "confluent/../confluent/meta.proto";        | is not built in
            /* open                                            | line 2, column 1: the comment has no end
            """)
    void explainsMistakes(String text, String message) {
        assertThatThrownBy(() -> parse(PROTO3 + text))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aStoredSchemaMayBreakRulesThatDoNotAffectData() throws Exception {
        SchemaSource source = Protos.source(PROTO3 + "message M { int32 a = 1; reserved 1; }");

        assertThat(Schemas.parseStored(source, SchemaLimits.DEFAULT).name()).isEqualTo("M");
        assertThatThrownBy(() -> Schemas.parse(source, SchemaLimits.DEFAULT)).hasMessageContaining("reserved");
    }

    @Test
    void refusesWhatItCannotParseWithinItsLimits() {
        assertThatThrownBy(() -> parse("edition = \"2031\";")).hasMessageContaining("use 2023 or 2024");
        assertThatThrownBy(() -> parse("nonsense")).hasMessageContaining("neither .proto text nor");
        assertThatThrownBy(() -> parse("message M {".repeat(50_000))).hasMessageContaining("deeper than 100");
        assertThatThrownBy(() -> parse("option (a) = " + "[".repeat(50_000))).hasMessageContaining("deeper than 100");
        assertThatThrownBy(() -> parse("option (a)" + ".b".repeat(50_000) + " = 1;"))
                .hasMessageContaining("deeper than 100");
        assertThatThrownBy(() -> parse("message M {}".repeat(5001))).hasMessageContaining("at most 5000");
        assertThatThrownBy(() -> parse("package " + "a".repeat(600) + ";")).hasMessageContaining("at most 512");
        assertThatThrownBy(() -> parse(" ".repeat(1 << 21))).hasMessageContaining("the limit is");
        assertThatThrownBy(() -> parse("import 'a';", reference("a", "import 'a';")))
                .hasMessageContaining("imports itself");
    }

    @Test
    void refusesAGroupThatContainsItself() {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        file.addMessageTypeBuilder()
                .setName("M")
                .addFieldBuilder()
                .setName("m")
                .setNumber(1)
                .setType(FieldDescriptorProto.Type.TYPE_GROUP)
                .setTypeName(".M");

        assertThatThrownBy(() ->
                        parse(Base64.getEncoder().encodeToString(file.build().toByteArray())))
                .hasMessageContaining("M.m: a group must");
    }
}
