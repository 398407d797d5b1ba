package io.flotilla.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Templates are valid as they stand, and small. Single quotes stand for double ones. */
class TemplateTest {
    private static Schema parse(SchemaType type, String text) throws Exception {
        return Schemas.parse(new SchemaSource(type, text.replace('\'', '"')), SchemaLimits.DEFAULT);
    }

    private static String validTemplate(Schema schema, @Nullable String message) throws Exception {
        assertThat(schema.template(message)).isNotNull();
        String json = String.valueOf(schema.template(message));
        schema.validate(ByteBuffer.wrap(schema.encode(json, message)));
        return json.replace('"', '\'');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'string'                                                            | ''
            'int', 'default': 7                                                 | 7
            'int', 'default': 'wrong'                                           | 0
            ['null', 'double'], 'default': null                                 | 0.0
            {'type': 'int', 'logicalType': 'date'}                              | '2024-10-04'
            {'type': 'long', 'logicalType': 'timestamp-micros'}                 | '1970-01-01T12:30:00Z'
            {'type': 'bytes', 'logicalType': 'decimal', 'precision': 4, 'scale': 2} | 0
            {'type': 'string', 'logicalType': 'uuid'}                           | '00000000-0000-0000-0000-000000000000'
            {'type': 'fixed', 'name': 'F', 'size': 3}                           | '000'
            {'type': 'enum', 'name': 'E', 'symbols': ['A', 'B']}                | 'A'
            {'type': 'map', 'values': {'type': 'array', 'items': 'boolean'}}    | {'key':[false]}
            ['R', 'null']                                                       | {'f':null}
            {'type': 'array', 'items': 'R'}                                     | [{'f':[]}]
            """)
    void avro(String field, String expected) throws Exception {
        Schema schema = parse(
                SchemaType.AVRO, "{'type': 'record', 'name': 'R', 'fields': [{'name': 'f', 'type': " + field + "}]}");
        assertThat(validTemplate(schema, null)).isEqualTo("{'f':" + expected + "}");
    }

    @Test
    void protobufShowsTheChosenMessage() throws Exception {
        Schema schema = parse(SchemaType.PROTOBUF, """
                syntax = 'proto3'; package shop;
                import 'google/protobuf/timestamp.proto'; import 'google/protobuf/wrappers.proto';
                import 'google/protobuf/any.proto'; import 'google/protobuf/struct.proto';
                message Tree { repeated Tree children = 1; }
                message Order {
                  enum State { NEW = 0; PAID = 1; }
                  State state = 1; map<int32, string> notes = 2; oneof by { string card = 3; bool cash = 4; }
                  google.protobuf.Timestamp paid_at = 5; google.protobuf.Int64Value tip = 6;
                  google.protobuf.Any extra = 7; google.protobuf.Struct tags = 8; optional bytes scan = 9;
                }""");
        assertThat(validTemplate(schema, null)).isEqualTo("{'children':[{}]}");
        assertThat(validTemplate(schema, "shop.Order"))
                .isEqualTo("{'state':'NEW','notes':{'0':''},'paidAt':'1970-01-01T00:00:00Z','tip':0,"
                        + "'extra':{},'tags':{},'scan':'','card':''}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            {}                                                                   ; ''
            {'type': ['null', 'integer'], 'exclusiveMinimum': 10, 'multipleOf': 4} ; 12
            {'type': 'number', 'exclusiveMinimum': 0, 'exclusiveMaximum': 1}     ; 0.5
            {'type': 'integer', 'maximum': -3}                                   ; -3
            {'type': 'string', 'minLength': 2}                                   ; 'xx'
            {'type': 'string', 'format': 'date'}                                 ; '1970-01-01'
            {'type': 'string', 'pattern': '^[A-Z]{3}-[0-9]+(x|yz)?$'}            ; 'AAA-0'
            {'type': 'string', 'pattern': '^(EUR|USD)[a-z]+$', 'minLength': 4}   ; 'USDa'
            {'enum': ['new', 'paid'], 'default': 'wrong'}                        ; 'new'
            {'oneOf': [{'type': 'null'}, {'type': 'boolean'}]}                   ; false
            {'allOf': [{'required': ['a']}, {'properties': {'a': {'const': 1}}}]} ; {'a':1}
            {'type': 'array', 'items': {'type': 'integer'}, 'minItems': 2, 'uniqueItems': true} ; [0,1]
            {'type': 'array', 'items': {'$ref': '#'}}                            ; [{'f':[]}]
            {'anyOf': [{'$ref': '#'}, {'type': 'null'}]}                         ; {'f':null}
            {'properties': {'a': {}, 'b': {}}, 'oneOf': [{'required': ['a']}, {'required': ['b']}]} ; {'a':''}
            {'properties': {'a': {'not': {}}, 'b': {'type': 'boolean'}}}         ; {'b':false}
            """)
    void jsonSchema(String property, String expected) throws Exception {
        Schema schema =
                parse(SchemaType.JSON, "{'type': 'object', 'required': ['f'], 'properties': {'f': " + property + "}}");
        assertThat(validTemplate(schema, null)).isEqualTo("{'f':" + expected + "}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTypeThatDoublesAtEachLevelIsCutOrHasNoTemplate(boolean optional) throws Exception {
        String type = "'int'";
        String name = "'int'";
        for (int level = 0; level < 20; level++) {
            String wrapper = optional ? "['null', %s]" : "%s";
            type = "{'type': 'record', 'name': 'R%d', 'fields': [{'name': 'a', 'type': %s}, {'name': 'b', 'type': %s}]}"
                    .formatted(level, wrapper.formatted(type), wrapper.formatted(name));
            name = "'R" + level + "'";
        }
        Schema schema = parse(SchemaType.AVRO, type);
        if (optional) {
            assertThat(validTemplate(schema, null)).hasSizeLessThan(10_000);
        } else {
            assertThat(schema.template(null)).isNull();
        }
    }
}
