package io.flotilla.console.access;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.Users;
import io.flotilla.client.clients.ConnectedClients;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.List;

/** Lists, creates and deletes SCRAM users. */
public final class UserPages {
    private UserPages() {}

    /** A user, and the mechanisms that it has credentials for. */
    public record Row(String name, String mechanisms) {}

    public static void addTo(Router router) {
        router.get(
                "/users",
                visit -> visit.page(
                        "access/users",
                        visit.may().loadWithCluster(Operation.DESCRIBE, () -> Paging.of(visit, list(visit)))));
        router.post("/users", UserPages::create);
        router.get("/users/delete", UserPages::confirm);
        router.post("/users/delete", UserPages::delete);
    }

    private static List<Row> list(Visit visit) {
        return new Users(visit.client())
                .list().entrySet().stream()
                        .map(user -> new Row(
                                user.getKey(),
                                Formats.list(user.getValue().stream()
                                        .map(mechanism -> mechanism.mechanismName())
                                        .toList())))
                        .toList();
    }

    private static Response create(Visit visit) {
        String name = visit.name("name");
        String password = visit.text("password");
        if (name.isEmpty() || password.isEmpty()) {
            throw Refusal.badInput("A user needs a name and a password.");
        }
        Users users = new Users(visit.client());
        boolean exists = users.list().containsKey(name);
        if (exists && visit.text("replace").isEmpty()) {
            throw Refusal.badInput("User " + name + " exists. To change the password, tick the checkbox.");
        }
        String connections = visit.text("connections");
        if (exists && connections.equals("close")) {
            users.setPasswordAndCloseConnections(name, password);
            return visit.done("/users", "Changed the password of " + name + ". Its connections close within a minute.");
        }
        if (exists && !connections.equals("keep") && new ConnectedClients(visit.client()).mayInclude(name)) {
            throw Refusal.badInput("User " + name
                    + " has open connections, which outlast a new password. Choose whether to close or keep them.");
        }
        users.setPassword(name, password);
        return visit.done("/users", (exists ? "Changed the password of " : "Created user ") + name + ".");
    }

    private static Response confirm(Visit visit) {
        String name = visit.text("name");
        String who = name.equals(visit.user()) ? "This is you: you" : "The user";
        String effect = who + " can no longer log in, and its connections close. ACLs and quotas remain.";
        return visit.page("access/delete", new Deletion("user", name, effect, name));
    }

    private static Response delete(Visit visit) {
        String name = visit.text("name");
        visit.requireConfirmation(name);
        if (!new Users(visit.client()).delete(name)) {
            throw Refusal.notFound("There is no user " + name + ".");
        }
        return visit.done("/users", "Deleted user " + name + ".");
    }
}
