package io.flotilla.console.brokers;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.admin.LeaderHandover;
import io.flotilla.client.health.StopCheck;
import io.flotilla.console.web.Attempt;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.BrokerState;

/** Previews, starts and ends maintenance and decommissions. The broker's page shows their progress. */
public final class BrokerActions {
    private BrokerActions() {}

    /** The preview of maintenance, which usually comes before a stop. */
    public record Maintenance(Balancing.Broker broker, LeaderHandover handover, StopCheck stop) {}

    /**
     * The preview of a decommission.
     *
     * @param refusal why the cluster would refuse it; empty if it would not
     */
    public record Decommission(Balancing.Broker broker, String refusal) {}

    public static void addTo(Router router) {
        router.get("/brokers/{broker}/maintenance", BrokerActions::previewMaintenance);
        router.post("/brokers/{broker}/maintenance", BrokerActions::maintenance);
        router.get("/brokers/{broker}/decommission", BrokerActions::previewDecommission);
        router.post("/brokers/{broker}/decommission", BrokerActions::decommission);
        router.post("/brokers/{broker}/decommission/cancel", BrokerActions::cancelDecommission);
    }

    private static Balancing.Broker broker(Visit visit) {
        visit.may().requireOnCluster(Operation.ALTER);
        int id = BrokerPages.id(visit);
        return new Balancing(visit.client()).status().broker(id).orElseThrow(() -> BrokerPages.noSuchBroker(id));
    }

    private static Response previewMaintenance(Visit visit) {
        Balancing.Broker broker = broker(visit);
        StopCheck stop = StopCheck.of(ClusterInspector.inspectBriefly(visit.client()), broker.id());
        return visit.page(
                "brokers/maintenance", new Maintenance(broker, LeaderHandover.of(visit.client(), broker.id()), stop));
    }

    private static Response maintenance(Visit visit) {
        int id = BrokerPages.id(visit);
        if (!visit.text("mode").matches("on|off")) {
            throw Refusal.badInput("The mode must be on or off.");
        }
        boolean on = visit.text("mode").equals("on");
        new Balancing(visit.client()).maintenance(id, on);
        return visit.done(
                Links.broker(id),
                "Broker " + id + (on ? " is in maintenance." : " is active, and its leaders return."));
    }

    private static Response previewDecommission(Visit visit) {
        Balancing.Broker broker = broker(visit);
        String refusal = Attempt.of(() -> new Balancing(visit.client()).decommission(broker.id(), true))
                .problem();
        return visit.page("brokers/decommission", new Decommission(broker, refusal));
    }

    private static Response decommission(Visit visit) {
        Balancing.Broker broker = broker(visit);
        visit.requireConfirmation("broker " + broker.id());
        new Balancing(visit.client()).decommission(broker.id(), false);
        BrokerPages.watch(visit, broker.id()).start(broker, System.nanoTime());
        return visit.done(Links.broker(broker.id()), "Started the decommission of broker " + broker.id() + ".");
    }

    private static Response cancelDecommission(Visit visit) {
        int id = BrokerPages.id(visit);
        boolean was = new Balancing(visit.client()).cancelDecommission(id) == BrokerState.DECOMMISSIONING;
        return visit.done(
                Links.broker(id),
                was
                        ? "Cancelled: broker " + id + " is active again."
                        : "Broker " + id + " is not being decommissioned.");
    }
}
