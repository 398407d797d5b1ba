package io.flotilla.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.check.Event.Bound;
import io.flotilla.check.Event.BoundTold;
import io.flotilla.check.Event.CommitAcknowledged;
import io.flotilla.check.Event.CommitFetched;
import io.flotilla.check.Event.CommitInvoked;
import io.flotilla.check.Event.Polled;
import io.flotilla.check.Event.Positioned;
import io.flotilla.check.Event.Read;
import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.Event.SendAcknowledged;
import io.flotilla.check.Event.SendFailed;
import io.flotilla.check.Event.SendIndeterminate;
import io.flotilla.check.Event.SendInvoked;
import io.flotilla.check.Event.Source;
import io.flotilla.check.Event.Stored;
import io.flotilla.check.Violation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** One history in which all is well. Each test of a thing that can go wrong has one that differs from it in just that. */
abstract class HistoryFixture {
    static final Partition P = new Partition("t", 0);

    final History history = new History(() -> 7);

    /** Producer a sends a0 to a3, of which a2 times out and is kept; producer b's b0 is refused; a reader reads all. */
    void fine() {
        sent("a", "a0", 0);
        sent("a", "a1", 1);
        add(new SendInvoked("a", P, "a2"), new SendIndeterminate("a", P, "a2", "timeout"));
        sent("a", "a3", 3);
        add(new SendInvoked("b", P, "b0"), new SendFailed("b", P, "b0", "too large"));
        add(new Positioned("r", P, 0), polled("r", 0, "a0", "a1"), polled("r", 2), polled("r", 2, "a2", "a3"));
        add(new CommitInvoked("g", P, 2), new CommitAcknowledged("g", P, 2, history.mark()));
        add(new CommitFetched("g", P, 2, history.mark()));
        told(Source.CURRENT, Bound.HIGH_WATERMARK, 4);
        told(Source.CURRENT, Bound.LOG_START, 0);
    }

    void end() {
        ends(0, "a0", "a1", "a2", "a3");
    }

    void add(Event... events) {
        List.of(events).forEach(history::add);
    }

    void sent(String producer, String key, long offset) {
        add(new SendInvoked(producer, P, key), new SendAcknowledged(producer, P, key, offset));
    }

    void told(Source source, Bound bound, long offset) {
        add(new BoundTold(source, P, bound, offset, history.mark()));
    }

    /** A poll that gets these records, one after the other from an offset. */
    static Polled polled(String consumer, long offset, String... keys) {
        List<Read> records = IntStream.range(0, keys.length)
                .mapToObj(i -> new Read(offset + i, keys[i]))
                .toList();
        return new Polled(consumer, P, records, offset + keys.length, -1);
    }

    /** What a replica holds: these records, one after the other from an offset. */
    void replica(String name, long logStart, String... keys) {
        List<Stored> records = new ArrayList<>();
        for (int i = 0; i < keys.length; i++) {
            records.add(new Stored(logStart + i, 1, keys[i], i + logStart));
        }
        add(new ReplicaLog(name, P, logStart, logStart + keys.length, records));
    }

    /** What both replicas hold. */
    void ends(long logStart, String... keys) {
        replica("1", logStart, keys);
        replica("2", logStart, keys);
    }

    List<Kind> kinds() {
        return Checker.check(history).stream().map(Violation::kind).toList();
    }

    Violation only(Kind kind) {
        List<Violation> violations = Checker.check(history);
        assertThat(violations).extracting(Violation::kind).containsExactly(kind);
        return violations.get(0);
    }
}
