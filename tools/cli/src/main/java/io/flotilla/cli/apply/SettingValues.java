package io.flotilla.cli.apply;

import io.flotilla.broker.config.DeletionProtection;
import io.flotilla.broker.config.StickySettings;
import io.flotilla.broker.config.topicrules.TopicRule;
import io.flotilla.cli.apply.Change.Detail;
import io.flotilla.client.SettingUnits;
import io.flotilla.client.admin.Configs;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares, judges and formats the values of settings and quotas. */
final class SettingValues {
    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]{1,30}(\\.[0-9]{1,30})?([eE][+-]?[0-9]{1,3})?");
    private static final Map<String, String> SWITCHED_OFF = Map.ofEntries(
            Map.entry("iceberg.mode", "the table gets no more records"),
            Map.entry("confluent.key.schema.validation", "brokers stop validating keys"),
            Map.entry("confluent.value.schema.validation", "brokers stop validating values"),
            Map.entry(DeletionProtection.NAME, "the topic loses its protection against deletion"));

    private SettingValues() {}

    /** Whether brokers read both as the same. Kafka describes a value in its own spelling, not in the user's. */
    static boolean same(String one, String other) {
        if (NUMBER.matcher(one.strip()).matches()
                && NUMBER.matcher(other.strip()).matches()) {
            return new BigDecimal(one.strip()).compareTo(new BigDecimal(other.strip())) == 0;
        }
        return items(one).equals(items(other));
    }

    /** Returns the settings to set, and those to reset: the ones that {@code wanted} lacks and that may be pruned. */
    static List<Detail> difference(Map<String, String> now, Map<String, String> wanted, Predicate<String> mayPrune) {
        List<Detail> details = new ArrayList<>();
        wanted.forEach((key, value) -> {
            String own = now.get(key);
            if (own == null || !same(own, value)) {
                details.add(new Detail(key, own, value));
            }
        });
        now.forEach((key, value) -> {
            if (!wanted.containsKey(key) && mayPrune.test(key)) {
                details.add(new Detail(key, value, null));
            }
        });
        return details;
    }

    static Configs.Change change(List<Detail> details) {
        Configs.Change change = new Configs.Change(new TreeMap<>(), new ArrayList<>());
        for (Detail detail : details) {
            if (detail.to() == null) {
                change.reset().add(detail.name());
            } else {
                change.set().put(detail.name(), detail.to());
            }
        }
        return change;
    }

    private static Set<String> items(String list) {
        return Arrays.stream(list.split(","))
                .map(String::strip)
                .map(item -> item.matches("(?i)true|false") ? item.toLowerCase(Locale.ROOT) : item)
                .filter(item -> !item.isEmpty())
                .collect(Collectors.toSet());
    }

    static boolean isTrue(@Nullable String value) {
        return value != null && same(value, "true");
    }

    static String plain(double limit) {
        return BigDecimal.valueOf(limit).stripTrailingZeros().toPlainString();
    }

    /** Returns the value in the largest unit that loses nothing, such as 7d. */
    static String withUnit(String name, String value) {
        if (!value.matches("[1-9][0-9]{0,17}")) {
            return value;
        }
        List<String> units = name.endsWith(".ms")
                ? List.of("d", "h", "m", "s")
                : name.endsWith(".bytes") || name.endsWith("_byte_rate") || name.equals(TopicRule.TOTAL_SIZE)
                        ? List.of("TiB", "GiB", "MiB", "KiB")
                        : List.of();
        long amount = Long.parseLong(value);
        for (String unit : units) {
            long size = Long.parseLong(SettingUnits.plain(name, "1" + unit));
            if (amount % size == 0) {
                return amount / size + unit;
            }
        }
        return value;
    }

    /** Says what a topic loses, other than records, when a change switches one of its own settings off. */
    static Optional<String> lostGuard(Detail detail) {
        String name = detail.name();
        boolean ends = detail.from() != null
                && StickySettings.sticks(name, detail.from())
                && (detail.to() == null || !StickySettings.sticks(name, detail.to()));
        return Optional.ofNullable(ends ? SWITCHED_OFF.get(name) : null);
    }
}
