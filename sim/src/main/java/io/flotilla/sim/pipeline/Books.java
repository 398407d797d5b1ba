package io.flotilla.sim.pipeline;

import io.flotilla.check.Event;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a {@code read_committed} consumer finds once the pipeline has finished its work.
 *
 * @param inputs the postings that no trim has deleted
 * @param balances by account, from the changelog
 */
record Books(List<Posting> inputs, List<Statement> statements, Map<String, Long> balances) {
    static Books of(List<Event.Read> inputs, List<Event.Read> statements, List<Event.Read> changelog) {
        return new Books(
                inputs.stream().map(Event.Read::key).map(Posting::in).toList(),
                statements.stream().map(Event.Read::key).map(Statement::in).toList(),
                Accountant.balancesIn(changelog));
    }

    /**
     * Returns what is wrong, in words.
     *
     * @param required the transfers that must be there
     * @param possible the transfers whose commit was requested
     * @param trimmed whether processed inputs may be gone
     */
    List<String> violations(Set<String> required, Set<String> possible, boolean trimmed) {
        List<String> found = new ArrayList<>();
        Set<Posting> processed = new HashSet<>();
        Map<String, Long> sums = new LinkedHashMap<>();
        Map<String, Long> last = new TreeMap<>();
        for (Statement statement : statements) {
            Posting posting = statement.posting();
            if (processed.add(posting)) {
                sums.merge(posting.transfer(), posting.amount(), Long::sum);
            } else {
                found.add(posting.key() + " has two results");
            }
            long before = last.getOrDefault(posting.account(), 0L);
            if (statement.balance() != before + posting.amount()) {
                found.add("result " + statement.key() + " does not follow from the balance " + before);
            }
            last.put(posting.account(), statement.balance());
        }
        if (!balances.equals(last)) {
            found.add("the changelog has " + balances + ", but the results end with " + last);
        }
        sums.forEach((transfer, sum) -> {
            if (sum != 0) {
                found.add("transfer " + transfer + " is split");
            }
            if (!possible.contains(transfer)) {
                found.add("transfer " + transfer + " was never committed");
            }
        });
        required.stream()
                .filter(transfer -> !sums.containsKey(transfer))
                .forEach(transfer -> found.add("transfer " + transfer + " is lost"));
        inputs.stream()
                .filter(input -> !processed.contains(input))
                .forEach(input -> found.add(input.key() + " has no result"));
        if (!trimmed) {
            Set<Posting> kept = Set.copyOf(inputs);
            statements.stream()
                    .filter(statement -> !kept.contains(statement.posting()))
                    .forEach(statement -> found.add("result " + statement.key() + " has no input"));
        }
        return found;
    }
}
