package io.flotilla.console.backups;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.backup.ClusterBackup;
import io.flotilla.client.backup.TopicBackup;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;

/** Shows what is saved and how far behind it is, and what is not saved. */
public final class BackupsPage {
    private BackupsPage() {}

    public static void addTo(Router router) {
        router.get("/backups", BackupsPage::show);
    }

    private static Response show(Visit visit) {
        return visit.page("backups/list", Part.load(() -> ClusterBackup.read(visit.client())));
    }

    public static String tone(TopicBackup.State state) {
        return switch (state) {
            case LOST, FAILING -> "bad";
            case UNKNOWN, NOT_SAVED -> "warn";
            case STARTING, BEHIND -> "info";
            case CAUGHT_UP -> "ok";
        };
    }
}
