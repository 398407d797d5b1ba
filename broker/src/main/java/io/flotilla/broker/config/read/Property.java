package io.flotilla.broker.config.read;

import io.flotilla.wire.format.FormatGate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One property a user may set: its name, how its value is written, what is allowed, its default and its meaning.
 * Immutable. Built by a method of its {@link Section}, or by a static method if it has none; {@code doc} ends the definition:
 *
 * <pre>{@code
 * Property<Integer> NUM_PARTITIONS =
 *         TOPICS.integer("num.partitions").range(1, 10_000).byDefault("1").doc("Partitions of a topic ...");
 * }</pre>
 *
 * @param <T> the value as the program reads it
 */
public final class Property<T> {
    /** How the doc of a property without effect starts. The rest of it is the reason that {@link IgnoredSettings} gives. */
    public static final String NO_EFFECT = "Accepted, without effect: ";

    private final String name;
    private final ValueType type;
    private final Function<String, T> parser;
    private final String allowed;
    private final String defaultText;
    private final T defaultValue;
    private final boolean required;
    private final boolean dynamic;
    private final boolean perListener;
    private final FormatGate gate;
    private final boolean guardsData;
    private final boolean onceIgnored;
    private final String doc;

    private Property(Draft<T> draft, String doc) {
        this.name = draft.name;
        this.type = draft.type;
        this.parser = draft.parser;
        this.allowed = draft.allowed;
        this.required = draft.required;
        this.dynamic = draft.dynamic;
        this.perListener = draft.perListener;
        this.gate = draft.gate;
        this.guardsData = draft.guardsData;
        this.onceIgnored = draft.onceIgnored;
        this.doc = doc;
        this.defaultText = draft.defaultText;
        this.defaultValue = defaultText == null ? null : parse(defaultText);
    }

    public String name() {
        return name;
    }

    public ValueType type() {
        return type;
    }

    /** What a value may be, in words: {@code 1 to 10000}, {@code true or false}. */
    public String allowed() {
        return allowed;
    }

    /** The default as a user would write it, or null when the property is unset unless somebody sets it. */
    public String defaultText() {
        return defaultText;
    }

    /** The default, or null. */
    public T defaultValue() {
        return defaultValue;
    }

    /** True when there is no default and the property must be set. */
    public boolean required() {
        return required;
    }

    /** True when the property can be changed while brokers run, for the whole cluster or for one broker. */
    public boolean dynamic() {
        return dynamic;
    }

    /** True when a listener may have its own value. Such a property never changes while brokers run. */
    public boolean perListener() {
        return perListener;
    }

    /** What the cluster's format version must allow before the metadata stores this setting. */
    public Optional<FormatGate> gate() {
        return Optional.ofNullable(gate);
    }

    /** True when this stored value guards data, and so survives a request that omits it. */
    public boolean guardsData(String text) {
        if (!guardsData) {
            return false;
        }
        try {
            return !Objects.equals(parse(text), defaultValue);
        } catch (IllegalArgumentException ofAnotherRelease) {
            return true;
        }
    }

    /** This property under a listener's prefix, where it has no default. */
    public Property<T> prefixed(String fullName) {
        return new Draft<>(fullName, type, allowed, parser).perListener().doc(doc);
    }

    public String doc() {
        return doc;
    }

    /** Why the property has no effect, without a full stop; empty if it has one. */
    public Optional<String> whyIgnored() {
        return doc.startsWith(NO_EFFECT)
                ? Optional.of(doc.substring(NO_EFFECT.length(), doc.length() - 1))
                : Optional.empty();
    }

    /**
     * The value for a text as a user writes it; surrounding blanks do not count.
     *
     * @throws IllegalArgumentException saying what is allowed
     */
    public T parse(String text) {
        String trimmed = text.trim();
        try {
            return parser.apply(trimmed);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + trimmed + "' is not allowed; must be " + allowed, e);
        }
    }

    /** As {@link #parse}, for a text from the metadata or a backup; see {@link Draft#onceIgnored}. */
    public T parseStored(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException notAllowed) {
            if (onceIgnored) {
                return defaultValue;
            }
            throw notAllowed;
        }
    }

    /** The parsed value among these settings, or the default if they lack it. */
    public T valueIn(Map<String, String> settings) {
        String text = settings.get(name);
        return text == null ? defaultValue : parse(text);
    }

    @Override
    public String toString() {
        return name;
    }

    /** {@code true} or {@code false}, in whatever letters: Python's {@code str(True)} is {@code True}. */
    public static Draft<Boolean> bool(String name) {
        Draft<Boolean> bool = choice(name, ValueType.BOOLEAN, List.of("true", "false"), Boolean::valueOf);
        Function<String, Boolean> small = bool.parser;
        bool.parser = text -> small.apply(text.toLowerCase(Locale.ROOT));
        return bool;
    }

    /** A whole number of 32 bits; give its {@link Draft#range}. */
    public static Draft<Integer> integer(String name) {
        return new Draft<>(name, ValueType.INT, "a whole number", Integer::valueOf);
    }

    /** A whole number of 64 bits; give its {@link Draft#range}. */
    public static Draft<Long> longInteger(String name) {
        return new Draft<>(name, ValueType.LONG, "a whole number", Long::valueOf);
    }

    /** A number that need not be whole; give its {@link Draft#range}. */
    public static Draft<Double> decimal(String name) {
        return new Draft<>(name, ValueType.DOUBLE, "a number", Double::valueOf);
    }

    /** Any text that is not empty. */
    public static Draft<String> text(String name) {
        return parsed(name, ValueType.STRING, "a text that is not empty", text -> {
            if (text.isEmpty()) {
                throw new IllegalArgumentException("must not be empty; remove the line to leave it unset");
            }
            return text;
        });
    }

    /** A password or key, which is never described or quoted. An empty value means the same as no line. */
    public static Draft<Secret> secret(String name) {
        return parsed(name, ValueType.PASSWORD, "any text", Secret::new).emptyIsUnset();
    }

    /** One of some words. */
    public static Draft<String> oneOf(String name, String... words) {
        return choice(name, ValueType.STRING, List.of(words), Function.identity());
    }

    /** Words from a fixed set, comma-separated, or none of them; doubles do not count. */
    public static Draft<List<String>> someOf(String name, String... words) {
        List<String> known = List.of(words);
        String allowed = "a comma-separated list of " + join(known) + ", or empty";
        return parsed(name, ValueType.LIST, allowed, text -> {
            if (text.isEmpty()) {
                return List.of();
            }
            List<String> items = Arrays.stream(text.split(",", -1))
                    .map(String::trim)
                    .distinct()
                    .toList();
            if (!known.containsAll(items)) {
                throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + allowed);
            }
            return items;
        });
    }

    /**
     * Whatever the parser makes of the text.
     *
     * @param allowed what a value may be, in words
     * @param parser throws IllegalArgumentException, saying what is wrong, for a text that it refuses
     */
    public static <T> Draft<T> parsed(String name, ValueType type, String allowed, Function<String, T> parser) {
        return new Draft<>(name, type, allowed, parser);
    }

    private static <T> Draft<T> choice(String name, ValueType type, List<String> words, Function<String, T> parser) {
        String allowed = join(words);
        return parsed(name, type, allowed, text -> {
            if (!words.contains(text)) {
                throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + allowed);
            }
            return parser.apply(text);
        });
    }

    private static String join(List<String> words) {
        return words.stream().collect(Collectors.joining(" or "));
    }

    /** A definition that is not finished. Used by one thread, once. */
    public static final class Draft<T> {
        private final String name;
        private final ValueType type;
        private Function<String, T> parser;
        private String allowed;
        private String defaultText;
        private boolean required;
        private boolean dynamic;
        private boolean perListener;
        private FormatGate gate;
        private boolean guardsData;
        private boolean onceIgnored;
        private Section section;
        private long minimum;

        private Draft(String name, ValueType type, String allowed, Function<String, T> parser) {
            this.name = Objects.requireNonNull(name);
            this.type = type;
            this.allowed = allowed;
            this.parser = parser;
        }

        /** Allows numbers from {@code min} to {@code max}, both included. */
        public Draft<T> range(long min, long max) {
            boolean openEnded = max == (type == ValueType.INT ? Integer.MAX_VALUE : Long.MAX_VALUE);
            allowed = openEnded ? min + " or more" : min + " to " + max;
            minimum = min;
            Function<String, T> number = parser;
            parser = text -> {
                T value = number.apply(text);
                double size = ((Number) value).doubleValue();
                if (openEnded && size > max) {
                    // Kafka writes "no limit" as the largest double.
                    return number.apply(Long.toString(max));
                }
                if (!(size >= min && size <= max)) {
                    throw new NumberFormatException();
                }
                return value;
            };
            return this;
        }

        /** After {@link #range}: also accepts whole numbers down to Kafka's lower bound, and treats them as the range's minimum. */
        public Draft<T> acceptingFrom(long lowest) {
            allowed = (lowest == Long.MIN_VALUE ? "any number" : lowest + " or more") + "; less than " + minimum
                    + " counts as " + minimum;
            Function<String, T> inRange = parser;
            parser = text -> {
                long number = Long.parseLong(text);
                return inRange.apply(number >= lowest && number < minimum ? Long.toString(minimum) : text);
            };
            return this;
        }

        /** Also accepts a value that Kafka accepts, and reads it as another; null means that the default applies. */
        public Draft<T> reading(String kafkas, String ours) {
            Function<String, T> usual = parser;
            parser = text -> !text.equals(kafkas) ? usual.apply(text) : ours == null ? null : usual.apply(ours);
            return this;
        }

        /** An empty value means the same as no line. */
        public Draft<T> emptyIsUnset() {
            return reading("", null);
        }

        /** The value while nobody sets the property, written as a user would. */
        public Draft<T> byDefault(String text) {
            defaultText = text;
            return this;
        }

        /** There is no sensible default: the property must be set. */
        public Draft<T> mustBeSet() {
            required = true;
            return this;
        }

        /** Can be changed while brokers run. */
        public Draft<T> changeable() {
            dynamic = true;
            return this;
        }

        /** May also be set as {@code listener.name.NAME.property}; see {@code ListenerSettings}. */
        public Draft<T> perListener() {
            perListener = true;
            return this;
        }

        /** The metadata stores this setting only once the gate is open. Every new setting of topics, groups or the cluster needs one. */
        public Draft<T> since(FormatGate gate) {
            this.gate = gate;
            return this;
        }

        /** Any value but the default guards data; see {@code StickySettings}. */
        public Draft<T> guardsData() {
            guardsData = true;
            return this;
        }

        /** An older release stored any value and ignored it. So a stored value that is not allowed counts as the default. */
        public Draft<T> onceIgnored() {
            onceIgnored = true;
            return this;
        }

        /** The finished property joins this section. The methods of {@link Section} call this. */
        public Draft<T> in(Section section) {
            this.section = section;
            return this;
        }

        /** Ends the definition with what the property means: a sentence or two, with units. */
        public Property<T> doc(String doc) {
            Property<T> property = new Property<>(this, doc);
            if (section != null) {
                section.add(property);
            }
            return property;
        }
    }
}
