package io.flotilla.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.iceberg.rows.Decoding;
import io.flotilla.iceberg.rows.SchemaLookup;
import io.flotilla.iceberg.rows.TableLayout;
import io.flotilla.iceberg.rows.TableReader;
import io.flotilla.iceberg.rows.TableWriter;
import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaFinder.Found;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.wire.record.Record;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.types.Types;

/** Any payload of any schema becomes one row that matches its record, also in a table that another schema has shaped. */
public final class RowFuzzer {
    private static final SchemaId ID = new SchemaId.Id(1);
    private static final TableIdentifier NAME = TableIdentifier.of("fuzz", "rows");
    private static final String AVRO = """
            {"type":"record","name":"R","fields":[{"name":"a","type":"int"},\
            {"name":"b","type":{"type":"map","values":["null","R",{"type":"bytes","logicalType":"decimal","precision":4}]}},\
            {"name":"e","type":{"type":"array","items":{"type":"long","logicalType":"timestamp-millis"}}}]}""";
    private static final String JSON = """
            {"properties":{"a":{"type":"number"},"A":{"type":"string","format":"date"},"e":{"type":"array","items":{"$ref":"#"}}}}""";

    private RowFuzzer() {}

    /** An input is a schema, a vertical bar, and a payload. */
    public static List<byte[]> seeds() {
        return Stream.of(
                        AVRO + "|\2\2\2k\4\2\7\0\2\2\0",
                        JSON + "|{\"a\":1.5,\"A\":\"2020-02-29\",\"e\":[{}]}",
                        ProtobufSchemaFuzzer.PROTO2 + "|\0\22\5\12\1k\22\0\30\0\52\1\1")
                .map(seed -> seed.getBytes(UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        String[] parts = new String(input, ISO_8859_1).split("\\|", 2);
        for (SchemaType type : SchemaType.values()) {
            Schema schema;
            try {
                schema = Schemas.parseStored(new SchemaSource(type, parts[0]), SchemaLimits.DEFAULT);
            } catch (InvalidSchemaException refused) {
                continue;
            }
            try (InMemoryCatalog catalog = new InMemoryCatalog()) {
                catalog.initialize("fuzz", Map.of());
                catalog.createNamespace(NAME.namespace());
                Table table = catalog.createTable(NAME, TableLayout.schema(), TableLayout.spec());
                table.updateSchema().addColumn("a", Types.IntegerType.get()).commit();
                check(table, type, id -> new Found(id, schema, false), parts[parts.length - 1].getBytes(ISO_8859_1));
                // All catalogs in memory share one store.
                catalog.dropTable(NAME, true);
            }
        }
    }

    private static void check(Table table, SchemaType type, SchemaLookup schemas, byte[] payload) {
        // The payload's length decides whether it relies on the default schema, which Avro cannot.
        boolean plain = type != SchemaType.AVRO && payload.length % 2 == 1;
        Record record = new Record(0, 0, null, Unpooled.wrappedBuffer(plain ? payload : ID.frame(payload)), List.of());
        Decoding decoding = new Decoding(schemas, plain ? () -> new Decoding.DefaultSchema(ID, null) : null);
        try (TableWriter writer = new TableWriter(table, decoding, 1 << 20)) {
            writer.write(0, record);
            table.newFastAppend().appendFile(writer.finish().get(0)).commit();
        }
        TableReader reader = new TableReader(table, schemas);
        List<Boolean> matches = new ArrayList<>();
        reader.scan(
                table.currentSnapshot().snapshotId(),
                0,
                0,
                1,
                (offset, row) -> matches.add(reader.matches(0, record, row)));
        Fuzz.check(matches.equals(List.of(true)), "the table differs from the record");
    }
}
