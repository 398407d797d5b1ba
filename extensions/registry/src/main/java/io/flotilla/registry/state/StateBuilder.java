package io.flotilla.registry.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.memory.HeapSize;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Applies records to a state. Skips and counts what it cannot read, so that no record stops the registry. Not thread-safe. */
public final class StateBuilder {
    private final RegistryState state;

    public StateBuilder(RegistryState start) {
        this.state = start.copy();
    }

    /** Returns the state so far; the builder may go on. */
    public RegistryState build() {
        return state.copy();
    }

    public void setMirrored(boolean mirrored) {
        state.mirrored = mirrored;
    }

    /**
     * Applies one record.
     *
     * @param value null for a tombstone
     * @param timestamp in milliseconds since the epoch
     */
    public void apply(byte[] spelledKey, byte @Nullable [] value, long timestamp) {
        try {
            Key key = Key.parse(new String(spelledKey, UTF_8));
            if (key.type() == Key.Type.NOOP && !key.subject().name().startsWith(Key.RESTORED)) {
                if (value != null && key.subject().name().equals(Key.HIGHEST_ID)) {
                    raiseHighestId(
                            key.subject().context(), parse(value).path("id").asInt(0));
                }
                return;
            }
            boolean existed = state.has(key);
            if (value == null) {
                remove(key);
            } else {
                put(key, parse(value), timestamp);
            }
            if ((key.type() == Key.Type.CONFIG || key.type() == Key.Type.MODE) && existed != (value != null)) {
                state.textSize += (existed ? -1 : 1) * RegistryState.nameSize(key.subject());
            }
            state.spellings = state.spellings.after(key, spelledKey, value == null, existed);
        } catch (IllegalArgumentException e) {
            state.skippedRecords++;
        }
    }

    private static ObjectNode parse(byte[] value) {
        if (Json.parse(new String(value, UTF_8)) instanceof ObjectNode object) {
            return object;
        }
        throw new IllegalArgumentException("the value is not an object");
    }

    private void put(Key key, ObjectNode value, long timestamp) {
        Subject subject = key.subject();
        switch (key.type()) {
            case SCHEMA -> putVersion(new VersionKey(subject, key.version()), value, timestamp);
            case CONFIG -> {
                value.remove(List.of("subject", "offset", "ts"));
                setConfig(subject, Objects.toString(Json.canonical(value), "{}"));
            }
            case MODE ->
                state.modes = state.modes.plus(
                        subject, Mode.valueOf(value.path("mode").asText("")));
            case DELETE_SUBJECT -> {
                state.markers = state.markers.plus(key);
                softDelete(subject, value.path("version").asInt(0));
            }
            case CLEAR_SUBJECT -> clear(subject);
            default -> state.markers = state.markers.plus(key);
        }
    }

    private void remove(Key key) {
        switch (key.type()) {
            case SCHEMA -> removeVersion(new VersionKey(key.subject(), key.version()));
            case CONFIG -> setConfig(key.subject(), null);
            case MODE -> state.modes = state.modes.minus(key.subject());
            default -> state.markers = state.markers.minus(key);
        }
    }

    private void setConfig(Subject subject, @Nullable String config) {
        state.textSize += HeapSize.ofCharacters(config) - HeapSize.ofCharacters(state.configs.get(subject));
        state.configs = config == null ? state.configs.minus(subject) : state.configs.plus(subject, config);
    }

    private void putVersion(VersionKey key, ObjectNode value, long timestamp) {
        int id = value.path("id").asInt(-1);
        // First, so that not even the id of a skipped record is given again.
        raiseHighestId(key.subject().context(), id);
        if (id < 0 || !value.path("schema").isTextual()) {
            throw new IllegalArgumentException("the value has no id or no schema");
        }
        Content read = Content.of(value);
        // The versions of one id share one copy of the text.
        TreePSet<VersionKey> sameId =
                state.byId.get(new RegistryState.Id(key.subject().context(), id));
        Version sibling = sameId.isEmpty() ? null : state.version(sameId.first());
        Content content = sibling != null && sibling.content().equals(read) ? sibling.content() : read;
        UUID hash = content.hash();
        UUID guid =
                value.hasNonNull("guid") ? UUID.fromString(value.path("guid").asText()) : hash;
        Version version =
                new Version(key, id, guid, content, value.path("deleted").asBoolean(), timestamp);
        removeVersion(key);
        store(version);
        index(version, hash, true);
    }

    private void store(Version version) {
        TreePMap<Integer, Version> versions = state.subjects.getOrDefault(version.subject(), TreePMap.empty());
        state.subjects = state.subjects.plus(version.subject(), versions.plus(version.number(), version));
    }

    private void removeVersion(VersionKey key) {
        Version version = state.version(key);
        if (version != null) {
            TreePMap<Integer, Version> rest =
                    requireNonNull(state.subjects.get(key.subject())).minus(key.version());
            state.subjects =
                    rest.isEmpty() ? state.subjects.minus(key.subject()) : state.subjects.plus(key.subject(), rest);
            index(version, version.content().hash(), false);
        }
    }

    private void index(Version version, UUID hash, boolean present) {
        VersionKey key = version.key();
        state.textSize += (present ? 1 : -1) * (version.content().size() + RegistryState.nameSize(key.subject()));
        state.versionCount += present ? 1 : -1;
        state.byId = state.byId.with(new RegistryState.Id(key.subject().context(), version.id()), key, present);
        state.byHash = state.byHash.with(hash, key, present);
        if (!version.guid().equals(hash)) {
            state.byHash = state.byHash.with(version.guid(), key, present);
        }
        for (VersionKey target : version.targets()) {
            state.referrers = state.referrers.with(target, key, present);
        }
    }

    private void softDelete(Subject subject, int throughVersion) {
        for (Version version : state.versions(subject, false)) {
            if (version.number() <= throughVersion) {
                store(version.softDeleted());
            }
        }
    }

    /** An outside registry drops the soft-deleted versions of a subject or context when an import starts, which may reuse their ids. */
    private void clear(Subject scope) {
        for (Subject subject :
                scope.isContext() ? state.subjectsIn(scope.context()).toList() : List.of(scope)) {
            state.versions(subject, true).stream()
                    .filter(Version::deleted)
                    .forEach(version -> removeVersion(version.key()));
        }
    }

    private void raiseHighestId(String context, int id) {
        if (id > state.highestId(context)) {
            state.highestIds = state.highestIds.plus(context, id);
        }
    }
}
