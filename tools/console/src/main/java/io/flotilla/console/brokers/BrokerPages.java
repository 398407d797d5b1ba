package io.flotilla.console.brokers;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.DecommissionProgress;
import io.flotilla.console.overview.ClusterSummary;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The list of brokers, and each broker's state and disks. They need no metadata leader. */
public final class BrokerPages {
    private BrokerPages() {}

    /**
     * What a broker's page shows.
     *
     * @param load null while the metadata has no leader
     * @param decommission null unless one is in progress
     */
    public record Model(
            ClusterSummary.BrokerRow broker,
            Balancing.@Nullable Broker load,
            @Nullable DecommissionProgress decommission) {}

    public static void addTo(Router router) {
        router.get("/brokers", visit -> visit.page("brokers/list", cluster(visit)));
        router.get("/brokers/{broker}", BrokerPages::show);
    }

    static int id(Visit visit) {
        return (int) visit.number("broker", 0, Integer.MAX_VALUE)
                .orElseThrow(() -> Refusal.notFound("The address lacks the id of the broker."));
    }

    static Refusal noSuchBroker(int id) {
        return Refusal.notFound("There is no broker " + id + ". It may have been decommissioned.");
    }

    static DecommissionWatch watch(Visit visit, int id) {
        return visit.memory().keep("decommission of " + id, DecommissionWatch.class, DecommissionWatch::new);
    }

    private static ClusterSummary cluster(Visit visit) {
        visit.may().requireOnCluster(Operation.DESCRIBE);
        return ClusterSummary.load(visit);
    }

    private static Response show(Visit visit) {
        int id = id(visit);
        ClusterSummary cluster = cluster(visit);
        DecommissionWatch watch = watch(visit, id);
        Optional<ClusterSummary.BrokerRow> row =
                cluster.brokers().stream().filter(broker -> broker.id() == id).findFirst();
        if (row.isEmpty()) {
            if (watch.hasSeenDecommission()) {
                return visit.page("brokers/gone", id);
            }
            throw noSuchBroker(id);
        }
        Balancing.Broker load =
                cluster.balance().flatMap(status -> status.broker(id)).orElse(null);
        return visit.page(
                "brokers/broker",
                new Model(row.get(), load, load == null ? null : watch.update(load, System.nanoTime())));
    }
}
