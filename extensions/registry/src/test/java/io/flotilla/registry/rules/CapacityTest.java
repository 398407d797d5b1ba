package io.flotilla.registry.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Mode;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.StateBuilder;
import io.flotilla.registry.state.Subject;
import io.flotilla.schemas.model.SchemaLimits;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CapacityTest {
    private static final Capacity CAPACITY = new Capacity(2, 100);

    private final StateBuilder state = new StateBuilder(RegistryState.EMPTY);

    private void change(Consumer<Edit> change) {
        Edit edit = new Edit(state.build());
        change.accept(edit);
        edit.records().forEach(record -> state.apply(record.key(), record.value(), 0));
    }

    private void register(String subject, String doc) {
        Content content = new Content("JSON", "{\"title\":\"" + doc + "\"}", List.of(), null, null);
        Candidate candidate = new Candidate(
                new ParsedSchemas(SchemaLimits.DEFAULT),
                state.build(),
                Subject.parse(subject),
                content,
                false,
                any -> {},
                () -> {});
        Registration registration = Registration.check(candidate, Registration.UNSET, Registration.UNSET, CAPACITY);
        if (registration.known() == null) {
            change(registration::apply);
        }
    }

    @Test
    void aFullRegistryTakesKnownSchemasAndOnlyAPermanentDeletionFreesSpace() {
        register("a", "a");
        assertThatThrownBy(() -> register("b", "b".repeat(90))).hasMessageContaining("schema.registry.max.total.bytes");
        register("b", "b");
        register("b", "b");
        change(edit -> Deletions.subject(edit, Subject.parse("a"), false));
        assertThatThrownBy(() -> register("c", "c")).hasMessageContaining("schema.registry.max.schemas");

        change(edit -> Deletions.subject(edit, Subject.parse("a"), true));
        register("c", "c".repeat(70));
        assertThat(state.build().subjects()).extracting(Subject::name).containsExactly("b", "c");
    }

    @Test
    void anIdFloorHoldsInNewContextsAndNeverFalls() {
        change(edit -> edit.reserveIds(1000));
        change(edit -> edit.reserveIds(5));
        register(":.new:a", "a");
        assertThat(state.build().withId(".new", 1001)).hasSize(1);
        assertThat(state.build().contexts()).containsExactly(".", ".new");
    }

    @Test
    void settingsHaveTheirOwnLimitAndCanStillChange() {
        for (String subject : List.of("a", "b")) {
            change(edit -> Modes.set(edit, Subject.parse(subject), Mode.READONLY, false, CAPACITY));
        }
        assertThatThrownBy(() -> change(edit -> Modes.set(edit, Subject.parse("c"), Mode.READONLY, false, CAPACITY)))
                .hasMessageContaining("configurations and modes");

        change(edit -> Modes.set(edit, Subject.parse("a"), Mode.READWRITE, false, CAPACITY));
        register("a", "a");
        assertThat(state.build().versionCount()).isEqualTo(1);
    }
}
