package io.flotilla.broker.txn;

import io.flotilla.wire.message.TransactionOutcomesRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What the coordinator says about a transaction that is open in a partition. */
public enum TransactionOutcome {
    /** This coordinator does not know the producer id. */
    UNKNOWN(0),
    /** The coordinator will send the marker. */
    IN_PROGRESS(1),
    COMMIT(2),
    ABORT(3);

    private final byte code;

    TransactionOutcome(int code) {
        this.code = (byte) code;
    }

    /** Returns the outcome with this {@link #code}; IN_PROGRESS, which causes no action, for any other. */
    public static TransactionOutcome of(byte code) {
        return Arrays.stream(values())
                .filter(outcome -> outcome.code == code)
                .findFirst()
                .orElse(IN_PROGRESS);
    }

    /** Returns the number in a TransactionOutcomes response. */
    public byte code() {
        return code;
    }

    /** Returns the code of the outcome for each open transaction, by the states of these transactional ids. */
    static List<Byte> codes(Collection<Transaction> known, List<TransactionOutcomesRequest.Transaction> questions) {
        Set<Long> wanted = questions.stream()
                .map(TransactionOutcomesRequest.Transaction::producerId)
                .collect(Collectors.toSet());
        Map<Long, Transaction> owners = new HashMap<>();
        for (Transaction transaction : known) {
            if (wanted.contains(transaction.producerId()) || wanted.contains(transaction.previousProducerId())) {
                owners.put(transaction.producerId(), transaction);
                owners.put(transaction.previousProducerId(), transaction);
            }
        }
        List<Byte> outcomes = new ArrayList<>(questions.size());
        for (TransactionOutcomesRequest.Transaction open : questions) {
            Transaction owner = owners.get(open.producerId());
            TransactionOutcome outcome = owner == null
                    ? UNKNOWN
                    : owner.outcome(
                            new ProducerEpoch(open.producerId(), open.producerEpoch()),
                            new TxnPartition(open.topic(), open.partition()));
            outcomes.add(outcome.code());
        }
        return outcomes;
    }
}
