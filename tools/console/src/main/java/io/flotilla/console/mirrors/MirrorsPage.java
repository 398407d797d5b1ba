package io.flotilla.console.mirrors;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorState;
import io.flotilla.client.mirror.MirrorStatus;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Shows the mirror links, with each topic's state and lag. */
public final class MirrorsPage {
    /** The most problems and notices that a link lists. */
    public static final int MAX_LISTED = 20;

    private MirrorsPage() {}

    public static void addTo(Router router) {
        router.get("/mirrors", MirrorsPage::show);
    }

    private static Response show(Visit visit) {
        Part<MirrorStatus> status =
                visit.may().loadWithCluster(Operation.DESCRIBE, () -> new Mirrors(visit.client()).status());
        return visit.page("mirrors/list", status);
    }

    public static String tone(MirrorState state) {
        return switch (state) {
            case STOPPED -> "bad";
            case UNKNOWN, SOURCE_UNAVAILABLE -> "warn";
            case PAUSED, STARTING, COPYING -> "info";
            case CAUGHT_UP, PROMOTED -> "ok";
        };
    }

    public static String tone(MirrorLink link) {
        if (link.deleted() || link.paused()) {
            return "info";
        }
        return link.coordinated() && link.problem() == null ? "ok" : "warn";
    }

    public static String duration(@Nullable Long millis) {
        return millis == null ? "–" : Amounts.duration(Duration.ofMillis(millis));
    }

    public static String ago(@Nullable Long epochMillis) {
        return epochMillis == null ? "–" : duration(Math.max(0, System.currentTimeMillis() - epochMillis)) + " ago";
    }
}
