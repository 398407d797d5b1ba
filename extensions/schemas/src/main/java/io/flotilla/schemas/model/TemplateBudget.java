package io.flotilla.schemas.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Bounds one {@link Schema#template}, since types can contain themselves, and a short schema can describe a huge value. For one thread. */
public final class TemplateBudget {
    private static final int MAX_VALUES = 5_000;
    private static final int MAX_VALUES_WITH_OPTIONAL = 500;
    private static final int MAX_DEPTH = 30;
    private static final int MAX_DEPTH_WITH_OPTIONAL = 8;

    /** The types around the present value, the outermost first. */
    private final List<Object> enclosing = new ArrayList<>();

    private int values;

    /** Counts a value, and returns whether there is room for it. */
    public boolean spend() {
        return ++values <= MAX_VALUES;
    }

    /** Whether there is room for a value that the schema does not require. A type within itself gets none. */
    public boolean allowsOptional() {
        return values < MAX_VALUES_WITH_OPTIONAL
                && enclosing.size() < MAX_DEPTH_WITH_OPTIONAL
                && enclosing.stream().allMatch(type -> occurrences(type) == 1);
    }

    /** Makes the members of a type, which is compared by identity. Returns null if it is too deep, or within itself twice. */
    public <T> @Nullable T within(Object type, Supplier<@Nullable T> members) {
        if (enclosing.size() == MAX_DEPTH || occurrences(type) == 2) {
            return null;
        }
        enclosing.add(type);
        T value = members.get();
        enclosing.removeLast();
        return value;
    }

    @SuppressWarnings("ReferenceEquality") // A recursive type is the same object, and equals would walk it.
    private long occurrences(Object type) {
        return enclosing.stream().filter(other -> other == type).count();
    }
}
