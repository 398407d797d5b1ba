package io.flotilla.console.web;

import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.http.server.Response;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClientSecurity;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logging in and out. The brokers check a password or a token, as for any client. Thread-safe. */
final class Logins {
    static final String LOGIN = "/login";
    static final String LOGOUT = "/logout";

    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);
    private static final int MAX_CREDENTIAL_CHARS = 1_024;

    /** Browsers would read two leading slashes, or a backslash, as another host. */
    private static final Pattern OWN_PAGE = Pattern.compile("/(?!/)[\\w/?&=%.*+~:,-]{0,2000}");

    private final Policy policy;
    private final Clients clients;
    private final Sessions sessions;
    private final LoginAttempts attempts = new LoginAttempts(System::nanoTime);

    /** Browsers send a host's cookies to all its ports, so the consoles of one machine need different names. */
    private final String cookie;

    private final @Nullable SingleSignOn singleSignOn;

    Logins(Policy policy, Clients clients, int port) {
        this.policy = policy;
        this.clients = clients;
        this.sessions = new Sessions(policy.sessionLifetime(), System::nanoTime);
        this.cookie = (policy.browsersUseHttps() ? "__Host-" : "") + "flotilla-" + port;
        this.singleSignOn = policy.singleSignOn() == null
                ? null
                : new SingleSignOn(policy, policy.singleSignOn(), clients, cookie + "-login");
    }

    /** Whether this path belongs to a login, and so ignores any session. */
    static boolean isLoginPath(String path) {
        return path.equals(LOGIN) || path.equals(SingleSignOn.START) || path.equals(SingleSignOn.CALLBACK);
    }

    /** May block, to renew a token. */
    Optional<Session> session(Request request) {
        return sessions.find(request.cookie(cookie)).filter(session -> session.admits(request));
    }

    /** Answers a GET of a login's path. */
    Response page(Visit visit) {
        if (visit.path().equals(LOGIN)) {
            String certified = policy.certificates() == null
                    ? ""
                    : CertificateProof.of(visit.request(), policy.certificates())
                            .user();
            return visit.page(
                    "login",
                    new LoginPage(visit.text("next"), !policy.mechanisms().isEmpty(), singleSignOn != null, certified));
        }
        if (singleSignOn == null) {
            throw Refusal.notFound("Single sign-on is off; console.oidc.client.id turns it on.");
        }
        if (visit.path().equals(SingleSignOn.START)) {
            return singleSignOn.start(visit, next(visit));
        }
        SingleSignOn.Result result = singleSignOn.finish(visit);
        return open(visit, result.session(), result.next());
    }

    Response logIn(Visit visit) {
        Session session = policy.certificates() == null
                ? withPassword(visit)
                : withCertificate(visit, CertificateProof.of(visit.request(), policy.certificates()));
        return open(visit, session, next(visit));
    }

    private Session withCertificate(Visit visit, CertificateProof proof) {
        Identity identity = proof.identity().orElseThrow(() -> Refusal.denied("Your certificate has expired."));
        Session session = new Session(clients, identity, proof);
        try {
            session.lease(visit.address()).release();
        } catch (ClientException e) {
            throw Refusal.unavailable(
                    Refusal.of(e).text() + " For logins by certificate, the listener's trust store and"
                            + " ssl.principal.mapping.rules must also accept the broker's own certificate.");
        }
        return session;
    }

    private Session withPassword(Visit visit) {
        String user = visit.name("user");
        String password = visit.text("password");
        if (user.isEmpty() || password.isEmpty() || Math.max(user.length(), password.length()) > MAX_CREDENTIAL_CHARS) {
            throw Refusal.badInput("Enter a user name and a password, each of at most 1,024 characters.");
        }
        String address = visit.request().remoteHost();
        LoginAttempts.Attempt attempt = attempts.begin(user, address);
        Optional<Session> session = authenticate(user, password, address);
        if (session.isEmpty()) {
            LOG.info("Console login of {} from {} failed", Links.encode(user), address);
            throw new Refusal(403, "The user name or the password is wrong.");
        }
        attempts.succeeded(attempt);
        return session.get();
    }

    private Response open(Visit visit, Session session, String next) {
        LOG.info("Console login of {} from {} succeeded", Links.encode(session.user()), visit.address());
        return visit.redirect(next).with("set-cookie", policy.cookie(cookie, sessions.add(session)));
    }

    private static String next(Visit visit) {
        String next = visit.text("next");
        return OWN_PAGE.matcher(next).matches() ? next : "/";
    }

    /** Ends the session, if there is one, and asks for a login. */
    Response logOut(Visit visit) {
        Optional<Session> ended = sessions.remove(visit.request().cookie(cookie));
        if (visit.path().equals(LOGOUT)) {
            ended.ifPresent(Session::end);
        }
        boolean comeBack = !visit.isAction() && !visit.path().equals("/");
        return visit.redirect(
                LOGIN + (comeBack ? "?next=" + Links.encode(visit.request().target()) : ""));
    }

    /** A user may have a password for only one of the listener's mechanisms. */
    private Optional<Session> authenticate(String user, String password, String address) {
        for (String mechanism : policy.mechanisms()) {
            Session session = new Session(clients, new ClientSecurity.Login(mechanism, user, password));
            try {
                session.lease(address).release();
                return Optional.of(session);
            } catch (ClientException e) {
                // The user can do nothing about a certificate that the console does not trust, but must learn of it.
                if (!e.isAuthenticationFailure() || e.isTlsFailure()) {
                    throw Refusal.of(e);
                }
            }
        }
        return Optional.empty();
    }
}
