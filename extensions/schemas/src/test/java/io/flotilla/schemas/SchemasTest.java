package io.flotilla.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.schemas.model.Compatibility;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemasTest {
    private static Schema parse(SchemaType type, String text) throws Exception {
        return Schemas.parse(new SchemaSource(type, text), SchemaLimits.DEFAULT);
    }

    @Test
    void limitsAndEditorsFiles() throws Exception {
        for (SchemaType type : List.of(SchemaType.AVRO, SchemaType.JSON)) {
            assertThat(parse(type, "\uFEFF{\r\n\"type\": \"string\"\r\n}\r\n").type())
                    .isEqualTo(type);
            assertThatThrownBy(() -> parse(type, "[".repeat(100_000))).hasMessageContaining("depth limit is 100");
            assertThatThrownBy(() -> parse(type, " ".repeat(2 << 20))).hasMessageContaining("the limit is 1048576");
            assertThatThrownBy(() -> parse(type, "{\n\"type\" 1}")).hasMessageContaining("line 2");
            SchemaSource chain = new SchemaSource(type, "{}");
            for (int i = 0; i < 50_000; i++) {
                chain = new SchemaSource(type, "{}", List.of(new SchemaSource.Reference("a", chain)));
            }
            SchemaSource source = chain;
            assertThatThrownBy(() -> Schemas.parse(source, SchemaLimits.DEFAULT))
                    .hasMessageContaining("too many references");
        }
    }

    @Test
    void levelsChooseDirectionsAndVersions() throws Exception {
        List<Compatibility.Version> earlier = List.of(
                new Compatibility.Version(1, parse(SchemaType.AVRO, "\"double\"")),
                new Compatibility.Version(2, parse(SchemaType.AVRO, "\"int\"")));
        Schema candidate = parse(SchemaType.AVRO, "\"long\"");
        assertThat(Arrays.stream(Compatibility.values())
                        .filter(level -> level.check(candidate, earlier).isEmpty()))
                .containsExactly(Compatibility.NONE, Compatibility.BACKWARD);
        assertThat(Compatibility.BACKWARD_TRANSITIVE.check(candidate, earlier)).contains("{oldSchemaVersion: 1}");
        assertThat(Compatibility.FORWARD.check(candidate, earlier).get(0))
                .startsWith(
                        "{errorType:'TYPE_MISMATCH', description:'The old schema has int where the new schema has long");
        assertThat(Compatibility.BACKWARD
                        .check(parse(SchemaType.JSON, "{}"), earlier)
                        .get(0))
                .contains("different schema type");
    }

    @Test
    void idsComeFromAPrefixOrAHeader() {
        SchemaId guid = new SchemaId.Guid(new UUID(1, 2));
        ByteBuffer data = ByteBuffer.wrap(new byte[] {0, 0, 0, 1, 2, 9});
        assertThat(SchemaId.read(data, null))
                .isEqualTo(new SchemaId.Framed(new SchemaId.Id(258), ByteBuffer.wrap(new byte[] {9})));
        assertThat(new SchemaId.Id(258).frame(new byte[] {9})).isEqualTo(data.array());
        assertThat(SchemaId.read(data, ByteBuffer.wrap(guid.frame(new byte[0]))))
                .isEqualTo(new SchemaId.Framed(guid, data));
        assertThat(SchemaId.read(ByteBuffer.wrap(new byte[] {9}), ByteBuffer.wrap(guid.frame(new byte[] {0}))))
                .isEqualTo(new SchemaId.Framed(guid, ByteBuffer.wrap(new byte[] {0, 9})));
        assertThat(SchemaId.read(ByteBuffer.allocate(4), null)).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            PROTOBUF | message M0 {}                         | import 'M%1$d'; message M%2$d { optional M%1$d m = 1; }
            JSON     | {}                                    | {"items":{"$ref":"M%1$d"}}
            AVRO     | {"type":"fixed","name":"M0","size":1} | {"type":"fixed","name":"M%2$d","size":1}
            """)
    void theMostReferencesFitTheStack(SchemaType type, String first, String next) throws Exception {
        SchemaSource chain = new SchemaSource(type, first);
        List<SchemaSource.Reference> all = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            all.add(new SchemaSource.Reference("M" + i, chain));
            chain = new SchemaSource(type, next.formatted(i, i + 1), List.of(all.get(i)));
        }
        SchemaLimits limits = new SchemaLimits(1 << 20, 100, 2000, 1000);
        if (type == SchemaType.PROTOBUF) {
            assertThatThrownBy(() -> Schemas.parse(all.get(501).source(), limits))
                    .hasMessageContaining("500 deep");
            chain = new SchemaSource(
                    type,
                    all.stream().map(one -> "import '" + one.name() + "';").collect(Collectors.joining()),
                    all);
        }
        assertThat(Schemas.parse(chain, limits).type()).isEqualTo(type);
    }
}
