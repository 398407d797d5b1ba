package io.flotilla.registry.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.Mode;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.StateBuilder;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.schemas.model.SchemaLimits;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which schemas count as known, and what each setting does to a new one. Texts have ' for ". */
class RegistrationTest {
    private static final Capacity CAPACITY = new Capacity(100, 1 << 20);
    private static final String MONEY = record("a.Money", "{'name':'cents','type':'long','x':1,'y':2,'z':3}");
    private static final Content REFERRING = content(
            "AVRO",
            record("b.Order", "{'name':'sum','type':'a.Money'}"),
            "'references':[{'name':'a.Money','subject':'money','version':1}]");
    private static final String INLINED = record("b.Order", "{'name':'sum','type':" + MONEY + "}");
    private static final String REORDERED = INLINED.replace("'x':1,'y':2", "'y':2,'x':1");

    private final StateBuilder state = new StateBuilder(RegistryState.EMPTY);
    private final ParsedSchemas parsed = new ParsedSchemas(SchemaLimits.DEFAULT);

    private static String record(String name, String fields) {
        return "{'type':'record','name':'" + name + "','fields':[" + fields + "]}";
    }

    private static ObjectNode object(String members) {
        return (ObjectNode) Json.parse("{" + members.replace('\'', '"') + "}");
    }

    private static Content content(String type, String text, String... more) {
        return Content.of(
                object(String.join(",", more)).put("schemaType", type).put("schema", text.replace('\'', '"')));
    }

    private static Content avro(String text, String... more) {
        return content("AVRO", text, more);
    }

    private <R> R change(Function<Edit, R> change) {
        Edit edit = new Edit(state.build());
        R result = change.apply(edit);
        edit.records().forEach(record -> state.apply(record.key(), record.value(), 0));
        return result;
    }

    private void configure(String settings) {
        change(edit -> Configs.update(edit, Subject.GLOBAL, Configs.checked(object(settings)), CAPACITY));
    }

    private Candidate candidate(String subject, Content content) {
        return new Candidate(parsed, state.build(), Subject.parse(subject), content, false, any -> {}, () -> {});
    }

    private Version register(String subject, Content content) {
        return register(subject, content, Registration.UNSET);
    }

    private Version register(String subject, Content content, int id) {
        change(edit -> Modes.set(
                edit, Subject.GLOBAL, id == Registration.UNSET ? Mode.READWRITE : Mode.IMPORT, true, CAPACITY));
        Registration registration = Registration.check(candidate(subject, content), id, Registration.UNSET, CAPACITY);
        return registration.known() != null
                ? registration.known()
                : change(registration::apply).orElseThrow();
    }

    private void assertRefused(String subject, Content content, String... words) {
        assertThatThrownBy(() -> register(subject, content)).hasMessageContainingAll(words);
    }

    @Test
    void otherSpellingsOfAnAvroSchemaAreKnown() {
        register("money", avro(MONEY));
        Version first = register("s", REFERRING);

        for (String text : List.of(INLINED, REORDERED)) {
            assertThat(candidate("s", avro(text)).find(false)).isEqualTo(first);
            assertThat(register("s", avro(text))).isEqualTo(first);
        }
        for (String more : List.of("'z':4", "'z':3,'doc':'d'", "'z':3,'default':0", "'z':3,'aliases':['c']")) {
            assertThat(candidate("s", avro(INLINED.replace("'z':3", more))).find(false))
                    .isNull();
        }
        assertThat(register("s", avro(INLINED), 50).id()).isEqualTo(50);
    }

    @Test
    void spellingsStoredBeforeFormat5KeepTheirIds() {
        register("money", avro(MONEY));
        List<Content> spellings = List.of(REFERRING, avro(INLINED), avro(REORDERED));
        spellings.forEach(one -> register("s", one, 2 + spellings.indexOf(one)));

        assertThat(spellings.stream().map(one -> candidate("s", one).find(false).id()))
                .containsExactly(2, 3, 4);
        change(edit -> Deletions.version(edit, Subject.parse("s"), 2, false));
        assertThat(spellings.stream().map(one -> register("s", one).id())).containsExactly(2, 3, 4);
    }

    @Test
    void editionsRegisterAndMisnamedReferencesAreOnlyImported() {
        register("a", content("PROTOBUF", "message A {}"));
        register("b", content("PROTOBUF", "message B {}"));
        Content edition = content("PROTOBUF", "edition = '2023';");
        Content misnamed = content(
                "PROTOBUF",
                "import 'x/a.proto'; import 'x/b.proto'; message M { optional A a = 1; optional B b = 2; }",
                "'references':[{'name':'b.proto','subject':'b','version':1},{'name':'A','subject':'a','version':1}]");

        register("e", edition);
        assertRefused("s", misnamed, "x/a.proto");
        register("s", misnamed, 9);
        assertThat(register("s", misnamed.with(misnamed.text() + " message N {}", misnamed.references()))
                        .number())
                .isEqualTo(2);
    }

    @Test
    void validateNewSchemasDecidesAboutNames() {
        register("namespace", avro(record("pg-prod.1.Value", "")));
        Content flawed = avro(record("my-table", ""));
        assertRefused("s", flawed, "my-table");
        register("s", flawed, 7);
        register("s", avro(record("my-table", "{'name':'a','type':'int','default':0}")));

        configure("'validateNewSchemas':false");
        register("t", flawed);

        configure("'validateNewSchemas':true");
        assertRefused("u", avro(record("pg-prod.Value", "")), "pg-prod");
        assertRefused("s", avro(record("my-table", "{'name':'b','type':'int','default':0}")), "my-table");
        assertThat(register("s", flawed).id()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLenientPolicyLetsOptionalPropertiesComeAndGo(boolean open) {
        Function<String, Content> json =
                keywords -> content("JSON", "{'items':{'additionalProperties':" + open + "," + keywords + "}}");
        configure("'compatibility':'FULL'");
        register("s", json.apply("'properties':{'a':{'type':'string'}}"));
        Content other = json.apply("'properties':{'b':{'type':'string'}}");
        assertRefused("s", other, "CONTENT_MODEL");

        configure("'compatibilityPolicy':'lenient'");
        register("s", other);
        assertRefused("s", json.apply("'properties':{'b':{'type':'integer'}}"), "TYPE_CHANGED");
        assertRefused("s", json.apply("'properties':{'c':{'type':'string'}},'required':['c']"), "REQUIRED");
    }

    @Test
    void anInheritedVersionPropertyFollowsTheNumber() {
        register("s", avro("'int'", "'metadata':{'properties':{'confluent:version':'1','owner':'o'}}"));
        register("s", avro("'long'"));
        change(edit -> Deletions.version(edit, Subject.parse("s"), 2, false));
        Version third = register("s", avro("'double'"));

        assertThat(third.content().property("confluent:version")).isEqualTo("3");
        assertThat(third.content().property("owner")).isEqualTo("o");
        assertThat(register("s", avro("'double'"))).isEqualTo(third);
    }

    @Test
    void validateFieldsRefusesReservedNames() {
        configure("'defaultMetadata':{'properties':{'confluent:reserved':'pence, cents'}}");
        register("unchecked", avro(MONEY));
        configure("'validateFields':true");
        for (Content content : List.of(
                avro(MONEY),
                content("JSON", "{'properties':{'cents':{}}}"),
                content("PROTOBUF", "message M { optional int32 cents = 1; }"))) {
            assertRefused("s", content, "field cents", "validateFields: 'true'");
        }
        register("s", avro(INLINED));
    }

    @Test
    void validateRulesChecksTheMergedRules() {
        configure("'defaultRuleSet':{'domainRules':[{'name':'r','type':'CEL','mode':'UPGRADE'}]}");
        register("unchecked", avro("'int'"));
        configure("'validateRules':true");
        assertRefused("s", avro("'int'"), "rule 'r'", "WRITEREAD");
        configure("'overrideRuleSet':{'domainRules':[{'name':'r','type':'CEL','mode':'WRITE'}]}");
        assertThat(register("s", avro("'int'")).content().ruleSet()).contains("WRITE");
    }

    @Test
    void aCompatibilityGroupAlsoHoldsAgainstOneVersion() {
        configure("'compatibilityGroup':'major'");
        List<Version> first = List.of(register("s", avro("'int'")));
        assertThat(candidate("s", avro("'string'")).problems(first)).isNotEmpty();
        configure("'overrideMetadata':{'properties':{'major':'2'}}");
        assertThat(candidate("s", avro("'string'")).problems(first)).isEmpty();
    }

    @Test
    void normalizeHoldsWithoutTheParameter() {
        configure("'normalize':true");
        assertThat(register("s", content("JSON", "{'b':1,'a':2}")))
                .isEqualTo(register("s", content("JSON", "{'a':2,'b':1}")));
    }

    @Test
    void aSettingWithoutEffectIsNotConfirmed() {
        assertThatThrownBy(() -> configure("'compatibilityPolicy':'LAX'")).hasMessageContaining("strict and lenient");
        assertThatThrownBy(() -> configure("'alias':'s'")).hasMessageContaining("Only a subject");
        assertThatThrownBy(() -> configure("'normalise':true")).hasMessageContaining("normalize");
        assertThat(Configs.checked(object("'normalize':true,'other':1"))).isEqualTo(object("'normalize':true"));
    }
}
