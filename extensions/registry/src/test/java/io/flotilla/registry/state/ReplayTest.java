package io.flotilla.registry.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Records as outside registries write them. */
class ReplayTest {
    private static final String USUAL = "{'keytype':'SCHEMA','subject':'s','version':1,'magic':1}";
    private static final String REORDERED = "{'subject': 's', 'version': 1, 'magic': 1, 'keytype': 'SCHEMA'}";
    private static final Subject SUBJECT = Subject.parse("s");

    private final StateBuilder builder = new StateBuilder(RegistryState.EMPTY);

    private void apply(String key, String value) {
        builder.apply(
                key.replace('\'', '"').getBytes(UTF_8),
                value == null ? null : value.replace('\'', '"').getBytes(UTF_8),
                0);
    }

    private static List<String> tombstones(Edit edit) {
        return edit.records().stream()
                .filter(record -> record.value() == null)
                .map(record -> new String(record.key(), UTF_8).replace('"', '\''))
                .toList();
    }

    @Test
    void aSoftDeletedRecordAloneKeepsItsIdAndIsNotParsed() {
        apply(USUAL, "{'id':7,'schema':'not a schema','deleted':true}");
        assertThat(builder.build().withId(SUBJECT, 7).deleted()).isTrue();
        assertThat(builder.build().highestId(".")).isEqualTo(7);
    }

    @Test
    void everySpellingOfAKeyGetsATombstone() {
        apply(REORDERED, "{'id':7,'schema':'x'}");
        apply(USUAL, "{'id':7,'schema':'x','deleted':true}");
        Edit edit = new Edit(builder.build());
        edit.hardDelete(SUBJECT, edit.state().versions(SUBJECT, true));
        assertThat(tombstones(edit)).containsExactlyInAnyOrder(USUAL, REORDERED);
    }

    @Test
    void theNextChangeRemovesASpellingThatAnOutsideTombstoneMissed() {
        apply(USUAL, "{'id':7,'schema':'x'}");
        apply(REORDERED, null);
        Edit edit = new Edit(builder.build());
        edit.putMode(Subject.GLOBAL, Mode.READONLY);
        assertThat(edit.state().subjects()).isEmpty();
        assertThat(tombstones(edit)).containsExactly(USUAL);
    }

    @Test
    void unknownRecordsAreSkippedAndCounted() {
        apply("{'keytype':'NOOP','magic':0}", null);
        apply("{'keytype':'ASSOC','magic':0}", "{}");
        apply("", "{}");
        apply(USUAL, "{'id':9}");
        apply("{'keytype':'CONFIG','subject':null,'magic':0}", "{'compatibilityLevel':'FULL'}");
        RegistryState state = builder.build();
        assertThat(state.skippedRecords()).isEqualTo(3);
        assertThat(state.highestId(".")).isEqualTo(9);
        assertThat(state.config(SUBJECT).path("compatibilityLevel").asText()).isEqualTo("FULL");
    }
}
