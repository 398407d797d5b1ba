package io.flotilla.console.groups;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.GroupPause;
import io.flotilla.client.preview.Preview;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.Optional;

/** Pauses and resumes a group. Neither waits for the members: the group's pages show the progress. */
public final class PauseForm {
    private PauseForm() {}

    static void addTo(Router router) {
        router.get("/group/pause", visit -> visit.page("groups/pause", GroupPages.find(visit)));
        router.post("/group/pause", PauseForm::pause);
        router.post("/group/resume", PauseForm::resume);
    }

    /** Returns a sentence about the group's pause, if it has one. */
    public static Optional<String> status(Visit visit, Group group) {
        return new GroupPause(visit.client(), group.id()).describe(group);
    }

    /** Returns the older records that the group gets after a pause. */
    public static Preview preview(Visit visit, Group group) {
        return new GroupPause(visit.client(), group.id()).preview(group);
    }

    private static Response pause(Visit visit) {
        String id = GroupPages.find(visit).id();
        new GroupPause(visit.client(), id).start();
        return visit.done(Links.group(id), "Asked the members of group " + id + " to pause.");
    }

    private static Response resume(Visit visit) {
        String id = visit.text("id");
        new GroupPause(visit.client(), id).resume();
        return visit.done(Links.group(id), "Resumed group " + id + ".");
    }
}
