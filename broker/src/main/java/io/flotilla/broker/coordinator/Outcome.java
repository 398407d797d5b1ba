package io.flotilla.broker.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What a command asks for. Everything takes effect when the records, and everything the machine had applied before, are
 * committed; until then nobody outside the machine sees any of it, except an {@link #early} response.
 *
 * @param records to append in this order, applied to the machine at once; empty for a read
 * @param atomic whether the records are one unit, which has to fit a batch; where not, a leader that falls may leave some of them
 * @param response to the caller; unused when {@code held} is given
 * @param held the caller is not answered now but by a later {@link Delivery} to this; null otherwise
 * @param deliveries responses to callers that earlier commands, or this one, left waiting
 * @param followUps in the order in which they run
 */
public record Outcome<R>(
        List<MachineRecord> records,
        boolean atomic,
        R response,
        Held<R> held,
        List<Delivery<?>> deliveries,
        List<FollowUp> followUps) {
    /** Records that are one unit. */
    public Outcome(List<MachineRecord> records, R response, Held<R> held, List<Delivery<?>> deliveries) {
        this(records, true, response, held, deliveries, List.of());
    }

    /** Records that are one unit, and a response to the caller. */
    public Outcome(List<MachineRecord> records, R response) {
        this(records, response, null, List.of());
    }

    /** As many records as there may be, each of which makes sense without the others, and a response to the caller. */
    public static <R> Outcome<R> ofMany(List<MachineRecord> records, R response) {
        return new Outcome<>(records, false, response, null, List.of(), List.of());
    }

    /**
     * Responds after a commit from {@link FollowUp.WatchCommit}, without waiting for later records or confirming the leadership. The
     * response must stay true if those records are lost, and if another broker already leads.
     */
    public static <R> Outcome<R> early(List<MachineRecord> records, R response, CompletableFuture<Void> commit) {
        Held<R> caller = new Held<>();
        return new Outcome<>(records, null, caller, List.of())
                .then(List.of(new FollowUp.EarlyResponse<>(new Delivery<>(caller, response), commit)));
    }

    /** Returns this outcome with more follow-ups. */
    public Outcome<R> then(List<? extends FollowUp> more) {
        List<FollowUp> all = new ArrayList<>(followUps);
        all.addAll(more);
        return new Outcome<>(records, atomic, response, held, deliveries, all);
    }

    /** Returns this outcome with other records before its own. */
    public Outcome<R> after(List<MachineRecord> earlier) {
        List<MachineRecord> all = new ArrayList<>(earlier);
        all.addAll(records);
        return new Outcome<>(all, atomic, response, held, deliveries, followUps);
    }

    /** A response that changes nothing. */
    public static <R> Outcome<R> read(R response) {
        return new Outcome<>(List.of(), response);
    }
}
