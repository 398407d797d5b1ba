package io.flotilla.schemas.model;

import io.flotilla.schemas.model.DataType.Scalar;
import io.flotilla.schemas.model.TypedValue.Interpreted;
import io.flotilla.schemas.model.TypedValue.Unfit;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one schema's payloads into typed values. Each format translates its schema once into a tree of {@link Mapping}s; this class keeps
 * the limits that they share. Not thread-safe.
 */
public abstract class TypedReader {
    /** Of one payload, nulls included. A payload of 1 MiB, the default limit, holds at most half as many numbers. */
    public static final int MAX_VALUES = 2 << 20;

    /** Each use of a named type repeats its fields, so a short schema can have billions. */
    private static final int MAX_FIELDS = 1_000;

    private static final int MAX_DEPTH = 20;

    /** Converts a format's own representation of a value. */
    protected interface Conversion<S> {
        @Nullable
        Object apply(S source) throws InvalidDataException;
    }

    /** A type, and how to get its values. */
    protected record Mapping<S>(DataType type, Conversion<S> conversion) {
        public Mapping {}

        public @Nullable Object read(S source) throws InvalidDataException {
            return conversion.apply(source);
        }
    }

    private final Deque<Object> enclosingTypes = new ArrayDeque<>();
    private int fields;
    private long values;
    private boolean exact;

    /** Does not move the payload's position. */
    public abstract TypedValue read(ByteBuffer payload) throws InvalidDataException;

    /**
     * Reads a value that has no schema id, and so no message indexes.
     *
     * @param message which Protobuf message; null for the first. Other formats ignore it
     */
    public TypedValue readPlain(ByteBuffer value, @Nullable String message) throws InvalidDataException {
        return read(value);
    }

    protected final <S> TypedValue convert(Mapping<S> root, @Nullable String name, S source, boolean sourceIsExact)
            throws InvalidDataException {
        values = 0;
        exact = sourceIsExact;
        Object value = root.read(source);
        return new TypedValue(root.type(), name, value, exact, null);
    }

    /** Adds the meaning of a Connect type, if that fits the plain type. The outermost type stays plain. */
    protected final <S> Mapping<S> annotated(Mapping<S> plain, ConnectType connect) {
        return annotated(plain, connect, source -> null);
    }

    /** The same, where {@code original} returns a more precise value than the plain mapping, or else null. */
    protected final <S> Mapping<S> annotated(Mapping<S> plain, ConnectType connect, Conversion<S> original) {
        ConnectType.Meaning meaning = enclosingTypes.isEmpty() ? null : connect.meaning(plain.type());
        if (meaning == null) {
            return plain;
        }
        Unfit unfit = new Unfit("the value is malformed or out of range for " + connect.name());
        return new Mapping<>(new DataType.Annotated(plain.type(), meaning.type()), source -> {
            Object value = plain.read(source);
            if (value == null) {
                return null;
            }
            Object input = Objects.requireNonNullElse(original.apply(source), value);
            if (input instanceof Unfit) {
                return input;
            }
            try {
                Object logical = meaning.conversion().apply(input);
                return logical instanceof Timestamp time
                        ? new Interpreted(value, time.micros(), time.isExactInMicros())
                        : new Interpreted(value, logical, true);
            } catch (DateTimeException | ArithmeticException | IllegalArgumentException e) {
                return new Interpreted(value, unfit, true);
            }
        });
    }

    /**
     * Maps a type that contains others. It becomes JSON text where it recurs, and where the schema is too deep or too wide.
     *
     * @param identity equal for all uses of the type
     * @param width how many types it contains directly
     */
    protected final <S> Mapping<S> nested(
            Object identity, int width, Supplier<Mapping<S>> expanded, Conversion<S> asJson) {
        if (enclosingTypes.isEmpty()) {
            fields = 0;
        } else if (enclosingTypes.contains(identity)
                || enclosingTypes.size() == MAX_DEPTH
                || fields + width > MAX_FIELDS) {
            return new Mapping<>(Scalar.STRING, asJson);
        }
        fields += width;
        enclosingTypes.push(identity);
        Mapping<S> mapping = expanded.get();
        enclosingTypes.pop();
        return mapping;
    }

    /** Maps a struct whose fields all read the same source, in the order of the map. */
    protected final <S> Mapping<S> struct(Map<String, Mapping<S>> members) {
        List<Mapping<S>> mappings = List.copyOf(members.values());
        return new Mapping<>(structType(members), source -> {
            count(mappings.size());
            @Nullable Object[] struct = new Object[mappings.size()];
            for (int i = 0; i < struct.length; i++) {
                struct[i] = mappings.get(i).read(source);
            }
            return struct;
        });
    }

    protected static <S> DataType structType(Map<String, Mapping<S>> members) {
        return new DataType.Struct(members.entrySet().stream()
                .map(member ->
                        new DataType.Field(member.getKey(), member.getValue().type()))
                .toList());
    }

    /** Call it before allocating the values. */
    protected final void count(long newValues) throws InvalidDataException {
        values += newValues;
        if (values > MAX_VALUES) {
            throw new InvalidDataException("the payload has more than " + MAX_VALUES + " values");
        }
    }

    /** Counts text that can be far longer than its part of the payload. */
    protected final String counted(String text) throws InvalidDataException {
        count(text.length() / Long.BYTES);
        return text;
    }

    protected final void markInexact() {
        exact = false;
    }

    /** Returns the value of a timestamp. */
    protected final Object micros(long seconds, long nanos) {
        exact &= nanos % 1_000 == 0;
        try {
            return Math.addExact(Math.multiplyExact(seconds, 1_000_000), Math.floorDiv(nanos, 1_000));
        } catch (ArithmeticException e) {
            return new Unfit("a timestamp cannot be " + seconds + " seconds from 1970");
        }
    }
}
