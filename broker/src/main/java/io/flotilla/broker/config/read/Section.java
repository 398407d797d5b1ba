package io.flotilla.broker.config.read;

import io.flotilla.broker.config.read.Property.Draft;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Properties that belong together, in the order of their declarations. Its factories are those of {@link Property}, and each finished
 * definition joins the section.
 *
 * <p>Keep a section in a static field, and declare its properties in the same class. That class's initializer then fills it, so every
 * thread sees it complete and in the same order, whichever class loads first.
 */
@NullMarked
public final class Section {
    private final List<Property<?>> properties = new ArrayList<>();

    /** Once true, the section takes no more properties, because the reader would miss them. */
    private volatile boolean wasRead;

    /** Returns the properties of these sections, in this order. */
    public static List<Property<?>> join(Section... sections) {
        return Stream.of(sections)
                .flatMap(section -> section.properties().stream())
                .toList();
    }

    /** Returns the properties, and closes the section to further declarations. */
    public List<Property<?>> properties() {
        wasRead = true;
        return Collections.unmodifiableList(properties);
    }

    public List<String> names() {
        return properties().stream().map(Property::name).toList();
    }

    void add(Property<?> property) {
        if (wasRead) {
            throw new IllegalStateException(
                    property + " is declared after its section was read; declare it earlier, in the section's class");
        }
        properties.add(property);
    }

    public Draft<Boolean> bool(String name) {
        return Property.bool(name).in(this);
    }

    public Draft<Integer> integer(String name) {
        return Property.integer(name).in(this);
    }

    public Draft<Long> longInteger(String name) {
        return Property.longInteger(name).in(this);
    }

    public Draft<Double> decimal(String name) {
        return Property.decimal(name).in(this);
    }

    public Draft<String> text(String name) {
        return Property.text(name).in(this);
    }

    public Draft<Secret> secret(String name) {
        return Property.secret(name).in(this);
    }

    public Draft<String> oneOf(String name, String... words) {
        return Property.oneOf(name, words).in(this);
    }

    public Draft<List<String>> someOf(String name, String... words) {
        return Property.someOf(name, words).in(this);
    }

    public <T> Draft<T> parsed(String name, ValueType type, String allowed, Function<String, T> parser) {
        return Property.parsed(name, type, allowed, parser).in(this);
    }
}
