package io.flotilla.console.overview;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.Traffic;
import io.flotilla.console.groups.Verdict;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.time.Duration;
import java.util.List;

/** The page {@code /}. */
public final class OverviewPage {
    private OverviewPage() {}

    /**
     * What the page shows.
     *
     * @param traffic the points of the charts, as {@link TrafficHistory#json}
     * @param groups those that need attention
     */
    public record Model(Part<ClusterSummary> cluster, Part<String> traffic, List<Verdict> groups) {}

    public static void addTo(Router router) {
        router.get("/", OverviewPage::show);
    }

    private static Response show(Visit visit) {
        Part<ClusterSummary> cluster =
                visit.may().loadWithCluster(Operation.DESCRIBE, () -> ClusterSummary.load(visit));
        if (cluster.denied()) {
            // A login leads here, so a team's user starts with the team's topics.
            return Response.redirect("/topics");
        }
        TrafficHistory history = visit.memory().keep("traffic", TrafficHistory.class, TrafficHistory::new);
        Part<String> traffic = Part.load(() -> {
            history.add(System.currentTimeMillis(), Traffic.read(visit.client()));
            return history.json();
        });
        GroupScan scan = visit.memory().cached("group scan", GroupScan.class, Duration.ofDays(1), GroupScan::new);
        // Measuring lag waits for leaders, and the page must stay quick in an outage.
        boolean outage = cluster.isMissing() || cluster.get().tone().equals("bad");
        List<Verdict> groups =
                outage ? List.of() : Part.load(() -> scan.step(visit)).orElse(List.of());
        return visit.page("overview/overview", new Model(cluster, traffic, groups));
    }
}
