package io.flotilla.registry.state;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.flotilla.broker.memory.HeapSize;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Everything in the registry at one offset of its topic. Immutable and thread-safe: only a {@link StateBuilder} writes the fields, and
 * only those of its private copy. Lookups take logarithmic time.
 */
public final class RegistryState {
    /** A version with its indexes and an ordinary name. */
    private static final int ENTRY_BYTES = 700;

    private static final int ORDINARY_NAME_BYTES = 128;

    public static final RegistryState EMPTY = new RegistryState();

    record Id(String context, int id) implements Comparable<Id> {
        @Override
        public int compareTo(Id other) {
            int order = Integer.compare(id, other.id);
            return order != 0 ? order : context.compareTo(other.context);
        }
    }

    /** No entry is empty. */
    TreePMap<Subject, TreePMap<Integer, Version>> subjects = TreePMap.empty();

    Index<Id> byId = Index.empty();

    /** Under the GUID, and under the content's hash if that differs. */
    Index<UUID> byHash = Index.empty();

    Index<VersionKey> referrers = Index.empty();

    /** In canonical JSON. */
    TreePMap<Subject, String> configs = TreePMap.empty();

    TreePMap<Subject, Mode> modes = TreePMap.empty();

    /** By context; never falls. */
    TreePMap<String, Integer> highestIds = TreePMap.empty();

    /** The keys of types DELETE_SUBJECT and CONTEXT that have a value. */
    TreePSet<Key> markers = TreePSet.empty();

    Spellings spellings = Spellings.NONE;
    int versionCount;
    long textSize;
    long skippedRecords;
    boolean mirrored;

    private RegistryState() {}

    RegistryState copy() {
        RegistryState copy = new RegistryState();
        copy.subjects = subjects;
        copy.byId = byId;
        copy.byHash = byHash;
        copy.referrers = referrers;
        copy.configs = configs;
        copy.modes = modes;
        copy.highestIds = highestIds;
        copy.markers = markers;
        copy.spellings = spellings;
        copy.versionCount = versionCount;
        copy.skippedRecords = skippedRecords;
        copy.textSize = textSize;
        copy.mirrored = mirrored;
        return copy;
    }

    /** The subjects that have a version, even a soft-deleted one, in order. */
    public Set<Subject> subjects() {
        return subjects.keySet();
    }

    /** A subject's versions by number, with the soft-deleted ones. */
    public NavigableMap<Integer, Version> versions(Subject subject) {
        TreePMap<Integer, Version> versions = subjects.get(subject);
        return versions == null ? TreePMap.<Integer, Version>empty() : versions;
    }

    /** A subject's versions, the oldest first. */
    public List<Version> versions(Subject subject, boolean withDeleted) {
        return versions(subject).values().stream()
                .filter(version -> withDeleted || !version.deleted())
                .toList();
    }

    public @Nullable Version latest(Subject subject, boolean withDeleted) {
        for (Version version : versions(subject).descendingMap().values()) {
            if (withDeleted || !version.deleted()) {
                return version;
            }
        }
        return null;
    }

    public @Nullable Version version(VersionKey key) {
        return versions(key.subject()).get(key.version());
    }

    /** The versions that have an id, soft-deleted ones included. */
    public Stream<Version> withId(String context, int id) {
        return resolve(byId.get(new Id(context, id)));
    }

    /** A version of this subject that has the id, perhaps soft-deleted; null if there is none. */
    public @Nullable Version withId(Subject subject, int id) {
        VersionKey first = byId.get(new Id(subject.context(), id)).ceiling(new VersionKey(subject, 0));
        return first == null || !first.subject().equals(subject) ? null : version(first);
    }

    /** The versions, in any context, that have a GUID. */
    public Stream<Version> withGuid(UUID guid) {
        return resolve(byHash.get(guid)).filter(version -> version.guid().equals(guid));
    }

    /** The versions, in any context, that have exactly this content. */
    public Stream<Version> withContent(Content content) {
        return resolve(byHash.get(content.hash()))
                .filter(version -> version.content().equals(content));
    }

    /** The versions that refer to one directly, soft-deleted ones included. */
    public Stream<Version> referrers(VersionKey target) {
        return resolve(referrers.get(target));
    }

    /** The highest id that the context ever had or reserved; 0 if it had none. */
    public int highestId(String context) {
        return Math.max(highestIds.getOrDefault(context, 0), idFloor());
    }

    /** The id up to which every context's ids are reserved; 0 if none are. */
    public int idFloor() {
        return highestIds.getOrDefault(Key.EVERY_CONTEXT, 0);
    }

    /** The contexts that ever had an id, and the one that stands for {@link #idFloor}. */
    public Set<String> contextsWithIds() {
        return highestIds.keySet();
    }

    /** The subjects and contexts that have their own configuration. */
    public Set<Subject> configured() {
        return configs.keySet();
    }

    /** The modes that are set on exactly a subject or context. */
    public Map<Subject, Mode> ownModes() {
        return modes;
    }

    public SortedSet<String> contexts() {
        SortedSet<String> contexts = new TreeSet<>(Set.of(Subject.DEFAULT_CONTEXT));
        markers.stream()
                .filter(key -> key.type() == Key.Type.CONTEXT)
                .forEach(key -> contexts.add(key.subject().context()));
        for (String context : highestIds.keySet()) {
            if (subjectsIn(context).findAny().isPresent()) {
                contexts.add(context);
            }
        }
        return contexts;
    }

    public Stream<Subject> subjectsIn(String context) {
        return Stream.iterate(
                subjects.ceilingKey(new Subject(context, "")),
                subject -> subject != null && subject.context().equals(context),
                subjects::higherKey);
    }

    /** Returns a copy of the settings made for exactly this subject or context; null if there are none. */
    public @Nullable ObjectNode ownConfig(Subject subject) {
        String config = configs.get(subject);
        return config == null ? null : (ObjectNode) Json.parse(config);
    }

    /** Returns each setting from the subject, or else its context, or else the global ones. An alias is not inherited. */
    public ObjectNode config(Subject subject) {
        ObjectNode config = Json.object().put("compatibilityLevel", "BACKWARD");
        for (Subject scope : List.of(Subject.GLOBAL, subject.ofContext(), subject)) {
            config.remove("alias");
            ObjectNode own = ownConfig(scope);
            if (own != null) {
                config.setAll(own);
            }
        }
        return config;
    }

    /** Returns the subject that this one is an alias for, or itself. */
    public Subject resolveAlias(Subject subject) {
        ObjectNode config = ownConfig(subject);
        String alias = config == null ? "" : config.path("alias").asText("");
        return alias.isEmpty() ? subject : Subject.parse(alias, subject.context());
    }

    public @Nullable Mode ownMode(Subject subject) {
        return modes.get(subject);
    }

    /** The mode in force. */
    public Mode mode(Subject subject) {
        Mode mode = Mode.READWRITE;
        for (Subject scope : List.of(Subject.GLOBAL, subject.ofContext(), subject)) {
            mode = mode == Mode.READONLY_OVERRIDE ? mode : modes.getOrDefault(scope, mode);
        }
        return mirrored ? Mode.READONLY : mode;
    }

    /** Whether the topic is a mirror that is not promoted yet. */
    public boolean isMirrored() {
        return mirrored;
    }

    /** Versions of all subjects, soft-deleted ones included. */
    public int versionCount() {
        return versionCount;
    }

    /** Configurations and modes of all subjects and contexts. */
    public int settingCount() {
        return configs.size() + modes.size();
    }

    /** The bytes of heap for the texts of all versions and configurations. */
    public long textSize() {
        return textSize;
    }

    /** The bytes of heap for all versions, configurations and modes beside their texts. */
    public long entrySize() {
        return (long) ENTRY_BYTES * (versionCount() + settingCount());
    }

    /** What a subject's name adds to {@link #textSize()} for each of its entries: nothing, unless it is unusually long. */
    public static long nameSize(Subject subject) {
        return Math.max(
                0,
                HeapSize.ofCharacters(subject.context()) + HeapSize.ofCharacters(subject.name()) - ORDINARY_NAME_BYTES);
    }

    /** The bytes of the texts of one subject's versions and configuration. */
    public long textSize(Subject subject) {
        return HeapSize.ofCharacters(configs.get(subject))
                + versions(subject).values().stream()
                        .mapToLong(version -> version.content().size() + nameSize(subject))
                        .sum();
    }

    /** Records that were malformed or of an unknown type. */
    public long skippedRecords() {
        return skippedRecords;
    }

    /** Whether the log has a value for a key. */
    public boolean has(Key key) {
        return switch (key.type()) {
            case SCHEMA -> versions(key.subject()).containsKey(key.version());
            case CONFIG -> configs.containsKey(key.subject());
            case MODE -> modes.containsKey(key.subject());
            default -> markers.contains(key);
        };
    }

    private Stream<Version> resolve(Set<VersionKey> keys) {
        return keys.stream().map(key -> requireNonNull(version(key)));
    }
}
