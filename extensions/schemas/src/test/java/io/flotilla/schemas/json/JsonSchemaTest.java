package io.flotilla.schemas.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.Schema;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemaTest {
    private static final String DRAFT_2020 = "'$schema':'https://json-schema.org/draft/2020-12/schema'";

    private static SchemaSource source(String text, SchemaSource.Reference... references) {
        return new SchemaSource(SchemaType.JSON, text.replace('\'', '"'), List.of(references));
    }

    private static Schema parse(String text, SchemaSource.Reference... references) throws Exception {
        return Schemas.parse(source(text, references), SchemaLimits.DEFAULT);
    }

    private static boolean fits(Schema schema, String value) {
        try {
            schema.encode(value.replace('\'', '"'), null);
            return true;
        } catch (InvalidDataException e) {
            assertThat(e).hasMessageNotContaining("Cannot");
            return false;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            {'$schema':'http://json-schema.org/draft-04/schema#','maximum':3,'exclusiveMaximum':true} ; 2 ; 3
            {'$schema':'http://json-schema.org/draft-06/schema#','const':{'a':1}} ; {'a':1.0} ; {'a':2}
            {'$ref':'http://json-schema.org/draft-07/schema#'} ; {'type':'string'} ; {'type':1}
            {'$ref':'https://json-schema.org/draft/2019-09/schema'} ; {'not':{'type':'string'}} ; {'not':{'type':1}}
            {'$ref':'https://json-schema.org/draft/2020-12/schema'} ; {'not':{'type':'string'}} ; {'not':{'type':1}}
            {'$schema':'https://json-schema.org/draft/2019-09/schema','$ref':'#a','$defs':{'a':{'$anchor':'a','properties':{'a':true}}},'unevaluatedProperties':false} ; {'a':1} ; {'b':1}
            {'pattern':'^(?=.*\\\\d)[a-z\\\\d\\\\u00e9]{2,4}$'} ; 'é1' ; 'ab'
            {'multipleOf':3} ; 300000000000000000000000000003 ; 300000000000000000000000000004
            """)
    void validates(String schema, String good, String bad) throws Exception {
        assertThat(fits(parse(schema), good)).isTrue();
        assertThat(fits(parse(schema), bad)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            'type':'object','required':[],'dependencies':{'a':[]} ; {'a':1} ; 1
            'required':['a','a'],'allOf':[] ; {'a':1} ; {}
            'enum':[1,1],'type':['integer','integer'] ; 1 ; 2
            'type':'string','description':null,'title':1,'examples':'a','format':1,'readOnly':'yes' ; 'a' ; 1
            'properties':{'a':{'type':'string','required':true,'minimum':'1'}} ; {} ; {'a':1}
            'type':'null','definitions':{'note':'text','a':{'type':'text'},'b':{'$ref':'gone'}} ; null ; 1
            """)
    void harmlessFlawsPass(String keywords, String good, String bad) throws Exception {
        for (Draft draft : Draft.values()) {
            validates("{'$schema':'" + draft.dialect().getId() + "'," + keywords + "}", good, bad);
        }
    }

    @Test
    void draft4MayHaveAnEmptyTupleOrAFlagWithoutItsBound() throws Exception {
        validates(
                "{'$schema':'http://json-schema.org/draft-04/schema#','items':[],'maxItems':1,'exclusiveMinimum':true}",
                "[1]",
                "[1,2]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'required':'a'}",
                "{'type':'integer','minimum':'1'}",
                "{'properties':{'a':'string'}}",
                "{'$ref':'#/definitions/a','definitions':{'a':{'type':'text'}}}"
            })
    void flawsThatAffectValidationAreRefused(String text) {
        assertThatThrownBy(() -> parse(text)).hasMessageContaining("Invalid JSON Schema: field");
    }

    @Test
    void followsRegisteredReferences() throws Exception {
        String text = "{'$id':'urn:order','properties':{'a':{'items':{'$ref':'n.json#/definitions/n'}}}}";
        Schema numbers =
                parse(text, new SchemaSource.Reference("n.json", source("{'definitions':{'n':{'type':'number'}}}")));
        Schema integers =
                parse(text, new SchemaSource.Reference("n.json", source("{'definitions':{'n':{'type':'integer'}}}")));
        assertThatThrownBy(() -> integers.encode("{\"a\":[1,1.5]}", null)).hasMessageStartingWith("field a[1]: ");
        assertThat(numbers.problemsReading(integers)).isEmpty();
        assertThat(integers.problemsReading(numbers))
                .extracting(Incompatibility::path)
                .containsExactly("#/properties/a/items");
        assertThatThrownBy(() -> parse("{'type':'text'}")).hasMessageContaining("field type");
    }

    @Test
    void opensNoUrlOrFile(@TempDir Path directory) throws Exception {
        try (ServerSocketChannel server = ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0))) {
            server.configureBlocking(false);
            String url = "http://127.0.0.1:" + server.socket().getLocalPort() + "/s.json";
            for (String uri : List.of(
                    url,
                    Files.writeString(directory.resolve("s.json"), "{}").toUri().toString(),
                    "classpath:draft-07/schema")) {
                for (String text :
                        List.of("{'$ref':'" + uri + "'}", "{" + DRAFT_2020 + ",'$dynamicRef':'" + uri + "'}")) {
                    assertThatThrownBy(() -> parse(text)).hasMessageContaining("No URL or file");
                    Schema stored = Schemas.parseStored(source(text), SchemaLimits.DEFAULT);
                    assertThatThrownBy(() -> stored.encode("1", null)).hasMessageContaining("No URL or file");
                }
                assertThat(fits(
                                parse("{'$schema':'" + uri + "','$id':'" + uri + "','items':{'$schema':'" + uri
                                        + "'}}"),
                                "[1]"))
                        .isTrue();
            }
            assertThat(server.accept()).isNull();
        }
    }

    @Test
    @Tag("ci")
    void workIsBounded() throws Exception {
        assertThat(fits(parse("{'pattern':'^(.*a){20}$'}"), "'" + "a".repeat(60) + "!'"))
                .isFalse();
        assertThat(fits(parse("{'pattern':'^(a|b)*$'}"), "'" + "ab".repeat(20_000) + "'"))
                .isTrue();
        for (String pattern : List.of("^(?=a)(.*a){20}$", "(|)".repeat(60) + "(?!)")) {
            assertThatThrownBy(() -> parse("{'pattern':'" + pattern + "'}").encode("\"" + "a".repeat(60) + "!\"", null))
                    .hasMessageContaining("backtracks");
        }
        assertThatThrownBy(() -> parse("{'pattern':'((a{1000}){1000}){1000}'}")).hasMessageContaining("repetitions");
        assertThatThrownBy(() -> parse("{'multipleOf':3}").encode("1e999999999", null))
                .hasMessageContaining("exponent");
        assertThatThrownBy(() -> parse("{'anyOf':[{'$ref':'#'}]}")).hasMessageContaining("loop");
        Schema loop = Schemas.parseStored(source("{'anyOf':[{'$ref':'#'}]}"), SchemaLimits.DEFAULT);
        assertThatThrownBy(() -> loop.encode("1", null)).hasMessageContaining("nested subschemas");
        StringBuilder doubling = new StringBuilder("{'$ref':'#/definitions/0','definitions':{");
        for (int i = 0; i < 40; i++) {
            doubling.append(
                    "'%d':{'anyOf':[{'$ref':'#/definitions/%d'},{'$ref':'#/definitions/%2$d'}]},".formatted(i, i + 1));
        }
        Schema strings = parse(doubling + "'40':{'type':'string'}}}");
        assertThatThrownBy(() -> strings.encode("1", null)).hasMessageContaining("too many steps");
        assertThat(strings.problemsReading(strings)).isEmpty();
        assertThat(parse("{'type':'integer'}").problemsReading(strings)).isNotEmpty();
    }

    /** The writer, the reader, and the kind of error. The last two rows are the changes that pass without proof. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            {} ; {'properties':{'a':{'type':'string'}}} ; PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL
            {'additionalProperties':false} ; {'properties':{'a':{'type':'string'}},'additionalProperties':false} ;
            {'properties':{'a':{}},'additionalProperties':false} ; {'additionalProperties':false} ; PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL
            {'patternProperties':{'^a':{'type':'integer'}}} ; {'properties':{'ab':{'type':'number'}}} ;
            {'additionalProperties':{'type':'integer'}} ; {'properties':{'a':{'type':'string'}}} ; PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL
            {} ; {'additionalProperties':false} ; ADDITIONAL_PROPERTIES_REMOVED
            {} ; {'required':['a']} ; REQUIRED_ATTRIBUTE_ADDED
            {'type':'number'} ; {'type':'integer'} ; TYPE_NARROWED
            {'type':'string'} ; {'type':'integer'} ; TYPE_CHANGED
            {'enum':[1,2]} ; {'const':1} ; ENUM_ARRAY_NARROWED
            {'maxLength':3} ; {'maxLength':2} ; MAX_LENGTH_DECREASED
            {'multipleOf':2} ; {'multipleOf':4} ; MULTIPLE_OF_EXPANDED
            {} ; {'pattern':'a'} ; PATTERN_ADDED
            {'items':[{}]} ; {'items':[{},{'type':'string'}]} ; ITEM_ADDED_TO_OPEN_CONTENT_MODEL
            {'dependencies':{'a':['b']}} ; {'dependencies':{'a':['b','c']}} ; DEPENDENCY_ARRAY_EXTENDED
            {'type':['string','null']} ; {'oneOf':[{'type':'null'},{'type':'string'},{'type':'array'}]} ;
            {'not':{'type':'integer'}} ; {'not':{'type':'number'}} ; NOT_TYPE_EXTENDED
            {'items':{'$ref':'#'},'maxItems':1} ; {'items':{'$ref':'#'},'maxItems':2} ;
            {'properties':{'a':{}}} ; {'properties':{'a':{'default':1}},'required':['a']} ;
            {'oneOf':[{'type':'integer'}]} ; {'oneOf':[{'type':'integer'},{'type':'number'}]} ;
            """)
    void compares(String writer, String reader, String kind) throws Exception {
        assertThat(parse(reader).problemsReading(parse(writer)).stream()
                        .map(Incompatibility::kind)
                        .collect(Collectors.joining(",")))
                .isEqualTo(kind == null ? "" : kind);
    }

    @Test
    @Tag("ci")
    void compatibleReadersAcceptWhatWritersDo() throws Exception {
        Random random = new Random(1);
        List<String> values = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            values.add(value(random, 0).replace('\'', '"'));
        }
        List<Schema> schemas = new ArrayList<>();
        List<List<String>> accepted = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            boolean modern = i % 2 == 0;
            String text = "{" + (modern ? DRAFT_2020 + "," : "") + keywords(random, 0, modern) + "}";
            Schema schema = parse(text);
            assertThat(parse(schema.text()).text()).isEqualTo(schema.text());
            var plain = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
                    .getSchema(schema.text());
            List<String> fitting =
                    values.stream().filter(value -> fits(schema, value)).toList();
            assertThat(fitting)
                    .as(text)
                    .isEqualTo(values.stream()
                            .filter(value ->
                                    plain.validate(value, InputFormat.JSON).isEmpty())
                            .toList());
            assertThat(schema.problemsReading(parse(text))).as(text).isEmpty();
            schemas.add(schema);
            accepted.add(fitting);
        }
        int compatible = 0;
        for (int reader = 0; reader < schemas.size(); reader++) {
            for (int writer = reader % 3; writer < schemas.size(); writer += 3) {
                if (schemas.get(reader).problemsReading(schemas.get(writer)).isEmpty()) {
                    compatible++;
                    assertThat(accepted.get(reader).containsAll(accepted.get(writer)))
                            .as(
                                    "%s reading %s",
                                    schemas.get(reader).text(),
                                    schemas.get(writer).text())
                            .isTrue();
                }
            }
        }
        assertThat(compatible).isGreaterThan(1000);
    }

    private static String pick(Random random, String choices) {
        String[] all = choices.split(" ", -1);
        return all[random.nextInt(all.length)];
    }

    private static String value(Random random, int depth) {
        String value = pick(
                random,
                depth > 1
                        ? "1 'a' null 1.5"
                        : "0 1 2 3 1.5 '' 'a' 'ba' null true [] {} [@] [@] [@,@] {'a':@} {'a':@} {'b':@} {'a':@,'b':@} {'c':@}");
        while (value.contains("@")) {
            value = value.replaceFirst("@", value(random, depth + 1));
        }
        return value;
    }

    /** In a template, @ is a subschema, % one that may be the root, and N a small number. */
    private static String keywords(Random random, int depth, boolean modern) {
        String leaves =
                "'type':'integer' 'type':'number' 'type':'string' 'type':'object' 'type':'array' 'type':['string','null'] 'enum':[1,'a'] 'const':N "
                        + "'minimum':N 'maximum':N 'exclusiveMaximum':N 'exclusiveMinimum':N 'multipleOf':2 'multipleOf':0.5 'minLength':N 'maxLength':N 'pattern':'^a' "
                        + "'minItems':N 'maxItems':N 'uniqueItems':true 'required':['a'] 'minProperties':N 'maxProperties':N";
        String nested =
                "'properties':{'a':%} 'properties':{'a':%,'b':%},'additionalProperties':% 'additionalProperties':% 'patternProperties':{'^a':%} "
                        + "'patternProperties':{'^b':%},'additionalProperties':% 'propertyNames':@ 'items':% 'contains':@ 'anyOf':[@,@] 'allOf':[@,@] 'not':@ "
                        + "'oneOf':[{'type':'string','allOf':[@]},{'type':'object','allOf':[@]}] 'if':@,'then':@,'else':@ "
                        + (modern
                                ? "'prefixItems':[%],'items':% 'dependentRequired':{'a':['b']} 'dependentSchemas':{'a':@} 'properties':{'a':%},'unevaluatedProperties':false"
                                : "'items':[%,%] 'items':[%],'additionalItems':% 'dependencies':{'a':['b']} 'dependencies':{'a':@}");
        StringBuilder text = new StringBuilder();
        for (char c :
                (pick(random, leaves) + (random.nextInt(3) > depth ? "," + pick(random, nested) : "")).toCharArray()) {
            if (c != '@' && c != '%') {
                text.append(c == 'N' ? pick(random, "1 2") : String.valueOf(c));
            } else {
                text.append(
                        random.nextInt(4) == 0
                                ? pick(random, c == '%' ? "true false false {'$ref':'#'}" : "true false")
                                : "{" + keywords(random, depth + 1, modern) + "}");
            }
        }
        return text.toString();
    }
}
