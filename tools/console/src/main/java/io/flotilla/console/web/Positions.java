package io.flotilla.console.web;

import io.flotilla.client.Position;
import io.flotilla.client.TimeParser;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads the fields with which forms name a place in a topic. Bad input is a {@link Refusal}. */
public final class Positions {
    private static final Pattern RANGE = Pattern.compile("(\\d{1,9})(?:\\s*[-–]\\s*(\\d{1,9}))?");

    private Positions() {}

    /**
     * Reads a choice of {@code start}, {@code end} (the default), {@code offset} or {@code time}, and the field {@code at}.
     * A time is in the zone that the field {@code zone} names, or else in UTC.
     *
     * @param choice the name of the field that holds the choice
     */
    public static Position position(Visit visit, String choice) {
        String at = visit.text("at").strip();
        return switch (visit.text(choice)) {
            case "", "end" -> new Position.End();
            case "start" -> new Position.Start();
            case "offset" -> offset(at);
            case "time" -> time(at, visit.text("zone"));
            default -> throw Refusal.badInput("'" + choice + "' must be start, end, offset or time.");
        };
    }

    /** Reads the field {@code partition}: a number, a range such as {@code 0-9}, or nothing for all. */
    public static List<Integer> partitions(Visit visit, int count) {
        String text = visit.text("partition").strip();
        if (text.isEmpty()) {
            return IntStream.range(0, count).boxed().toList();
        }
        Matcher range = RANGE.matcher(text);
        if (range.matches()) {
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            if (first <= last && last < count) {
                return IntStream.rangeClosed(first, last).boxed().toList();
            }
        }
        throw Refusal.badInput(
                "'%s' names no partitions of this topic. Write a number or a range within 0-%d, or nothing for all."
                        .formatted(text, count - 1));
    }

    /** Reads a time in the zone that the field {@code zone} names, or else in UTC. */
    public static Position time(Visit visit, String text) {
        return time(text, visit.text("zone"));
    }

    /** Returns a clock in that zone. */
    public static Clock clock(Visit visit) {
        return visit.text("zone").isEmpty() ? Clock.systemUTC() : clockIn(visit.text("zone"));
    }

    /** Returns what a confirmation must send for a typed position: an age such as 15m must still mean the previewed time. */
    public static String fixed(Position position, String typed) {
        return position instanceof Position.Time time ? time.time().toString() : typed;
    }

    private static Position offset(String text) {
        String digits = text.replace(",", "");
        if (!digits.matches("\\d{1,18}")) {
            throw Refusal.badInput("'" + text + "' is not an offset; write a whole number of 0 or more.");
        }
        return new Position.Offset(Long.parseLong(digits));
    }

    /** A time that ends in {@code UTC} needs no zone, so it works in one that the broker does not know. */
    private static Position time(String text, String zone) {
        Clock clock = zone.isEmpty() || text.endsWith(" UTC") ? Clock.systemUTC() : clockIn(zone);
        try {
            return new Position.Time(new TimeParser(clock).parse(text));
        } catch (IllegalArgumentException e) {
            throw Refusal.badInput(Formats.sentence(String.valueOf(e.getMessage())));
        }
    }

    private static Clock clockIn(String zone) {
        try {
            return Clock.system(ZoneId.of(zone));
        } catch (DateTimeException e) {
            throw Refusal.badInput(
                    "The broker does not know the time zone '" + zone + "'; write 2026-03-01 12:00 UTC.");
        }
    }
}
