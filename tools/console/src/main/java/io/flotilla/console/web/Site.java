package io.flotilla.console.web;

import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.http.server.Response;
import io.flotilla.client.ClientException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The way of every request: the Host check, the session, the guards of actions, and then its page. Thread-safe. */
public final class Site implements Function<Request, Response> {
    private final Policy policy;
    private final Router router;
    private final Logins logins;
    private final Assets assets = new Assets();

    /** The session of all who have not logged in. Where a login is needed, it reaches only the login form. */
    private final Session anonymous;

    public Site(Policy policy, Router router, Clients clients, int port) {
        this.policy = policy;
        this.router = router;
        this.logins = new Logins(policy, clients, port);
        this.anonymous = new Session(clients, null);
    }

    @Override
    public Response apply(Request request) {
        if (!policy.allowsHost(request.header("host"))) {
            return Response.text(
                    421, "The console does not answer to this host name. Add it to console.allowed.hosts.");
        }
        if (!List.of("GET", "HEAD", "POST").contains(request.method())) {
            return Response.text(405, "Only GET, HEAD and POST are allowed.").with("allow", "GET, HEAD, POST");
        }
        return assets.find(request).orElseGet(() -> visit(request));
    }

    private Response visit(Request request) {
        Optional<Session> session = Logins.isLoginPath(request.path()) ? Optional.empty() : logins.session(request);
        try (Visit visit = new Visit(request, session.orElse(anonymous), policy)) {
            try {
                visit.readParameters();
                return policy.needsLogin() && session.isEmpty() ? beforeLogin(visit) : route(visit);
            } catch (Refusal refusal) {
                return refuse(visit, refusal);
            } catch (ClientException e) {
                return e.isAuthenticationFailure() && session.isPresent()
                        ? logins.logOut(visit)
                        : refuse(visit, Refusal.of(e));
            }
        }
    }

    private Response beforeLogin(Visit visit) {
        if (!Logins.isLoginPath(visit.path())) {
            return logins.logOut(visit);
        }
        if (!visit.isAction()) {
            return logins.page(visit);
        }
        requireOwnForm(visit);
        return logins.logIn(visit);
    }

    private Response route(Visit visit) {
        if (!visit.isAction()) {
            return visit.run(router.match("GET", visit.path()));
        }
        requireOwnForm(visit);
        if (visit.path().equals(Logins.LOGOUT)) {
            return logins.logOut(visit);
        }
        if (policy.readOnly()) {
            throw new Refusal(403, "This console is read-only, because console.read.only is set.");
        }
        return visit.run(router.match("POST", visit.path()));
    }

    /** Anyone who reaches the console can read the login form's token, so the origin must be right too. */
    private void requireOwnForm(Visit visit) {
        String origin = visit.request().header("origin");
        if (!origin.isEmpty()
                && !origin.equals(policy.externalUrl())
                && !origin.endsWith("://" + visit.request().header("host"))) {
            throw new Refusal(
                    403,
                    "This form came from another site. A proxy must pass on the Host header unchanged, or console.external.url must name it.");
        }
        if (!Tokens.equal(visit.csrfToken(), visit.text("csrf"))) {
            throw new Refusal(403, "This form has expired. Reload the page and try again.");
        }
    }

    private static Response refuse(Visit visit, Refusal refusal) {
        return visit.isFromScript()
                ? Response.text(refusal.status(), VisibleText.of(refusal.text()))
                : visit.page(refusal.status(), "failure", refusal);
    }
}
