package io.flotilla.console.transactions;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.Transactions;
import io.flotilla.client.admin.Transactions.Transaction;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.acl.Right;

/** Lists the open transactions, shows one, and aborts it. */
public final class TransactionPages {
    private TransactionPages() {}

    public static void addTo(Router router) {
        router.get(
                "/transactions",
                visit -> visit.page("transactions/list", new Transactions(visit.client()).describeOpen()));
        router.get("/transaction", visit -> visit.page("transactions/transaction", find(visit)));
        router.get("/transaction/abort", TransactionPages::preview);
        router.post("/transaction/abort", TransactionPages::abort);
    }

    /** Whether to offer the abort. */
    public static boolean mayAbort(Visit visit, Transaction transaction) {
        return !visit.readOnly()
                && transaction.state().equals(Transactions.ONGOING)
                && visit.may().onTransactionalId(Operation.WRITE, transaction.id());
    }

    /** Tells one transaction of an id from the next, so that a form does not abort a later one than it showed. */
    public static String identity(Transaction transaction) {
        return transaction.producerId() + "-" + transaction.producerEpoch() + "-" + transaction.startTimeMs();
    }

    private static Transaction find(Visit visit) {
        String id = visit.text("id");
        if (id.isEmpty()) {
            throw Refusal.notFound("The address lacks the transactional id.");
        }
        return new Transactions(visit.client())
                .describe(id)
                .orElseThrow(() -> Refusal.notFound("There is no such transactional id. It may have expired."));
    }

    private static Transaction ongoing(Visit visit) {
        Transaction transaction = find(visit);
        if (!transaction.state().equals(Transactions.ONGOING)) {
            throw Refusal.badInput("There is nothing to abort: the transaction is already decided (state "
                    + transaction.state() + ").");
        }
        return transaction;
    }

    private static Response preview(Visit visit) {
        Transaction transaction = ongoing(visit);
        if (!visit.may().onTransactionalId(Operation.WRITE, transaction.id())) {
            throw Refusal.denied(visit.may().lack(Right.Operation.WRITE.onTransactionalId(transaction.id())));
        }
        return visit.page("transactions/abort", transaction);
    }

    private static Response abort(Visit visit) {
        Transaction transaction = ongoing(visit);
        visit.requireConfirmation("abort");
        if (!identity(transaction).equals(visit.text("transaction"))) {
            throw Refusal.badInput(
                    "Nothing was changed. That transaction has ended, and its producer has begun another.");
        }
        new Transactions(visit.client()).fence(transaction);
        // The producer may have committed between the two requests.
        return visit.done(
                Links.transaction(transaction.id()), "Fenced the producer, and aborted what it had not committed.");
    }
}
