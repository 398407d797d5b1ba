package io.flotilla.console.transactions;

import io.flotilla.client.admin.Transactions;
import io.flotilla.console.web.Router;

/** Lists the open transactions. */
public final class TransactionPages {
    private TransactionPages() {}

    public static void addTo(Router router) {
        router.get(
                "/transactions",
                visit -> visit.page("transactions/list", new Transactions(visit.client()).describeOpen()));
    }
}
