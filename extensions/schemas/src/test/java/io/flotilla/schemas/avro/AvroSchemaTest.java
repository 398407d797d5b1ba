package io.flotilla.schemas.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroSchemaTest {
    private static SchemaSource source(String text, SchemaSource.Reference... references) {
        return new SchemaSource(SchemaType.AVRO, text.replace('\'', '"'), List.of(references));
    }

    private static Schema parse(String text, SchemaSource.Reference... references) throws Exception {
        return Schemas.parse(source(text, references), SchemaLimits.DEFAULT);
    }

    private static String record(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }

    @Test
    void spellingsOfOneSchemaAreEqual() throws Exception {
        assertThat(parse("{'type':'string'}").text()).isEqualTo("\"string\"");
        assertThat(parse(record("a.R", "{'name':'f','type':{'type':'fixed','name':'F','namespace':'a','size':1}}"))
                        .text())
                .isEqualTo(parse(record("a.R", "{'type':{'type':'fixed','name':'F','size':1},'name':'f'}"))
                        .text());
        assertThat(parse(record("R", "{'name':'f','type':'int','y':1,'x':2,'aliases':['b','a']}"))
                        .normalizedText())
                .isEqualTo(parse(record("R", "{'name':'f','type':'int','x':2,'y':1,'aliases':['a','b']}"))
                        .normalizedText());
    }

    @Test
    void referencesArePrintedByName() throws Exception {
        String text = record("R", "{'name':'f','type':'b.S'}");
        Schema schema =
                parse(text, new SchemaSource.Reference("b.S", source(record("b.S", "{'name':'n','type':'int'}"))));
        assertThat(schema.text()).isEqualTo(source(text).text());
        assertThat(schema.decode(ByteBuffer.wrap(new byte[] {2}))).isEqualTo("{\"f\":{\"n\":1}}");
        assertThatThrownBy(() -> parse(text)).hasMessageContaining("b.S");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            {'type':'Long','logicalType':'timestamp-millis'} ; field f: unknown type 'Long'
            ['null','R',{'type':'map','values':'strng'}] ; field f: unknown type 'strng'
            {'type':'recrod','name':'S','fields':[]} ; field f: unknown type 'recrod'
            {'type':'record','name':'b.S','fields':[{'name':'g','type':'R'}]} ; field f.g: unknown type 'R'
            {'type':'enum','name':'E','symbols':['a-b']} ; field f: illegal name 'a-b'
            """)
    void aWrongWordIsNamedWithItsField(String type, String message) {
        assertThatThrownBy(() -> parse(record("a.R", "{'name':'f','type':" + type + "}")))
                .hasMessageContaining(message);
    }

    @Test
    void aNewNullableFieldNeedsADefault() throws Exception {
        Schema old = parse(record("R", ""));
        assertThat(parse(record("R", "{'name':'f','type':['null','int']}")).problemsReading(old))
                .extracting(Incompatibility::kind)
                .containsExactly("READER_FIELD_MISSING_DEFAULT_VALUE");
        assertThat(parse(record("R", "{'name':'f','type':['null','int'],'default':null}"))
                        .problemsReading(old))
                .isEmpty();
    }

    @Test
    void anInvalidDefaultParsesButCountsAsNone() throws Exception {
        for (String field :
                List.of("{'name':'f','type':'string','default':null}", "{'name':'f','type':'R','default':{}}")) {
            Schema schema = parse(record("R", field + ",{'name':'g','type':'int','default':1}"));
            assertThat(schema.problemsReading(parse(record("R", field)))).isEmpty();
            assertThat(schema.problemsReading(parse(record("R", ""))))
                    .singleElement()
                    .extracting(Incompatibility::description)
                    .asString()
                    .contains("'f'", "an invalid default");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ['null','string'] | {'string':'é'} | 'é'
            ['int','long'] | {'long':1} | {'long':1}
            ['null','double'] | 'NaN' | 'NaN'
            ['string','double'] | {'double':'NaN'} | {'double':'NaN'}
            'float' | -0.0 | -0.0
            ['null',{'type':'map','values':'int'}] | {'map':{'map':1}} | {'map':{'map':1}}
            {'type':'long','logicalType':'timestamp-micros'} | -1 | '1969-12-31T23:59:59.999999Z'
            {'type':'long','logicalType':'timestamp-millis'} | '2026-03-01 12:00:00Z' | '2026-03-01T12:00:00Z'
            {'type':'long','logicalType':'timestamp-millis'} | '2026-03-01 13:00:00,300 +0100' | '2026-03-01T12:00:00.300Z'
            {'type':'long','logicalType':'local-timestamp-millis'} | '2026-03-01 12:00:00' | '2026-03-01T12:00:00'
            {'type':'int','logicalType':'date'} | 1 | '1970-01-02'
            {'type':'int','logicalType':'time-millis'} | -5 | -5
            {'type':'fixed','name':'D','size':8,'logicalType':'decimal','precision':9,'scale':2} | '-1.5' | -1.50
            {'type':'string','java-class':'no.such.Class'} | 'a' | 'a'
            """)
    void valuesAreReadable(String type, String input, String shown) throws Exception {
        Schema schema = parse(type);
        byte[] payload = schema.encode(input.replace('\'', '"'), null);
        assertThat(schema.decode(ByteBuffer.wrap(payload))).isEqualTo(shown.replace('\'', '"'));
        assertThat(schema.encode(shown.replace('\'', '"'), null)).isEqualTo(payload);
    }

    @Test
    void mistakesNameTheField() throws Exception {
        Schema schema = parse(record(
                "R",
                "{'name':'a','type':{'type':'array','items':['null'," + record("S", "{'name':'n','type':'int'}")
                        + "]}}"));
        assertThatThrownBy(() -> schema.encode("{\"a\":[null,{\"n\":\"x\"}]}", null))
                .hasMessageStartingWith("field a[1].n: expected an int");
        assertThatThrownBy(() -> schema.encode("{\"b\":1}", null))
                .hasMessageStartingWith("field b: R has no such field");
        assertThatThrownBy(() -> schema.validate(ByteBuffer.wrap(new byte[] {2, 2})))
                .hasMessageStartingWith("field a[0].n: the payload ends early");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'bytes' | feffffff07 | ends early
            'string' | 02ff | not UTF-8
            'int' | 0000 | follow the value
            {'type':'array','items':'null'} | feffffffffffffff7f00 | more values
            {'type':'record','name':'R','fields':[{'name':'r','type':'R'}]} | 00 | depth limit
            """)
    void badPayloadsAreRefused(String type, String hex, String reason) throws Exception {
        Schema schema = parse(type);
        ByteBuffer payload = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        assertThatThrownBy(() -> schema.decode(payload)).hasMessageContaining(reason);
        assertThatThrownBy(() -> schema.validate(payload)).hasMessageContaining(reason);
    }

    @Test
    void sharedAndChainedTypesTakeBoundedWork() throws Exception {
        assertThat(parse(doubling("int", 60)).problemsReading(parse(doubling("string", 60))))
                .isNotEmpty();
        List<String> chain = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            chain.add(record("R" + i, "{'name':'a','type':'R" + (i + 1) % 5000 + "'}"));
        }
        assertThatThrownBy(() -> parse(chain.toString()))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining("depth limit");
    }

    /** Once this fails, the library's checker may replace ours. */
    @Test
    void theLibrarysCheckerDoublesItsWorkWithEachSharedRecord() throws Exception {
        for (int records : List.of(8, 12)) {
            Schema reader = parse(doubling("int", records));
            Schema writer = parse(doubling("string", records));
            assertThat(SchemaCompatibility.checkReaderWriterCompatibility(
                                    new org.apache.avro.Schema.Parser().parse(reader.text()),
                                    new org.apache.avro.Schema.Parser().parse(writer.text()))
                            .getResult()
                            .getIncompatibilities()
                            .size())
                    .isGreaterThan(1 << records);
            assertThat(reader.problemsReading(writer)).hasSize(2);
        }
    }

    private static String doubling(String leaf, int records) {
        List<String> fields = new ArrayList<>();
        for (int i = 0; i < records; i++) {
            String inner = i == 0 ? leaf : "R" + (i - 1);
            fields.add("{'name':'f" + i + "','type':"
                    + record("R" + i, "{'name':'a','type':'" + inner + "'},{'name':'b','type':'" + inner + "'}") + "}");
        }
        return record("Top", String.join(",", fields));
    }

    @Test
    void verdictsAndPayloadsAgreeWithAvrosLibrary() throws Exception {
        int compatible = 0;
        for (int seed = 0; seed < 400; seed++) {
            Schema writer = parse(generate(seed, new Random(seed), 0, 0, "T"));
            Schema reader = parse(generate(seed, new Random(seed), 0.15, 0, "T"));
            String context = "seed " + seed + ": " + reader.text() + " reading " + writer.text();
            assertThat(parse(writer.text()).text()).isEqualTo(writer.text());
            assertThat(parse(writer.normalizedText()).normalizedText()).isEqualTo(writer.normalizedText());
            var written = new org.apache.avro.Schema.Parser().parse(writer.text());
            var read = new org.apache.avro.Schema.Parser().parse(reader.text());
            boolean reads = reader.problemsReading(writer).isEmpty();
            assertThat(reads)
                    .as(context)
                    .isEqualTo(SchemaCompatibility.checkReaderWriterCompatibility(read, written)
                            .getResult()
                            .getIncompatibilities()
                            .isEmpty());
            compatible += reads && !reader.text().equals(writer.text()) ? 1 : 0;
            for (Object value : new RandomData(written, 3, seed)) {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                new GenericDatumWriter<>(written)
                        .write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
                byte[] payload = bytes.toByteArray();
                writer.validate(ByteBuffer.wrap(payload));
                assertThat(writer.encode(writer.decode(ByteBuffer.wrap(payload)), null))
                        .as(context)
                        .isEqualTo(payload);
                if (reads) {
                    new GenericDatumReader<>(written, read)
                            .read(null, DecoderFactory.get().binaryDecoder(payload, null));
                }
            }
        }
        assertThat(compatible).isGreaterThan(20);
    }

    /** The seed fixes the shape; each choice deviates from it with the given chance. */
    private static String generate(long seed, Random noise, double chance, int depth, String name) {
        Random shape = new Random(new SplittableRandom(seed).nextLong());
        IntUnaryOperator pick = bound -> {
            int usual = shape.nextInt(bound);
            return noise.nextDouble() < chance ? noise.nextInt(bound) : usual;
        };
        UnaryOperator<String> inner =
                suffix -> generate(seed * 31 + suffix.hashCode(), noise, chance, depth + 1, name + suffix);
        List<String> primitives = List.of("'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'", "'boolean'");
        return switch (pick.applyAsInt(depth > 2 ? 3 : 8)) {
            case 0 -> primitives.get(pick.applyAsInt(7));
            case 1 ->
                "{'type':'enum','name':'" + name + "','symbols':['A'"
                        + List.of("]", ",'B']", "],'default':'A'").get(pick.applyAsInt(3)) + "}";
            case 2 -> "{'type':'fixed','name':'" + name + "','size':" + (1 + pick.applyAsInt(2)) + "}";
            case 3 -> "{'type':'array','items':" + inner.apply("i") + "}";
            case 4 -> "{'type':'map','values':" + inner.apply("v") + "}";
            case 5 ->
                "['null'," + primitives.get(pick.applyAsInt(3)) + "," + primitives.get(3 + pick.applyAsInt(4)) + ","
                        + record(name, "{'name':'" + name + "','type':" + inner.apply("u") + "}") + "]";
            default ->
                record(
                        name,
                        "{'name':'a','type':" + inner.apply("a") + "}"
                                + List.of(
                                                "",
                                                ",{'name':'b','type':'int'}",
                                                ",{'name':'c','aliases':['b'],'type':'long'}",
                                                ",{'name':'d','type':['null','" + name + "'],'default':null}")
                                        .get(pick.applyAsInt(4)));
        };
    }
}
