package io.flotilla.registry.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * What the key of a record means. Other registries spell the same key in other ways.
 *
 * @param version 0 unless the type is {@link Type#SCHEMA}
 */
public record Key(Type type, Subject subject, int version) implements Comparable<Key> {
    /** The subject of the NOOP record that holds a context's highest id. Other registries skip NOOP records. */
    static final String HIGHEST_ID = "__highest_id";

    /** The context of such a record that holds for all contexts. No real one may have this name. */
    static final String EVERY_CONTEXT = ".*";

    /** With a restored topic's id appended, the subject of the NOOP record which says that it has reserved ids. */
    static final String RESTORED = "__restored_";

    private static final Comparator<Key> ORDER =
            Comparator.comparing(Key::type).thenComparing(Key::subject).thenComparingInt(Key::version);

    /** The value of {@code keytype}. */
    public enum Type {
        SCHEMA,
        CONFIG,
        MODE,
        DELETE_SUBJECT,
        CLEAR_SUBJECT,
        CONTEXT,
        NOOP
    }

    public Key(Type type, Subject subject) {
        this(type, subject, 0);
    }

    public Key(VersionKey version) {
        this(Type.SCHEMA, version.subject(), version.version());
    }

    /** Reads a key, or throws an {@link IllegalArgumentException}. */
    static Key parse(String text) {
        JsonNode json = Json.parse(text);
        Type type = Type.valueOf(json.path("keytype").asText(""));
        if (type == Type.CONTEXT) {
            return new Key(type, Subject.parse(":" + json.path("context").asText("") + ":"));
        }
        Subject subject = Subject.parse(json.path("subject").asText(""));
        int version = type == Type.SCHEMA ? json.path("version").asInt(0) : 0;
        if (type == Type.SCHEMA && version < 1) {
            throw new IllegalArgumentException("the key has no version");
        }
        return new Key(type, subject, version);
    }

    /** The usual spelling. */
    byte[] bytes() {
        ObjectNode json = Json.object().put("keytype", type.name());
        if (type == Type.CONTEXT) {
            json.put("tenant", "default").put("context", subject.context());
        } else {
            json.put("subject", subjectOrNull());
        }
        if (type == Type.SCHEMA) {
            json.put("version", version);
        }
        return Json.bytes(json.put("magic", type == Type.SCHEMA ? 1 : 0));
    }

    @Nullable
    String subjectOrNull() {
        return subject.equals(Subject.GLOBAL) ? null : subject.toString();
    }

    @Override
    public int compareTo(Key other) {
        return ORDER.compare(this, other);
    }
}
