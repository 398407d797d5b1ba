package io.flotilla.broker.group.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.offsets.PositionEvent.Commit;
import io.flotilla.broker.group.offsets.PositionEvent.Copy;
import io.flotilla.broker.group.offsets.PositionEvent.Expiry;
import io.flotilla.broker.group.offsets.PositionEvent.Failover;
import io.flotilla.broker.group.offsets.PositionEvent.Mirroring;
import io.flotilla.broker.group.offsets.PositionEvent.Recovery;
import io.flotilla.broker.group.offsets.PositionEvent.Restore;
import io.flotilla.broker.internaltopic.LogBounds.Bounds;
import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.broker.resume.SafeOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the manual's tables of positions equal to {@link Positions}. */
class PositionTableTest {
    private static final Path PAGE = Path.of("..", "docs", "internals", "positions.md");
    private static final PositionTerm TERM = new PositionTerm.Led(7);

    private static final List<CommittedOffset> COLUMNS = Arrays.asList(
            null, at(50, Origin.Local.CLIENT), at(50, new Origin.Copied(2)), at(50, new Origin.TakenOver(40)));

    private static Map<String, PositionEvent> events() {
        Map<String, PositionEvent> events = new LinkedHashMap<>();
        CommittedOffset sent = at(70, Origin.Local.CLIENT);
        events.put("Commit or seek to 70", new Commit(sent, Mirroring.NONE));
        events.put("The same in a mirror", new Commit(sent, Mirroring.COPYING));
        events.put("The same in a promoted mirror", new Commit(sent, Mirroring.ENDED));
        events.put("A link copies 70 in round 3", new Copy(at(70, new Origin.Copied(3))));
        events.put("A link's copy from round 1 arrives late", new Copy(at(30, new Origin.Copied(1))));
        events.put("Recovery; the log continues at 60", new Recovery(60, TERM));
        events.put("Recovery; the log continues at 30", new Recovery(30, TERM));
        events.put("Failover in round 3; 30 is safe", new Failover(safe(30), 0, 3, 0, TERM));
        events.put("The same if the log starts at 35", new Failover(safe(30), 35, 3, 0, TERM));
        events.put("Restore of 0 to 60; 50 is safe", new Restore(safe(50), new Bounds(0, 60)));
        events.put("Restore of 0 to 45; 50 is safe", new Restore(safe(50), new Bounds(0, 45)));
        events.put("Restore of 0 to 60; 30 is safe", new Restore(safe(30), new Bounds(0, 60)));
        events.put("Restore of 35 to 60; 30 is safe", new Restore(safe(30), new Bounds(35, 60)));
        events.put("Expiry; the log holds 0 to 60", new Expiry(new Bounds(0, 60)));
        events.put("Expiry; the log holds 0 to 50", new Expiry(new Bounds(0, 50)));
        events.put("Expiry; the log holds 55 to 60", new Expiry(new Bounds(55, 60)));
        return events;
    }

    @Test
    void theManualSaysWhatEachEventDoes() throws IOException {
        List<String> table = new ArrayList<>();
        table.add(row("Event", COLUMNS.stream().map(PositionTableTest::words)));
        table.add("|---".repeat(COLUMNS.size() + 1) + "|");
        events().forEach((name, event) -> table.add(row(name, COLUMNS.stream().map(before -> {
            String after = words(Positions.after(before, event));
            return after.equals(words(before)) ? "" : after;
        }))));

        assertThat(Files.readString(PAGE)).contains("\n\n" + String.join("\n", table) + "\n\n");
    }

    @Test
    void theTableHasEveryEventAndOrigin() {
        assertThat(events().values())
                .<Class<?>>map(Object::getClass)
                .contains(PositionEvent.class.getPermittedSubclasses());
        assertThat(COLUMNS.stream().filter(Objects::nonNull))
                .<Class<?>>map(position -> position.origin().getClass())
                .contains(Origin.class.getPermittedSubclasses());
    }

    @Test
    void theManualSaysWhereAGroupStarts() throws IOException {
        assertThat(Files.readAllLines(PAGE))
                .containsSequence(
                        starts("Never a record", new Bounds(0, 0)),
                        starts("No record since those before 20 were deleted", new Bounds(20, 20)),
                        starts("Records from 20 to 60", new Bounds(20, 60)));
    }

    @Test
    void anOffsetThatMovesLosesItsMetadataAndEpoch() {
        CommittedOffset position = at(50, Origin.Local.CLIENT);

        assertThat(Positions.after(position, new Recovery(50, TERM)))
                .extracting(CommittedOffset::metadata, CommittedOffset::leaderEpoch, CommittedOffset::term)
                .containsExactly("at 50", 4, PositionTerm.orLater(7));
        assertThat(Positions.after(position, new Recovery(49, TERM)))
                .extracting(CommittedOffset::metadata, CommittedOffset::leaderEpoch, CommittedOffset::term)
                .containsExactly("", -1, TERM);
        assertThat(Positions.after(position, new Restore(safe(30), new Bounds(0, 60)))
                        .metadata())
                .isEqualTo("at 30");
        assertThat(Positions.after(position, new Restore(safe(30), new Bounds(35, 60)))
                        .metadata())
                .isEmpty();
    }

    @Test
    void originsAndTermsSurvivePacking() {
        assertThat(List.of(Origin.Local.CLIENT, new Origin.Copied(1), new Origin.TakenOver(0), new Origin.TakenOver(9)))
                .allSatisfy(origin -> assertThat(Origin.unpack(origin.packed()))
                        .isEqualTo(origin)
                        .isEqualTo(Origin.of(origin.copyRoundField(), origin.handoverField())));
        assertThat(List.of(PositionTerm.unknown(), TERM, PositionTerm.orLater(7)))
                .allSatisfy(
                        term -> assertThat(PositionTerm.unpack(term.packed())).isEqualTo(term));
    }

    private static String starts(String name, Bounds log) {
        return row(
                name,
                Stream.of(false, true)
                        .map(resetsToEnd -> Positions.start(log, resetsToEnd) instanceof PartitionStart.At(long offset)
                                ? Long.toString(offset)
                                : "its reset policy"));
    }

    private static String row(String name, Stream<String> cells) {
        return cells.reduce("| " + name + " |", (line, cell) -> line + (cell.isEmpty() ? "" : " " + cell) + " |");
    }

    private static String words(CommittedOffset position) {
        if (position == null) {
            return "none";
        }
        return position.offset()
                + switch (position.origin()) {
                    case Origin.Local.CLIENT -> "";
                    case Origin.Copied(long round) -> ", copied in round " + round;
                    case Origin.TakenOver(long handover) -> ", taken over at " + handover;
                };
    }

    private static CommittedOffset at(long offset, Origin origin) {
        return new CommittedOffset(offset, 4, "at " + offset, 0, CommittedOffset.NO_EXPIRY, TopicPartition.NO_TOPIC_ID)
                .from(origin);
    }

    private static SafeOffset safe(long offset) {
        return new SafeOffset(offset, "at " + offset);
    }
}
