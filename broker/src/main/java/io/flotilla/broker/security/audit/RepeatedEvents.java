package io.flotilla.broker.security.audit;

import io.flotilla.broker.security.Principal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the repeats of events that a client can cause without end. Each source, which is a user or an address, has its own share of
 * the table, so it cannot hide another's events. A source writes about twice its share in {@link #PERIOD_TICKS}: less than half of the
 * audit log in a week. Thread-safe.
 */
final class RepeatedEvents {
    /** An event's first count follows at the next tick, and later ones once a period. A period without repeats ends the counting. */
    static final int PERIOD_TICKS = 10;

    /** About 250 lines. */
    private static final int MAX_SOURCE_CHARS = 64 << 10;

    private static final long MAX_TOTAL_CHARS = 4 << 20;

    private final Map<String, Source> sources = new ConcurrentHashMap<>();
    private final AtomicLong totalChars = new AtomicLong();

    /** Returns whether the event was counted. If not, the caller writes it. */
    boolean count(AuditEvent event) {
        String name = sourceOf(event);
        if (name == null) {
            return false;
        }
        String key = AuditLine.fields(withoutVaryingParts(event));
        String fields = AuditLine.fields(event);
        AtomicBoolean counted = new AtomicBoolean();
        sources.compute(name, (same, known) -> {
            Source source = known == null ? new Source() : known;
            counted.set(source.count(key, fields));
            return source.tallies.isEmpty() ? null : source;
        });
        return counted.get();
    }

    /**
     * Passes on the fields of each count that is due, and forgets the events that have stopped.
     *
     * @param all whether every count is due
     * @param lines must not block
     */
    void tick(boolean all, Consumer<String> lines) {
        for (String name : sources.keySet()) {
            sources.computeIfPresent(name, (same, source) -> {
                source.tick(all, lines);
                return source.tallies.isEmpty() ? null : source;
            });
        }
    }

    /** Returns null for an event that always gets its own line. Denials use another share than changes. */
    private static @Nullable String sourceOf(AuditEvent event) {
        if (event instanceof AuditEvent.LoginFailed login) {
            return "login " + login.address();
        }
        if (event instanceof AuditEvent.Denied denied) {
            return "denied " + userOf(denied.caller());
        }
        AuditEvent.Changed changed = (AuditEvent.Changed) event;
        return changed.change().mayRepeat() ? "change " + userOf(changed.caller()) : null;
    }

    private static String userOf(AuditEvent.Caller caller) {
        return caller.principal().equals(Principal.ANONYMOUS)
                ? caller.address()
                : caller.principal().toString();
    }

    private static AuditEvent withoutVaryingParts(AuditEvent event) {
        if (event instanceof AuditEvent.Denied denied) {
            return new AuditEvent.Denied(
                    withoutClientId(denied.caller()),
                    denied.operation(),
                    denied.resourceType(),
                    denied.resource(),
                    denied.group());
        }
        if (event instanceof AuditEvent.Changed changed) {
            Change change = changed.change();
            return new AuditEvent.Changed(
                    withoutClientId(changed.caller()),
                    new Change(change.resourceType(), change.resource(), "", change.errorCode()));
        }
        return event;
    }

    private static AuditEvent.Caller withoutClientId(AuditEvent.Caller caller) {
        return new AuditEvent.Caller(caller.principal(), caller.groups(), caller.address(), null, caller.api());
    }

    /** Events that no line reports yet, and the fields of the latest. */
    private static final class Tally {
        String fields = "";
        long count;
        int ticks;

        void report(boolean mixed, Consumer<String> lines) {
            if (count > 0) {
                lines.accept(AuditLine.counted(fields, count, mixed));
                count = 0;
            }
        }
    }

    /** Used only inside the map's atomic operations. */
    private final class Source {
        final Map<String, Tally> tallies = new LinkedHashMap<>();

        /** The events for which the share had no space. */
        final Tally others = new Tally();

        /** The length of the fields in {@link #tallies}. */
        int chars;

        boolean count(String key, String fields) {
            Tally tally = tallies.get(key);
            if (tally != null) {
                tally.count++;
                keep(tally, fields);
                return true;
            }
            Tally first = new Tally();
            if (keep(first, fields)) {
                tallies.put(key, first);
                return false;
            }
            others.count++;
            others.fields = fields;
            // Without a tally, the full table drops this source, and the count with it.
            return !tallies.isEmpty();
        }

        private boolean keep(Tally tally, String fields) {
            int growth = fields.length() - tally.fields.length();
            if (growth > 0 && (chars + growth > MAX_SOURCE_CHARS || totalChars.get() + growth > MAX_TOTAL_CHARS)) {
                return false;
            }
            tally.fields = fields;
            chars += growth;
            totalChars.addAndGet(growth);
            return true;
        }

        void tick(boolean all, Consumer<String> lines) {
            others.report(true, lines);
            for (var each = tallies.values().iterator(); each.hasNext(); ) {
                Tally tally = each.next();
                boolean periodEnds = ++tally.ticks % PERIOD_TICKS == 0;
                if (periodEnds && tally.count == 0) {
                    keep(tally, "");
                    each.remove();
                } else if (all || periodEnds || tally.ticks == 1) {
                    tally.report(false, lines);
                }
            }
        }
    }
}
