package io.flotilla.console.moves;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.Balancing;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.RebalanceResponse;

/** The moves in progress, and the preview and start of a rebalance. */
public final class MovePages {
    private MovePages() {}

    public static void addTo(Router router) {
        router.get("/moves", MovePages::list);
        router.get("/rebalance", MovePages::preview);
        router.post("/rebalance", MovePages::rebalance);
    }

    /** Returns a text such as {@code 3 partitions (1.5 GiB to copy) and 1 leader}. */
    public static String summary(RebalanceResponse plan) {
        return "%s (%s to copy) and %s"
                .formatted(
                        Formats.count(plan.replicaMoves(), "partition"),
                        Formats.bytes(plan.bytes()),
                        Formats.count(plan.leaderMoves(), "leader"));
    }

    private static Response list(Visit visit) {
        visit.may().requireOnCluster(Operation.DESCRIBE);
        return visit.page("moves/list", new Balancing(visit.client()).status());
    }

    private static Response preview(Visit visit) {
        visit.may().requireOnCluster(Operation.ALTER);
        return visit.page("moves/rebalance", plan(visit, true));
    }

    private static Response rebalance(Visit visit) {
        return visit.done("/moves", "Moving " + summary(plan(visit, false)) + ".");
    }

    private static RebalanceResponse plan(Visit visit, boolean dryRun) {
        return new Balancing(visit.client())
                .rebalance(dryRun, !visit.text("unpin").isEmpty());
    }
}
