package io.flotilla.iceberg.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.iceberg.rows.Decoding.DefaultSchema;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.List;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which schema and type a row gets. Each commit also verifies all earlier rows. */
class DecodingTest {
    private static final String EVENTS =
            "syntax = 'proto3'; package p; message On { int32 id = 1; } message Off { int32 id = 1; }";

    private final TestTable table = new TestTable();

    @Test
    void messagesWithTheSameFieldsDifferInTheirRecordType() throws Exception {
        SchemaId id = table.register(SchemaType.PROTOBUF, EVENTS);
        table.add(0, id.frame(hex("000807")));
        table.add(0, id.frame(hex("02020807")));
        assertThat(table.values()).containsExactly("7", "7");
        assertThat(table.recordTypes()).containsExactly("p.On", "p.Off");
    }

    @Test
    void columnsFromBeforeAnUpgradeKeepTheirPlainValues() throws Exception {
        String field = "{'name':'%s','type':{'type':'long','connect.name':'io.debezium.time.NanoTimestamp'}}";
        table.load().updateSchema().addColumn("a", Types.LongType.get()).commit();
        table.add(table.avro(field.formatted("a")), "{'a':1001}");
        table.values();
        table.add(table.avro(field.formatted("a") + "," + field.formatted("b")), "{'a':1001,'b':2000}");
        assertThat(table.values()).containsExactly("1001, null", "1001, 2");
        assertThat(table.columns()).isEqualTo("a: long, b: timestamp");
        assertThat(table.recordTypes()).containsExactly("R", "R");
    }

    @Test
    void aFieldKeepsItsColumnNamedRecordType() throws Exception {
        table.load()
                .updateSchema()
                .addColumn("_record_type", Types.StringType.get(), "Field: _record_type")
                .commit();
        table.add(table.avro("{'name':'_record_type','type':'string'}"), "{'_record_type':'mine'}");
        table.values();
        assertThat(TestTable.text(table.rows().get(0))).endsWith("null, null, mine)");
    }

    @Test
    void plainValuesStillMatchTheirRowsAfterTheDefaultSchemaChanges() throws Exception {
        SchemaId json = table.register(SchemaType.JSON, "{'properties':{'id':{'type':'integer'}}}");
        table.defaultSchema = () -> new DefaultSchema(json, null);
        table.add(0, "{\"id\":1}".getBytes(UTF_8));
        table.values();
        SchemaId events = table.register(SchemaType.PROTOBUF, EVENTS);
        table.defaultSchema = () -> new DefaultSchema(events, "p.Off");
        table.add(0, hex("0802"));
        table.add(0, hex(""));
        table.add(events, "{'id':3}");
        assertThat(table.values()).containsExactly("1", "2", "0", "3");
        assertThat(table.recordTypes()).containsExactly(null, "p.Off", "p.Off", "p.On");

        Record old = table.records.get(1);
        table.records.set(1, new Record(1, 0, old.key(), Unpooled.wrappedBuffer(hex("0809")), List.of()));
        assertThat(table.matchingOffsets()).containsExactly(0L, 2L, 3L);
    }

    @Test
    void aForeignSchemaFillsExistingColumnsButRevealsNoName() throws Exception {
        SchemaId known = table.avro("{'name':'a','type':'int'}");
        SchemaId secret = table.avro("{'name':'a','type':'int'},{'name':'salary','type':'int'}");
        table.add(known, "{'a':1}");
        table.values();
        table.foreign.addAll(List.of(known, secret));
        table.add(known, "{'a':2}");
        table.add(secret, "{'a':3,'salary':4}");
        table.add(0, secret.frame(hex("")));
        assertThat(table.values())
                .startsWith("1", "2")
                .elements(2, 3)
                .allSatisfy(row ->
                        assertThat(row).contains("another topic's subject").doesNotContain("salary"));
        assertThat(table.values().get(2)).startsWith("3");
        assertThat(table.columns()).isEqualTo("a: int");
        assertThat(table.recordTypes()).containsExactly("R", null, null, null);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0400000a0178 | M.A | x
            0400020a0178 | M.A | x
            0400020807   | M.B | 7
            0400060807   | M.C | 7, 0
            0400041007   | M.C | 0, 7
            0400040807   | M.B | 7 +bytes the message may also be a M.C; declare nested messages before map fields
            """)
    void messageIndexesMayOrMayNotCountMaps(String payload, String type, String row) throws Exception {
        SchemaId id = table.register(SchemaType.PROTOBUF, """
                syntax = 'proto3';
                message M {
                  map<string, string> tags = 1;
                  message A { string a = 1; } message B { int32 b = 1; } message C { int32 c = 1; int32 d = 2; }
                }
                """);
        table.add(0, id.frame(hex(payload)));
        assertThat(table.values()).containsExactly(row);
        assertThat(table.recordTypes()).containsExactly(type);
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
