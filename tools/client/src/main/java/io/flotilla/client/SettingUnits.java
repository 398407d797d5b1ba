package io.flotilla.client;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Turns values with units, such as {@code retention.ms=7d} or {@code segment.bytes=1GiB}, into the plain numbers that brokers take.
 * The name of a setting or quota says whether it is a duration or a size.
 */
@NullMarked
public final class SettingUnits {
    private static final String DURATION_HELP = "ms, s, m, h, d or w, as in 7d or 1h30m";
    private static final String SIZE_HELP = "B, KiB, MiB, GiB, TiB (powers of 1024) or kB, MB, GB, TB (powers of 1000)";

    private static final String BY_DURATION = "by_duration:";

    private static final Map<String, Long> MILLIS = Map.of(
                    "ms", 1L,
                    "s sec secs second seconds", 1_000L,
                    "m min mins minute minutes", 60_000L,
                    "h hour hours", 3_600_000L,
                    "d day days", 86_400_000L,
                    "w week weeks", 604_800_000L)
            .entrySet()
            .stream()
            .flatMap(unit -> Stream.of(unit.getKey().split(" ")).map(word -> Map.entry(word, unit.getValue())))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    private static final Map<String, Long> MILLIS_BY_SUFFIX =
            Map.of("ms", 1L, "seconds", 1_000L, "minutes", 60_000L, "hours", 3_600_000L);
    private static final Map<String, Long> BYTES = Map.of(
            "b", 1L,
            "kib", 1L << 10,
            "mib", 1L << 20,
            "gib", 1L << 30,
            "tib", 1L << 40,
            "kb", 1_000L,
            "mb", 1_000_000L,
            "gb", 1_000_000_000L,
            "tb", 1_000_000_000_000L);

    private static final Pattern SIZE_NAME = Pattern.compile(
            ".*(\\.bytes(\\..*)?|_byte_rate|total-size|\\.throttled\\.rate|\\.(buffer|receive)\\.size)");
    private static final Pattern PART = Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?) ?([a-zA-Z]{1,12}) ?");
    private static final Pattern PARTS = Pattern.compile("(?:" + PART + "){1,6}");

    private SettingUnits() {}

    /** Reads a duration with units, such as {@code 1h30m}. Empty for any other text, a plain number included. */
    public static Optional<Duration> duration(String text) {
        try {
            return PARTS.matcher(text.strip()).matches()
                    ? Optional.of(Duration.ofMillis(Long.parseLong(plain("ms", text))))
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Applies {@link #plain(String, String)} to each entry, and keeps their order. */
    public static Map<String, String> plain(Map<String, String> settings) {
        Map<String, String> converted = new LinkedHashMap<>();
        settings.forEach((name, value) -> converted.put(name, plain(name, value)));
        return converted;
    }

    /**
     * Returns the value in the setting's own unit. A value without a unit, and any value of a setting that is neither a duration nor a size,
     * comes back unchanged for the broker to judge.
     *
     * @throws IllegalArgumentException if the unit does not fit, or the result is fractional or too large; the message names the setting
     */
    public static String plain(String name, String value) {
        if (name.endsWith("auto.offset.reset") && value.startsWith(BY_DURATION)) {
            return duration(value.substring(BY_DURATION.length()))
                    .map(age -> BY_DURATION + age)
                    .orElse(value);
        }
        if (!PARTS.matcher(value.strip()).matches()) {
            return value;
        }
        String suffix = name.substring(name.lastIndexOf('.') + 1);
        Long millis = MILLIS_BY_SUFFIX.get(suffix);
        if (millis != null) {
            // Case counts: 1M could mean a month.
            return whole(name, value, sum(name, value, value, MILLIS, DURATION_HELP), millis, suffix);
        }
        return SIZE_NAME.matcher(name).matches()
                ? whole(name, value, sum(name, value, value.toLowerCase(Locale.ROOT), BYTES, SIZE_HELP), 1, "bytes")
                : value;
    }

    private static BigDecimal sum(String name, String value, String parts, Map<String, Long> units, String help) {
        BigDecimal sum = BigDecimal.ZERO;
        for (Matcher part = PART.matcher(parts); part.find(); ) {
            Long factor = units.get(part.group(2));
            if (factor == null) {
                throw new IllegalArgumentException(name + "=" + value + ": the unit must be " + help);
            }
            sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(factor)));
        }
        return sum;
    }

    private static String whole(String name, String value, BigDecimal amount, long unit, String unitName) {
        BigDecimal[] divided = amount.divideAndRemainder(BigDecimal.valueOf(unit));
        if (divided[1].signum() != 0) {
            throw new IllegalArgumentException(name + "=" + value + ": this is not a whole number of " + unitName);
        }
        BigInteger number = divided[0].toBigInteger();
        if (number.bitLength() >= Long.SIZE) {
            throw new IllegalArgumentException(
                    name + "=" + value + ": this is more than " + Long.MAX_VALUE + " " + unitName);
        }
        return number.toString();
    }
}
