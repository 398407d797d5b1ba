package io.flotilla.client.topics;

import io.flotilla.wire.text.Amounts;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What a client fetches with one {@code client.rack}. Consumers that share their other names may each have another.
 *
 * @param name the client's own text, at most 255 characters
 * @param current whether the client still uses this rack
 * @param bytesPerSecond of records, over the last 30 to 60 s
 * @param crossRackBytesPerSecond the part of that which brokers outside the rack serve
 * @param brokerRacks the racks that brokers have
 */
@NullMarked
public record ConsumerRack(
        String name, boolean current, long bytesPerSecond, long crossRackBytesPerSecond, List<String> brokerRacks) {
    /** A leader serves a consumer while its follower catches up. Less than this share of the recent bytes is no problem. */
    private static final double MIN_CROSSING_SHARE = 0.1;

    private static final int MAX_PER_CLIENT = 8;
    private static final int MAX_SUGGESTED = 8;

    private static final Comparator<ConsumerRack> MOST_RELEVANT_FIRST = Comparator.comparing(
                    (ConsumerRack rack) -> !rack.current)
            .thenComparingLong(rack -> -rack.crossRackBytesPerSecond)
            .thenComparing(ConsumerRack::name);

    /** Adds up two lists by rack. Keeps a few racks, the current ones with the most traffic across racks first. */
    public static List<ConsumerRack> sum(List<ConsumerRack> some, List<ConsumerRack> others) {
        Map<String, ConsumerRack> sums = new LinkedHashMap<>();
        Stream.concat(some.stream(), others.stream()).forEach(rack -> sums.merge(rack.name, rack, ConsumerRack::plus));
        return sums.values().stream()
                .sorted(MOST_RELEVANT_FIRST)
                .limit(MAX_PER_CLIENT)
                .toList();
    }

    private ConsumerRack plus(ConsumerRack other) {
        return new ConsumerRack(
                name,
                current || other.current,
                bytesPerSecond + other.bytesPerSecond,
                crossRackBytesPerSecond + other.crossRackBytesPerSecond,
                brokerRacks);
    }

    /** Whether the client uses this rack although no broker has it. */
    public boolean isUnknown() {
        return current && !brokerRacks.contains(name);
    }

    /** Whether brokers have this rack, and yet a notable share of the client's recent bytes came from others. */
    public boolean isCrossing() {
        return brokerRacks.contains(name)
                && crossRackBytesPerSecond > 0
                && crossRackBytesPerSecond >= MIN_CROSSING_SHARE * bytesPerSecond;
    }

    /** Says what is wrong and what to do, to follow the client's name. It contains the client's text, and has no final period. */
    public Optional<String> problem() {
        if (isCrossing()) {
            return Optional.of(
                    ("reads %s/s from outside its rack \"%s\". If that lasts, check that each partition has an"
                                    + " in-sync replica in that rack, and that replica.selector.class has its default")
                            .formatted(Amounts.bytes(crossRackBytesPerSecond), name));
        }
        if (isUnknown()) {
            return Optional.of("names the rack \"%s\", which no broker has, so it reads from the leaders. %s"
                    .formatted(name, remedy()));
        }
        return Optional.empty();
    }

    private String remedy() {
        if (brokerRacks.isEmpty()) {
            return "Set broker.rack on the brokers";
        }
        return "Set its client.rack to one of: "
                + String.join(", ", brokerRacks.stream().limit(MAX_SUGGESTED).toList())
                + (brokerRacks.size() > MAX_SUGGESTED ? ", and others" : "");
    }
}
