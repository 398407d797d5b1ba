package io.flotilla.check.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Checker;
import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.check.Violation;
import io.flotilla.check.Violation.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LedgerTest {
    private static final Partition PARTITION = new Partition("t", 0);

    private final Ledger ledger = new Ledger(PARTITION);

    private void acknowledge(long records) {
        ledger.offer(records);
        ledger.acknowledge(records);
    }

    private Reading read(boolean mayRepeat, long... sequences) {
        Reading reading = ledger.open("reader", mayRepeat);
        for (int offset = 0; offset < sequences.length; offset++) {
            reading.accept(offset, new Stamp(sequences[offset], 0, false).text());
        }
        return reading;
    }

    private Map<Kind, Long> counts() {
        return ledger.findings().stream().collect(Collectors.toMap(Finding::kind, Finding::records));
    }

    @Test
    void aRecordThatAllReadersMissIsLostOnce() {
        acknowledge(6);
        read(false, 0, 1, 4, 5).close();
        read(false, 0, 1, 4, 5);

        assertThat(ledger.findings())
                .containsExactly(new Finding(
                        Kind.LOST_WRITE, PARTITION, 2, "reader did not return acknowledged records 2 to 3"));
    }

    @Test
    void theLastRecordsAreLostOnlyAtTheEndOfTheLog() {
        acknowledge(5);
        Reading reading = read(false, 0, 1);
        assertThat(counts()).isEmpty();

        reading.reachedEnd();

        assertThat(counts()).isEqualTo(Map.of(Kind.LOST_WRITE, 3L));
    }

    @Test
    void aRecordWithoutAnAnswerMayBeThereOrNot() {
        acknowledge(2);
        ledger.offer(3);
        Reading with = read(false, 0, 1, 2);
        Reading without = read(false, 0, 1);
        with.reachedEnd();
        without.reachedEnd();

        assertThat(counts()).isEmpty();
        assertThat(with.digest()).isEqualTo(without.digest());
    }

    @Test
    void theDigestTellsOffsetsApart() {
        acknowledge(1);
        Reading shifted = ledger.open("other", false);
        shifted.accept(7, new Stamp(0, 0, false).text());

        assertThat(shifted.digest()).isNotEqualTo(read(false, 0).digest());
    }

    @Test
    void aGroupMayRepeatButNotSkip() {
        acknowledge(5);
        read(true, 0, 1, 0, 1, 2, 4);

        assertThat(counts()).isEqualTo(Map.of(Kind.LOST_WRITE, 1L));
    }

    @Test
    void recordsOfAbortedFailedAndOpenTransactionsAreViolations() {
        acknowledge(1);
        ledger.fail(2);
        Reading reading = ledger.open("reader", false);

        reading.accept(0, new Stamp(0, 1, true).text());
        reading.accept(1, new Stamp(0, 2, false).text());
        reading.accept(2, new Stamp(0, 3, false).text());
        reading.accept(3, new Stamp(1, 4, false).text());

        assertThat(counts()).isEqualTo(Map.of(Kind.ABORTED_READ, 3L));
    }

    @Test
    void changedAndUnsentValuesWereNeverWritten() {
        acknowledge(1);
        Reading reading = read(false, 0, 1);
        reading.accept(2, new Stamp(0, 0, false).text().replaceFirst("\\.$", "!"));

        assertThat(counts()).isEqualTo(Map.of(Kind.INVENTED_RECORD, 2L));
    }

    @Test
    void countsStayRightBeyondTheGapsThatAreKept() {
        acknowledge(20_001);
        read(false, LongStream.rangeClosed(0, 10_000).map(half -> 2 * half).toArray());

        assertThat(counts()).isEqualTo(Map.of(Kind.LOST_WRITE, 10_000L));
    }

    @Test
    void findsWhatTheCheckerOfWholeHistoriesFinds() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<Long> log = new ArrayList<>(LongStream.range(0, 20).boxed().toList());
            int at = random.nextInt(log.size() - 1);
            switch (seed % 4) {
                case 0 -> log.subList(at, random.nextInt(at, log.size()) + 1).clear();
                case 1 -> log.add(random.nextInt(at, log.size()) + 1, log.get(at));
                case 2 -> Collections.swap(log, at, random.nextInt(at + 1, log.size()));
                default -> {}
            }
            Ledger live = new Ledger(PARTITION);
            live.offer(20);
            live.acknowledge(20);
            Reading reading = live.open("reader", false);
            IntStream.range(0, log.size())
                    .forEach(offset -> reading.accept(offset, new Stamp(log.get(offset), 0, false).text()));
            reading.reachedEnd();

            assertThat(live.findings().stream().map(Finding::kind))
                    .as("seed %d: %s", seed, log)
                    .hasSameElementsAs(Checker.check(history(20, log)).stream()
                            .map(Violation::kind)
                            .toList());
        }
    }

    private static History history(int acknowledged, List<Long> log) {
        History history = new History(() -> 0);
        for (int sequence = 0; sequence < acknowledged; sequence++) {
            history.add(new Event.SendInvoked("writer", PARTITION, "k" + sequence));
            history.add(new Event.SendKept("writer", PARTITION, "k" + sequence));
        }
        List<Event.Stored> stored = IntStream.range(0, log.size())
                .mapToObj(offset -> new Event.Stored(offset, 1, "k" + log.get(offset), 0))
                .toList();
        history.add(new Event.ReplicaLog("replica", PARTITION, 0, log.size(), stored));
        return history;
    }
}
