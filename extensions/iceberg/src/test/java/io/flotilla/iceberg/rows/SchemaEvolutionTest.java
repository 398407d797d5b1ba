package io.flotilla.iceberg.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaType;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.expressions.Expressions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaEvolutionTest {
    private final TestTable table = new TestTable();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'int' | 1 | 'long' | 5000000000 | 1 | 5000000000
            'float' | 0.5 | 'double' | 0.1 | 0.5 | 0.1
            'null' | null | ['null','int'] | 1 | null | 1
            'string' | 'a' | 'bytes' | 'b' | a | b
            'string' | 'a' | 'bytes' | 'ÿ' | a | null +bytes field f: its column has the type string, which cannot hold this binary
            'int' | 1 | 'double' | 2.0 | 1 | 2
            'int' | 1 | 'double' | 2.5 | 1 | null +bytes field f: its column has the type int, which cannot hold this double
            'double' | 1 | 'long' | 9007199254740993 | 1.0 | null +bytes field f: its column has the type double, which cannot hold this long
            'int' | 1 | ['int','string'] | 'a' | 1 | null +bytes field f: its column has the type int, which cannot hold this nested value
            {'type':'bytes','logicalType':'decimal','precision':2} | 1 | {'type':'bytes','logicalType':'decimal','precision':30} | 100 | 1 | 100
            {'type':'array','items':'int'} | [1] | {'type':'array','items':'long'} | [5000000000] | [1] | [5000000000]
            {'type':'map','values':['int','string']} | {'k':1} | {'type':'map','values':['boolean','int','string']} | {'k':true} | {k=(1, null, null)} | {k=(null, null, true)}
            {'type':'record','name':'E','fields':[]} | {} | {'type':'record','name':'E','fields':[{'name':'a','type':'int'}]} | {'a':1} | (null, null) | (null, 1)
            """)
    void oldAndNewProducersShareAColumn(
            String oldType, String oldValue, String newType, String newValue, String oldRow, String newRow)
            throws Exception {
        SchemaId old = table.avro("{'name':'f','type':" + oldType + "}");
        table.add(old, "{'f':" + oldValue + "}");
        table.add(table.avro("{'name':'f','type':" + newType + "}"), "{'f':" + newValue + "}");
        table.add(old, "{'f':" + oldValue + "}");
        assertThat(table.values()).containsExactly(oldRow, newRow, oldRow);
    }

    @Test
    void collidingNamesKeepTheirColumnsInEveryOrder() throws Exception {
        table.add(
                integers("id", "ID", "a.b", "a-b", "_value", "_pos", "1", "größe"),
                "{'id':1,'ID':2,'a.b':3,'a-b':4,'_value':5,'_pos':6,'1':7,'größe':8}");
        table.add(integers("a-b", "ID", "id_2"), "{'ID':2,'a-b':4,'id_2':9}");
        assertThat(table.values())
                .containsExactly("1, 2, 3, 4, 5, 6, 7, 8, null", "null, 2, null, 4, null, null, null, null, 9");
        assertThat(table.columns().replace(": long", ""))
                .isEqualTo("id, ID_2, a_b, a_b_2, _value_2, _pos_2, _1, größe, id_2_2");
    }

    @Test
    void aTableMayAskForLowerCaseNames() throws Exception {
        table.load()
                .updateProperties()
                .set(TableLayout.LOWER_CASE_COLUMNS, "true")
                .commit();
        table.add(integers("userId", "USERID"), "{'userId':1,'USERID':2}");
        assertThat(table.values()).containsExactly("1, 2");
        assertThat(table.columns()).isEqualTo("userid: long, userid_2: long");
    }

    @Test
    void aCatalogMayLowerCaseNamesAndLoseComments() throws Exception {
        SchemaId id = integers("userId");
        table.add(id, "{'userId':1}");
        table.values();
        table.load()
                .updateSchema()
                .updateColumnDoc("userId", null)
                .renameColumn("userId", "userid")
                .commit();
        table.add(id, "{'userId':2}");
        assertThat(table.values()).containsExactly("1", "2");
    }

    @Test
    void usersMayRenameAndDropColumns() throws Exception {
        table.add(integers("a", "b"), "{'a':1,'b':2}");
        table.values();
        table.load()
                .updateSchema()
                .renameColumn("a", "amount")
                .deleteColumn("b")
                .commit();
        table.add(integers("a"), "{'a':3}");
        assertThat(table.values()).containsExactly("1", "3");
    }

    @Test
    void twoBrokersAddColumnsAtOnce() throws Exception {
        try (TableWriter first = new TableWriter(table.load(), table.decoding(table), TestTable.MEMORY);
                TableWriter second = new TableWriter(table.load(), table.decoding(table), TestTable.MEMORY)) {
            first.write(0, table.add(integers("a", "b"), "{'a':1,'b':2}"));
            second.write(0, table.add(integers("c", "a"), "{'a':3,'c':4}"));
            table.append(Stream.concat(first.finish().stream(), second.finish().stream())
                    .toList());
        }
        assertThat(table.values()).containsExactly("1, 2, null", "3, null, 4");
    }

    @Test
    void tooManyColumnsLoseNoRow() throws Exception {
        table.add(integers("c0"), "{'c0':1}");
        table.add(
                integers(IntStream.range(0, SchemaEvolution.MAX_COLUMNS)
                        .mapToObj(i -> "c" + i)
                        .toArray(String[]::new)),
                "{'c0':2,'c1':3}");
        assertThat(table.values())
                .containsExactly("1", "2 +bytes field c1: the table would have more than 2000 columns");
    }

    @Test
    void aRefusedColumnLosesNoRow() throws Exception {
        table.load()
                .updateSpec()
                .addField("hour", Expressions.hour("_kafka.timestamp"))
                .commit();
        table.add(integers("a"), "{'a':1}");
        table.add(integers("a", "hour"), "{'a':2,'hour':3}");
        assertThat(table.values()).containsExactly("1", "2 +bytes field hour: the catalog refuses the new columns");
    }

    @Test
    void aTableWithoutOurColumnsIsRefused() {
        table.load().updateSchema().deleteColumn("_kafka.key").commit();
        assertThatThrownBy(() -> TableLayout.check(table.load()))
                .hasMessageContainingAll("_kafka", "key: binary", "iceberg.table");
    }

    private SchemaId integers(String... names) throws InvalidSchemaException {
        return table.register(
                SchemaType.JSON,
                Stream.of(names)
                        .map(name -> "'" + name + "':{'type':'integer'}")
                        .collect(Collectors.joining(",", "{'properties':{", "}}")));
    }
}
