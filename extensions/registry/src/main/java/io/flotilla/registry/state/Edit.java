package io.flotilla.registry.state;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.coordinator.MachineRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the records of one change to a state, in the format that other registries read too. Not thread-safe. */
public final class Edit {
    private static final int MAX_LEFTOVERS = 100;

    /** Far more ids than a registry gives between two backups. */
    private static final int ID_MARGIN = 1_000_000;

    private final RegistryState state;
    private final List<MachineRecord> records = new ArrayList<>();

    private final @Nullable RegistryState inherited;
    private final long nowMs;

    /** Starts a change to a state that has lost no ids. */
    public Edit(RegistryState state) {
        this(state, null, 0);
    }

    /** Starts a change; {@code inherited} is an earlier state that may have come from a snapshot, or null. */
    public Edit(RegistryState state, @Nullable RegistryState inherited, long nowMs) {
        this.state = state;
        this.inherited = inherited;
        this.nowMs = nowMs;
    }

    /** Returns the highest id that the context may have given, including those that a restore has lost. */
    public int highestPossibleId(String context) {
        int highest = state.highestId(context);
        return inherited != null && inherited.highestId(context) == highest ? IdFloor.above(highest, nowMs) : highest;
    }

    /** The state before this change. */
    public RegistryState state() {
        return state;
    }

    /** Returns the records, after tombstones for some spellings that an outside registry left behind when it deleted their key. */
    public List<MachineRecord> records() {
        if (records.isEmpty()) {
            return List.of();
        }
        Stream<MachineRecord> leftovers =
                state.spellings.leftovers().stream().limit(MAX_LEFTOVERS).flatMap(this::tombstones);
        return Stream.concat(leftovers, records.stream()).toList();
    }

    public void put(Version version) {
        Key context = new Key(Key.Type.CONTEXT, version.subject().ofContext());
        if (!context.subject().equals(Subject.GLOBAL) && !state.has(context)) {
            add(
                    context,
                    Json.object()
                            .put("tenant", "default")
                            .put("context", context.subject().context()));
        }
        ObjectNode value = Json.object()
                .put("subject", version.subject().toString())
                .put("version", version.number())
                .put("id", version.id());
        if (!version.guid().equals(version.content().hash())) {
            value.put("guid", version.guid().toString());
        }
        add(new Key(version.key()), version.content().addTo(value).put("deleted", version.deleted()));
    }

    /** Soft-deletes all versions. The record replaces the last such record, so it must cover what that one deleted too. */
    public void softDelete(Subject subject) {
        add(
                new Key(Key.Type.DELETE_SUBJECT, subject),
                Json.object()
                        .put("subject", subject.toString())
                        .put("version", state.versions(subject).lastKey()));
    }

    /** Removes versions of one subject for good. Their ids are never given again. */
    public void hardDelete(Subject subject, List<Version> versions) {
        reserveIds(subject.context(), 0);
        versions.forEach(version -> remove(new Key(version.key())));
    }

    /** Makes the context's new ids start above this one, and above all that it ever had. */
    public void reserveIds(String context, int throughId) {
        add(
                new Key(Key.Type.NOOP, new Subject(context, Key.HIGHEST_ID)),
                Json.object().put("id", Math.max(throughId, state.highestId(context))));
    }

    /** The same for every context, including future ones.  */
    public void reserveIds(int throughId) {
        reserveIds(Key.EVERY_CONTEXT, throughId);
    }

    /** Reserves the ids that a restored topic's source may have given after its backup. Returns false if the topic has done so before. */
    public boolean reserveAfterRestore(UUID topicId) {
        Key done = new Key(Key.Type.NOOP, Subject.parse(Key.RESTORED + topicId));
        if (state.has(done)) {
            return false;
        }
        reserveIds(withMargin(state.contextsWithIds().stream()
                .mapToInt(state::highestId)
                .max()
                .orElse(0)));
        add(done, Json.object());
        return true;
    }

    /** Returns how far to reserve ids after a backup's highest. Leaves at least half of the remaining ids free. */
    public static int withMargin(int id) {
        return id + Math.min(ID_MARGIN, (Integer.MAX_VALUE - id) / 2);
    }

    public void putConfig(Subject subject, ObjectNode config) {
        Key key = new Key(Key.Type.CONFIG, subject);
        add(key, valueFor(key).setAll(config));
    }

    public void putMode(Subject subject, Mode mode) {
        Key key = new Key(Key.Type.MODE, subject);
        add(key, valueFor(key).put("mode", mode.name()));
    }

    /** Removes the value of a key, if it has one. */
    public void remove(Key key) {
        if (state.has(key)) {
            tombstones(key).forEach(records::add);
        }
    }

    private static ObjectNode valueFor(Key key) {
        return key.subjectOrNull() == null ? Json.object() : Json.object().put("subject", key.subjectOrNull());
    }

    private Stream<MachineRecord> tombstones(Key key) {
        return state.spellings.of(key).stream().map(spelling -> new MachineRecord(spelling, null));
    }

    private void add(Key key, ObjectNode value) {
        records.add(new MachineRecord(key.bytes(), Json.bytes(value)));
    }
}
