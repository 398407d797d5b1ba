package io.flotilla.client.preview;

import io.flotilla.client.Position;
import io.flotilla.wire.text.Amounts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What an action would delete or skip, in whole sentences. The commands and the console show it with the {@link ClusterName}, and ask.
 * Immutable.
 *
 * @param alarms what suggests a slip, such as a time in the future; shown first, and so that it stands out
 * @param losses what goes; empty for a harmless action, about which nobody is asked
 * @param notes what helps to decide, such as the time as it was understood
 */
public record Preview(List<String> alarms, List<Loss> losses, List<String> notes) {
    public static final Preview HARMLESS = new Preview(List.of(), List.of(), List.of());

    private static final int MAX_LOSSES_SHOWN = 20;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss VV '(UTC'xxx')'", Locale.ROOT);

    /** One thing that goes. Logic reads the kind, and people the sentence. */
    public record Loss(Kind kind, String sentence) {
        public enum Kind {
            /** Records expire as soon as the change applies, or may where they could not be counted. */
            EXPIRED_RECORDS,
            /** A group moves past records that it has not read, or may not have. */
            UNREAD_RECORDS,
            /** A group gets records from before it began to read. */
            OLDER_RECORDS,
            OTHER
        }
    }

    public static Preview of(String loss) {
        return of(Loss.Kind.OTHER, loss);
    }

    public static Preview of(Loss.Kind kind, String loss) {
        return new Preview(List.of(), List.of(new Loss(kind, loss)), List.of());
    }

    /** Joins the previews of an action's parts. */
    public static Preview all(List<Preview> parts) {
        return new Preview(
                parts.stream().flatMap(part -> part.alarms.stream()).distinct().toList(),
                parts.stream().flatMap(part -> part.losses.stream()).distinct().toList(),
                parts.stream().flatMap(part -> part.notes.stream()).distinct().toList());
    }

    public boolean isHarmless() {
        return losses.isEmpty();
    }

    public boolean loses(Loss.Kind kind) {
        return losses.stream().anyMatch(loss -> loss.kind() == kind);
    }

    public Preview and(Preview other) {
        return all(List.of(this, other));
    }

    public Preview withAlarm(String alarm) {
        return and(new Preview(List.of(alarm), List.of(), List.of()));
    }

    public Preview withNote(String note) {
        return and(new Preview(List.of(), List.of(), List.of(note)));
    }

    /** Adds the time that the user gave, if any, in the clock's zone and with its age. A time in the future is an alarm. */
    public Preview withTime(Position position, Clock clock) {
        if (!(position instanceof Position.Time given)) {
            return this;
        }
        Instant time = given.time();
        String understood = "The time is " + describe(time, clock) + ".";
        return time.isAfter(clock.instant()) ? withAlarm(understood) : withNote(understood);
    }

    /** Returns a text such as {@code 2026-03-01 12:00:00 Europe/Berlin (UTC+01:00), 6 d 3 h ago}. */
    public static String describe(Instant time, Clock clock) {
        return describe(time, Duration.between(time, clock.instant()), clock);
    }

    /** Likewise, for the time that lies this far back. */
    public static String describe(Duration age, Clock clock) {
        return describe(clock.instant().minus(age).truncatedTo(ChronoUnit.MINUTES), age, clock);
    }

    private static String describe(Instant time, Duration age, Clock clock) {
        return TIME.format(time.atZone(clock.getZone())).replaceFirst(" (Z|(Etc/)?UTC) \\(.*", " UTC") + ", "
                + Amounts.duration(age.abs()) + (age.isNegative() ? " in the future" : " ago");
    }

    /** Returns a text such as {@code about 1,200 records}. It takes offsets, of which markers and compacted records have some. */
    public static String records(long offsets) {
        return offsets == 0
                ? "no records"
                : "about " + Amounts.number(offsets) + (offsets == 1 ? " record" : " records");
    }

    /** Returns the first losses, the number of the others, and the notes. */
    public List<String> details() {
        int hidden = losses.size() - MAX_LOSSES_SHOWN;
        Stream<String> rest = hidden > 0 ? Stream.of("And " + hidden + " more like these.") : Stream.empty();
        return Stream.of(losses.stream().limit(MAX_LOSSES_SHOWN).map(Loss::sentence), rest, notes.stream())
                .flatMap(lines -> lines)
                .toList();
    }
}
