package io.flotilla.console.access;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.AccessExplainer;
import io.flotilla.client.admin.AclCheck;
import io.flotilla.client.admin.Acls;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Lists, creates and deletes ACLs, and shows users as whom ACLs match them. */
public final class AclPages {
    /** A page of ACLs, and for each why it cannot match; that is empty if it can. */
    public record Model(Paging<Acl> acls, Map<Acl, String> warnings) {}

    private AclPages() {}

    public static void addTo(Router router) {
        router.get(
                "/acls",
                visit -> visit.page("access/acls", visit.may().loadWithCluster(Operation.DESCRIBE, () -> page(visit))));
        router.get("/account", visit -> visit.page("access/account", new AccessExplainer(visit.client()).self()));
        router.post("/acls", AclPages::create);
        router.get("/acls/delete", AclPages::confirm);
        router.post("/acls/delete", AclPages::delete);
    }

    private static Model page(Visit visit) {
        Paging<Acl> acls = Paging.of(visit, list(visit));
        AclCheck check = new AclCheck(visit.client());
        Map<Acl, String> warnings = new HashMap<>();
        acls.items().forEach(acl -> warnings.put(acl, warnings(check, List.of(acl))));
        return new Model(acls, warnings);
    }

    private static String warnings(AclCheck check, List<Acl> acls) {
        return check.warnings(acls.stream().map(Acl::creation).toList()).stream()
                .map(Formats::sentence)
                .collect(Collectors.joining(" "));
    }

    private static List<Acl> list(Visit visit) {
        String search = visit.name("q");
        String user = visit.text("user");
        return new Acls(visit.client())
                .list(Acl.ALL).stream()
                        .map(Acl::of)
                        .filter(acl -> user.isEmpty()
                                || acl.principal().equals("User:" + user)
                                || acl.principal().equals("User:*"))
                        .filter(acl ->
                                acl.principal().contains(search) || acl.name().contains(search))
                        .sorted(Comparator.comparing(Acl::principal)
                                .thenComparing(Acl::type)
                                .thenComparing(Acl::name)
                                .thenComparing(Acl::operation))
                        .toList();
    }

    private static Response create(Visit visit) {
        List<Acl> acls = Acl.enteredIn(visit);
        new Acls(visit.client()).create(acls.stream().map(Acl::creation).toList());
        String warning = warnings(new AclCheck(visit.client()), acls);
        return visit.done(
                "/acls",
                "Created " + Formats.count(acls.size(), "ACL") + " for "
                        + acls.get(0).user() + "." + (warning.isEmpty() ? "" : " Warning: " + warning));
    }

    private static Response confirm(Visit visit) {
        Acl acl = Acl.linkedBy(visit);
        String who = acl.principal().startsWith("Group:") ? "Each member" : "The user";
        String effect = acl.deny()
                ? who + " gains this right at once if another ACL allows it."
                : who + " loses this right at once, unless another ACL allows it.";
        return visit.page("access/delete", new Deletion("ACL", acl.description(), effect, acl.user()));
    }

    private static Response delete(Visit visit) {
        Acl acl = Acl.linkedBy(visit);
        visit.requireConfirmation(acl.user());
        if (new Acls(visit.client()).delete(List.of(acl.filter())).isEmpty()) {
            throw Refusal.notFound("There is no such ACL. Someone may have deleted it already.");
        }
        return visit.done("/acls", "Deleted the ACL: " + acl.description() + ".");
    }
}
