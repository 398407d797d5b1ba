package io.flotilla.broker.config.topicrules;

import io.flotilla.broker.config.read.Property;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** What a rule allows for one property: values, and for numbers also ranges such as {@code 1..48} or {@code 3..}. Immutable. */
public final class AllowedValues {
    /** Separates the bounds of a range, both of which it includes. */
    public static final String RANGE = "..";

    private static final BigDecimal INFINITE = BigDecimal.valueOf(Long.MAX_VALUE);

    private final Property<?> property;
    private final List<String> choices;
    private final List<Predicate<Object>> tests;

    /** Throws {@link IllegalArgumentException} unless the property accepts each value and bound. */
    AllowedValues(Property<?> property, List<String> choices) {
        this.property = property;
        this.choices = List.copyOf(choices);
        if (choices.isEmpty()) {
            throw new IllegalArgumentException("name at least one value");
        }
        this.tests = choices.stream().map(this::test).toList();
    }

    public String name() {
        return property.name();
    }

    /** The values and ranges as they were written. */
    public List<String> choices() {
        return choices;
    }

    /** Takes a value that the property accepts. */
    public boolean allows(String value) {
        Object meaning = meaning(value);
        return tests.stream().anyMatch(test -> test.test(meaning));
    }

    /** Whether two values that the property accepts differ only in their spelling. */
    public boolean isSame(String one, String other) {
        return meaning(one).equals(meaning(other));
    }

    private Predicate<Object> test(String choice) {
        int dots = choice.indexOf(RANGE);
        if (dots < 0) {
            return meaning(choice)::equals;
        }
        BigDecimal min = bound(choice.substring(0, dots), INFINITE.negate());
        BigDecimal max = bound(choice.substring(dots + RANGE.length()), INFINITE);
        if (choice.strip().equals(RANGE) || choice.contains("...") || min.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    "'" + choice + "' is no range; write LOW..HIGH, LOW.. or ..HIGH, where -1 is infinite");
        }
        return value -> value instanceof BigDecimal number && number.compareTo(min) >= 0 && number.compareTo(max) <= 0;
    }

    private BigDecimal bound(String text, BigDecimal open) {
        if ((text.isBlank() ? open : meaning(text)) instanceof BigDecimal number) {
            return number;
        }
        throw new IllegalArgumentException("only numbers have ranges; list the allowed values");
    }

    private Object meaning(String text) {
        Object value = property.parse(text);
        if (value instanceof Number) {
            BigDecimal number = new BigDecimal(value.toString());
            boolean isLimit = name().endsWith(".ms") || name().endsWith(".bytes");
            return isLimit && number.signum() < 0 ? INFINITE : number;
        }
        return value instanceof List<?> items ? Set.copyOf(items) : value;
    }
}
