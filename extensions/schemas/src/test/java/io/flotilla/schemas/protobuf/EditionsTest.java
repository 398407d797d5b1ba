package io.flotilla.schemas.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.ExtensionRegistry;
import io.flotilla.schemas.model.SchemaSource.Reference;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EditionsTest {
    private static final Reference IMPORTED = Protos.reference("edition2023.proto", Protos.text("edition2023.proto"));

    /** protoc 36.2 wrote the file with {@code -o editions.binpb edition2023.proto edition2024.proto}. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void textAndProtocsDescriptorAreTheSameSchema(int index) throws Exception {
        FileDescriptorProto protoc =
                FileDescriptorSet.parseFrom(Protos.bytes("editions.binpb")).getFile(index);
        ProtobufSchema schema = Protos.parse(Protos.text(protoc.getName()), IMPORTED);
        ExtensionRegistry registry = new Symbols(schema.descriptor()).registry();

        assertThat(ProtobufSchemaTest.comparable(schema.descriptor().toProto(), registry))
                .isEqualTo(ProtobufSchemaTest.comparable(
                        protoc.toBuilder().setName("default").build(), registry));
        assertThat(Protos.parse(Base64.getEncoder().encodeToString(protoc.toByteArray()), IMPORTED)
                        .text())
                .isEqualTo(schema.text());
        assertThat(Protos.parse(schema.normalizedText(), IMPORTED).problemsReading(schema))
                .isEmpty();
    }

    @Test
    void featuresDecideTheEncoding() throws Exception {
        ProtobufSchema schema = Protos.parse(IMPORTED.source().text());
        String json = "{'id':0,'reserved':0,'stop':{'name':'a'},'expanded':[1,2],'packed':[1,2],'[e23.last]':{}}"
                .replace('\'', '"');
        byte[] payload = schema.encode(json, null);

        assertThat(HexFormat.of().formatHex(payload)).isEqualTo("0008001800230a0161242801280232020102a306a406");
        assertThat(schema.decode(ByteBuffer.wrap(payload))).isEqualTo(json);
        assertThatThrownBy(() -> schema.encode("{}", null)).hasMessageContaining("required");
    }

    @Test
    void movingToAnEditionIsCompatibleUnlessTheEncodingChanges() throws Exception {
        ProtobufSchema old = Protos.parse(Protos.PROTO3 + "message M { M m = 1; }");

        assertThat(Protos.parse("edition = '2023'; message M { M m = 1; }").problemsReading(old))
                .isEmpty();
        assertThat(Protos.parse("edition = '2023'; message M { M m = 1 [features.message_encoding = DELIMITED]; }")
                        .problemsReading(old))
                .isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"go, api_level = API_OPAQUE", "cpp, string_type = VIEW"})
    void generatorsFeaturesAreBuiltIn(String language, String setting) throws Exception {
        String option = "option features.(pb." + language + ")." + setting + ";";
        assertThat(Protos.parse("edition = '2023'; import 'google/protobuf/" + language + "_features.proto';" + option)
                        .text())
                .contains(option);
    }

    @ParameterizedTest
    @ValueSource(strings = {"optional int32 a = 1;", "required int32 a = 1;", "group G = 1 {}"})
    void oldSyntaxIsRefusedWithItsReplacement(String field) {
        assertThatThrownBy(() -> Protos.parse("edition = '2023'; message M {" + field + "}"))
                .hasMessageContaining("use features.");
    }
}
