package io.flotilla.check;

import io.flotilla.check.Event.FoundByTime;
import io.flotilla.check.Event.SendAcknowledged;
import io.flotilla.check.Event.YoungestTold;
import io.flotilla.check.History.Entry;
import io.flotilla.check.Violation.Kind;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Who asks for a record by its time is told of the first one that is no older, and who asks for the youngest is told of that. */
final class TimeCheck implements Check {
    @Override
    public void check(Facts facts, Report report) {
        if (!facts.isDeleted() && !facts.timestamps.isEmpty()) {
            new Times(facts, report).check();
        }
    }

    /** @param acknowledged the number of the event that acknowledged it, or {@code Long.MAX_VALUE} */
    private record Known(long offset, String key, long timestamp, long acknowledged) {}

    private static final class Times {
        private final Facts facts;
        private final Report report;
        /** By offset, every record there is known to be, or to have been. */
        private final TreeMap<Long, Known> known = new TreeMap<>();

        Times(Facts facts, Report report) {
            this.facts = facts;
            this.report = report;
        }

        void check() {
            for (Entry entry : facts.entries) {
                if (entry.event() instanceof SendAcknowledged acknowledged) {
                    know(acknowledged.offset(), acknowledged.key(), entry.number());
                }
            }
            facts.log().records().forEach(record -> know(record.offset(), record.key(), Long.MAX_VALUE));
            for (Entry entry : facts.entries) {
                if (entry.event() instanceof FoundByTime found) {
                    checkFirst(found, entry);
                } else if (entry.event() instanceof YoungestTold told) {
                    checkYoungest(told, entry);
                }
            }
        }

        private void know(long offset, String key, long acknowledged) {
            Long timestamp = facts.timestamps.get(key);
            if (timestamp != null) {
                known.putIfAbsent(offset, new Known(offset, key, timestamp, acknowledged));
            }
        }

        private void checkFirst(FoundByTime found, Entry entry) {
            // What is committed has everything before it in its log, acknowledged or not.
            Predicate<Known> isBefore = found.offset() < 0
                    ? record -> record.acknowledged() < found.since()
                    : record -> record.offset() < found.offset();
            checkNone(record -> record.timestamp() >= found.wanted() && isBefore.test(record), entry);
            checkTimestamp(found.offset(), found.timestamp(), entry);
            if (found.offset() >= 0 && found.timestamp() < found.wanted()) {
                report.add(Kind.WRONG_TIME, "what was found is older than what was asked for", entry);
            }
        }

        private void checkYoungest(YoungestTold told, Entry entry) {
            checkNone(record -> record.timestamp() > told.timestamp() && record.acknowledged() < told.since(), entry);
            checkTimestamp(told.offset(), told.timestamp(), entry);
        }

        /** No record that was certainly there may have been a better answer. */
        private void checkNone(Predicate<Known> isBetter, Entry entry) {
            long start = facts.latestStart(entry.number());
            known.tailMap(start).values().stream()
                    .filter(isBetter)
                    .filter(record -> !facts.mayBeCompacted(record.offset(), record.key()))
                    .findFirst()
                    .ifPresent(record -> report.add(Kind.WRONG_TIME, "%s was there".formatted(record), entry));
        }

        private void checkTimestamp(long offset, long timestamp, Entry entry) {
            Known record = known.get(offset);
            if (record != null && record.timestamp() != timestamp) {
                report.add(Kind.WRONG_TIME, "there is %s".formatted(record), entry);
            }
        }
    }
}
