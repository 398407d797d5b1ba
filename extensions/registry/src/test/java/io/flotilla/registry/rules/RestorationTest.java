package io.flotilla.registry.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.objectstore.restore.SchemaMerge;
import io.flotilla.registry.state.Content;
import io.flotilla.registry.state.Edit;
import io.flotilla.registry.state.Json;
import io.flotilla.registry.state.Mode;
import io.flotilla.registry.state.Reference;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.state.StateBuilder;
import io.flotilla.registry.state.Subject;
import io.flotilla.registry.state.Version;
import io.flotilla.registry.state.VersionKey;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestorationTest {
    private static final Capacity CAPACITY = new Capacity(10_000, 1 << 30);

    private final StateBuilder lost = new StateBuilder(RegistryState.EMPTY);
    private final StateBuilder fresh = new StateBuilder(RegistryState.EMPTY);

    private static int change(StateBuilder state, Consumer<Edit> change) {
        Edit edit = new Edit(state.build());
        change.accept(edit);
        edit.records().forEach(record -> state.apply(record.key(), record.value(), 0));
        return edit.records().size();
    }

    private static void put(StateBuilder state, String subject, int id, String text, Reference... references) {
        Content content = new Content("JSON", text, List.of(references), null, null);
        change(
                state,
                edit -> edit.put(
                        new Version(new VersionKey(Subject.parse(subject), 1), id, content.hash(), content, false, 0)));
    }

    private Restoration restoration() {
        return new Restoration(lost.build(), 0, CAPACITY);
    }

    /** Returns the number of steps. */
    private int restore() {
        int steps = 0;
        while (change(fresh, restoration()::step) > 0) {
            assertThat(++steps).isLessThan(100);
        }
        return steps;
    }

    @Test
    void versionsAndSettingsReturnAndNoOldIdIsGivenAgain() {
        put(lost, "a", 1, "a");
        put(lost, ":.far:b", 70_000_000, "b");
        change(lost, edit -> edit.softDelete(Subject.parse("a")));
        change(lost, edit -> edit.putMode(Subject.GLOBAL, Mode.READONLY));
        change(lost, edit -> edit.putConfig(Subject.parse("a"), Json.object().put("compatibilityLevel", "NONE")));

        restore();

        RegistryState state = fresh.build();
        for (Subject subject : lost.build().subjects()) {
            assertThat(state.versions(subject)).isEqualTo(lost.build().versions(subject));
            assertThat(state.config(subject)).isEqualTo(lost.build().config(subject));
            assertThat(state.mode(subject)).isEqualTo(Mode.READONLY);
        }
        assertThat(state.highestId(".far")).isEqualTo(71_000_000);
        assertThat(state.highestId(".newer-than-the-backup")).isEqualTo(1_000_000);
        assertThat(restore()).isZero();
    }

    @Test
    void aLargeRegistryReservesItsIdsInTheFirstStep() {
        IntStream.rangeClosed(1, 1_000).forEach(id -> put(lost, "s" + id, id, "text" + id));
        change(lost, edit -> edit.reserveIds(1_000_000));
        change(fresh, restoration()::step);
        assertThat(fresh.build().idFloor()).isEqualTo(2_000_000);
        assertThat(restore()).isPositive();
        assertThat(fresh.build().versionCount()).isEqualTo(1_000);
    }

    @Test
    void anIdOfAnotherSchemaIsRefused() {
        put(lost, "a", 1, "payer, payee");
        put(fresh, "b", 1, "payee, payer");
        assertThatThrownBy(this::restore).hasMessageContainingAll("Schema id 1", "version 1 of b");
    }

    @Test
    void aReferenceToAnotherSchemaIsRefused() {
        put(lost, "money", 1, "cents");
        put(lost, "order", 2, "order", new Reference("money", "money", 1));
        put(fresh, "money", 9, "euros");
        assertThatThrownBy(this::restore).hasMessageContainingAll("Schema id 2", "version 1 of money");
    }

    @Test
    void idsThatAgreeAreMergedAndATakenVersionIsNamed() {
        put(lost, "a", 1, "a");
        put(lost, "b", 2, "b");
        put(lost, "c", 3, "c");
        put(fresh, "a", 1, "a");
        put(fresh, "b", 9, "other");

        SchemaMerge.Result result = restoration().preview(fresh.build());
        restore();

        assertThat(result.added()).isOne();
        assertThat(result.problems()).singleElement().asString().contains("id 2 stays unknown");
        assertThat(result.warnings()).singleElement().asString().contains("such as 9");
        assertThat(fresh.build().withId(".", 3)).hasSize(1);
        assertThat(fresh.build().withId(".", 9)).hasSize(1);
    }
}
