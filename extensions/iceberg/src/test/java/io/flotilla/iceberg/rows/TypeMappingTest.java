package io.flotilla.iceberg.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The type tables of {@code docs/reference/iceberg-tables.md}, from a payload to a stored row. */
class TypeMappingTest {
    private final TestTable table = new TestTable();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'boolean' | true | boolean | true
            'float' | 'NaN' | float | NaN
            ['long','null'] | -9223372036854775808 | long | -9223372036854775808
            ['null','string'] | null | string | null
            {'type':'fixed','name':'F','size':2} | 'ab' | binary | 0x6162
            {'type':'enum','name':'E','symbols':['A','B']} | 'B' | string | B
            {'type':'int','logicalType':'date'} | '1969-12-31' | date | -1
            {'type':'int','logicalType':'time-millis'} | '01:02:03.004' | string | 01:02:03.004
            {'type':'long','logicalType':'local-timestamp-millis'} | -1001 | timestamp | -1001000
            {'type':'long','logicalType':'timestamp-nanos'} | 2000 | timestamptz | 2
            {'type':'long','logicalType':'timestamp-nanos'} | 2001 | timestamptz | 2 +bytes
            {'type':'long','logicalType':'timestamp-millis'} | 9223372036854775807 | timestamptz | null +bytes field f: a timestamp cannot be 9223372036854775 seconds from 1970
            {'type':'bytes','logicalType':'decimal','precision':30,'scale':2} | -12.50 | decimal(30, 2) | -12.50
            {'type':'bytes','logicalType':'decimal','precision':64,'scale':2} | 12.50 | string | 12.50
            {'type':'array','items':['null','int','string']} | [1,null,'a'] | list<struct<int: int, string: string>> | [(1, null), null, (null, a)]
            {'type':'map','values':{'type':'array','items':'null'}} | {'k':[null],'l':[]} | map<string, list<string>> | {k=[null], l=[]}
            {'type':'record','name':'E','fields':[]} | {} | struct<_empty: boolean> | (null)
            {'type':'array','items':'R'} | [{'f':[{'f':[]}]},{'f':[]}] | list<string> | [{'f':[{'f':[]}]}, {'f':[]}]
            ['null',{'type':'int','connect.name':'io.debezium.time.Date'}] | -1 | date | -1
            {'type':'int','connect.name':'io.debezium.time.Time'} | 3723004 | string | 01:02:03.004
            {'type':'long','connect.name':'io.debezium.time.MicroTime'} | -90000000001 | string | -25:00:00.000001
            {'type':'long','connect.name':'io.debezium.time.Timestamp'} | -1001 | timestamp | -1001000
            {'type':'long','connect.name':'io.debezium.time.NanoTimestamp'} | 2001 | timestamp | 2 +bytes
            {'type':'long','connect.name':'io.debezium.time.MicroTimestamp'} | 9223372036825200000 | timestamp | null +bytes field f: the value is malformed or out of range for io.debezium.time.MicroTimestamp
            {'type':'string','connect.name':'io.debezium.time.ZonedTimestamp'} | '1970-01-01T00:00:01.000002Z' | timestamptz | 1000002
            {'type':'array','items':{'type':'string','connect.name':'io.debezium.time.IsoDate'}} | ['1970-01-03Z'] | list<date> | [2]
            {'type':'boolean','connect.name':'io.debezium.time.Date'} | true | boolean | true
            {'type':'bytes','connect.name':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'2'}} | '09' | decimal(38, 2) | 123.45
            {'type':'record','name':'io.debezium.data.VariableScaleDecimal','fields':[{'name':'scale','type':'int'},{'name':'value','type':'bytes'}]} | {'scale':3,'value':'09'} | string | 12.345
            """)
    void avro(String type, String value, String column, String stored) throws Exception {
        check(table.avro("{'name':'f','type':" + type + "}"), value, column, stored);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            int32 | 0 | int | 0
            optional int32 | null | int | null
            uint32 | 4294967295 | long | 4294967295
            fixed64 | '18446744073709551615' | decimal(20, 0) | 18446744073709551615
            repeated E | ['A',9] | list<string> | [A, 9]
            map<uint32, bytes> | {'1':'AQ=='} | map<long, binary> | {1=0x01}
            repeated Choice | [{'a':1},{}] | list<struct<a: long, b: string>> | [(1, null), (null, null)]
            Choice | {'b':''} | struct<a: long, b: string> | (null, )
            M | {'f':{}} | string | {'f':{}}
            google.protobuf.Timestamp | '1970-01-01T00:00:01.000002Z' | timestamptz | 1000002
            google.protobuf.Timestamp | '1970-01-01T00:00:01.000002003Z' | timestamptz | 1000002 +bytes
            google.protobuf.Duration | '1.5s' | struct<seconds: long, nanos: int> | (1, 500000000)
            google.protobuf.Int64Value | 0 | long | 0
            google.protobuf.Struct | {'a':[true]} | string | {'a':[true]}
            google.type.Date | {'year':1970,'month':1,'day':3} | date | 2
            google.type.Date | {'month':1,'day':3} | date | null +bytes field f: the date has the year 0
            confluent.type.Decimal | {'value':'ew==','scale':2} | string | 1.23
            VariableScaleDecimal | {'value':'ew==','scale':2} | string | 1.23
            """)
    void protobuf(String type, String value, String column, String stored) throws Exception {
        check(table.register(SchemaType.PROTOBUF, """
                syntax = 'proto3';
                import 'google/protobuf/timestamp.proto'; import 'google/protobuf/duration.proto'; import 'google/protobuf/wrappers.proto';
                import 'google/protobuf/struct.proto'; import 'google/type/date.proto'; import 'confluent/type/decimal.proto';
                message M { %s f = 1; }
                message Choice { oneof either { int64 a = 1; string b = 2; } }
                enum E { A = 0; }
                message VariableScaleDecimal { int32 scale = 1; bytes value = 2; }
                """.formatted(type)), value, column, stored);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':['integer','null']} | 2.0 | long | 2
            {'type':'integer'} | 9223372036854775808 | long | null +bytes field f: the value is not an integer of 64 bits
            {'type':'number'} | 0.30000000000000004 | double | 0.30000000000000004
            {'type':'number'} | 9007199254740993 | double | 9.007199254740992E15 +bytes
            {'type':'number'} | 1e999 | double | null +bytes field f: the number is too large for a double
            {'type':'string'} | 1 | string | null +bytes field f: the value is not a string
            {'type':'string'} | '\\ud800' | string | ? +bytes
            {'enum':['a','🙂']} | '🙂' | string | 🙂
            {'oneOf':[{'type':'null'},{'type':'string','format':'date-time'}]} | '1970-01-01T00:00:01Z' | timestamptz | 1000000
            {'type':'string','format':'date-time'} | '1970-01-01T01:00:01+01:00' | timestamptz | 1000000 +bytes
            {'type':'string','format':'date'} | 'soon' | date | null +bytes field f: the value is not a date
            {'type':['string','integer']} | '1' | string | '1'
            {'type':'array','items':[{'type':'integer'},{}]} | [1,'a'] | list<string> | [1, 'a']
            {'type':'object'} | {'a':1.10} | string | {'a':1.10}
            {'type':'object','additionalProperties':{'type':'boolean'}} | {'a':true} | map<string, boolean> | {a=true}
            {'properties':{'a':{'type':'integer'}}} | {'a':1,'b':2} | struct<a: long> | (1) +bytes
            {'anyOf':[{'properties':{'a':{'const':1}}},{'properties':{'b':{}}}]} | {'b':[]} | struct<a: long, b: string> | (null, [])
            {'type':'object','additionalProperties':{'properties':{'Value':{}}}} | {'a':{'Value':1}} | map<string, struct<value: string>> | {a=(1)}
            {'type':'array','items':{'properties':{'a':{'type':'integer'}}}} | [{'a':1},{},null] | list<struct<a: long>> | [(1), (null), null]
            {'properties':{'a':{'type':'array'},'ab':{},'b':{}}} | {'ab':1,'x':[{}],'a':{'b':0},'b':2} | struct<a: list<string>, ab: string, b: string> | (null, 1, 2) +bytes field f.a: the value is not an array
            {'$ref':'#'} | {'f':{}} | string | {'f':{}}
            {'type':'string','format':'date-time'} | '1970-01-01T00:00:01.000+0000' | timestamptz | 1000000
            {'type':'string','format':'date-time'} | '1970-01-01 00:00:01+00' | timestamptz | 1000000
            {'type':'string','format':'date-time'} | '1970-01-01 00:00:01 UTC' | timestamptz | 1000000
            {'type':'string','format':'date-time'} | '1970-01-01 01:00:01 +0100 CET' | timestamptz | 1000000 +bytes
            {'type':'string','format':'date-time'} | '1970-01-01 00:00:01,5' | timestamptz | 1500000 +bytes
            {'type':'string','format':'date-time'} | '1970-01-01 00:00:01 CST' | timestamptz | null +bytes field f: the value is not a date and time
            {'oneOf':[{'type':'null'},{'type':'integer','title':'org.apache.kafka.connect.data.Timestamp'}]} | 5 | timestamptz | 5000
            {'type':'integer','connect.name':'io.debezium.time.Date'} | 5 | date | 5
            {'type':'number','title':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'2','connect.decimal.precision':'9'}} | 0.1 | decimal(9, 2) | 0.10
            {'type':'number','title':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'2'}} | 'ew==' | decimal(38, 2) | 1.23
            {'type':'object','title':'io.debezium.data.VariableScaleDecimal','properties':{'value':{'type':'string'},'scale':{'type':'integer'}}} | {'scale':1,'value':'ew=='} | string | 12.3
            """)
    void json(String type, String value, String column, String stored) throws Exception {
        check(
                table.register(SchemaType.JSON, "{'type':'object','properties':{'f':" + type + "}}"),
                value,
                column,
                stored);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'a':null,'a':1}",
                "{'x':1,'x':1}",
                "{'m':{'k':1,'k':1}}",
                "{'x':{'k':1,'k':1}}",
                "{'a':1",
                "{'l':[1",
                "{'a':1]",
                "{'a':1,}",
                "{'a':1}2",
                ""
            })
    void malformedJsonFillsNoColumn(String value) throws Exception {
        table.add(
                table.register(
                        SchemaType.JSON,
                        "{'properties':{'a':{},'l':{'type':'array'},'m':{'type':'object','additionalProperties':{'type':'integer'}}}}"),
                value);
        assertThat(table.values()).singleElement().asString().startsWith("+bytes Cannot read the value as JSON");
    }

    private void check(SchemaId id, String value, String column, String stored) throws Exception {
        table.add(id, "{'f':" + value + "}");
        assertThat(table.values()).containsExactly(stored);
        assertThat(table.columns()).isEqualTo("f: " + column);
    }

    @Test
    void aValueThatIsNoStructGetsOneColumn() throws Exception {
        table.add(table.register(SchemaType.AVRO, "'string'"), "'a'");
        assertThat(table.values()).containsExactly("a");
        assertThat(table.columns()).isEqualTo("value: string");
    }

    @Test
    void aHeaderCanNameTheSchemaAndTheMessage() throws Exception {
        SchemaSource money =
                new SchemaSource(SchemaType.PROTOBUF, "syntax = 'proto3'; message Money { int32 cents = 1; }");
        SchemaId id = table.register(
                SchemaType.PROTOBUF,
                "syntax = 'proto3'; import 'm.proto'; message A { string a = 1; } message B { Money b = 1; }",
                new SchemaSource.Reference("m.proto", money));
        table.add(id, "{'a':'x'}");
        table.add(
                0,
                new byte[] {10, 2, 8, 5},
                new RecordHeader(SchemaId.VALUE_HEADER, Unpooled.wrappedBuffer(id.frame(new byte[] {2, 2}))));
        assertThat(table.values()).containsExactly("x, null", "null, (5)");
    }

    @Test
    void protobufKeepsTheBytesOfWhatItsParserWouldDrop() throws Exception {
        SchemaId id = table.register(
                SchemaType.PROTOBUF,
                "message M { optional E e = 1; optional string s = 2; extensions 9; } enum E { A = 0; } extend M { optional int32 x = 9; }");
        for (String payload : List.of("000800", "000805", "001801", "004801", "001201ff")) {
            table.add(0, id.frame(HexFormat.of().parseHex(payload)));
        }
        assertThat(table.values())
                .containsExactly(
                        "A, null",
                        "null, null +bytes",
                        "null, null +bytes",
                        "null, null +bytes",
                        "null, \ufffd +bytes");
    }

    @Test
    void undecodableValuesKeepTheirBytesAndTombstonesHaveNone() throws Exception {
        SchemaId id = table.avro("{'name':'f','type':{'type':'bytes','logicalType':'decimal','precision':2}}");
        table.add(0, null);
        table.add(0, new byte[0]);
        table.add(0, new SchemaId.Id(99).frame(new byte[1]));
        table.add(0, id.frame(new byte[] {4}));
        table.add(0, id.frame(new byte[] {2, 100}));
        assertThat(table.values())
                .containsExactly(
                        "null",
                        "null +bytes the value has no schema id; to decode plain JSON or Protobuf, set iceberg.default.schema",
                        "null +bytes no such schema",
                        "null +bytes field f: the payload ends early: 2 bytes are needed and 0 remain",
                        "null +bytes field f: its column has the type decimal(2, 0), which cannot hold this decimal(2, 0)");
    }

    @Test
    void aSchemaThatDoublesAtEachLevelGetsBoundedColumns() throws Exception {
        String messages = IntStream.range(0, 40)
                .mapToObj(i -> "message M%d { M%d a = 1; M%<d b = 2; }".formatted(i, i + 1))
                .collect(Collectors.joining());
        table.add(
                table.register(SchemaType.PROTOBUF, "syntax = 'proto3';" + messages + "message M40 {}"),
                "{'b':{'a':{}}}");
        assertThat(table.values()).containsExactly("null, {'a':{}}");
    }
}
