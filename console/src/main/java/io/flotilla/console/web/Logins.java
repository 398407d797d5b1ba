package io.flotilla.console.web;

import io.flotilla.broker.http.server.Request;
import io.flotilla.broker.http.server.Response;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClientSecurity;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logging in and out. The brokers check the password, as for any client. Thread-safe. */
final class Logins {
    static final String LOGIN = "/login";
    static final String LOGOUT = "/logout";

    private static final Logger LOG = LoggerFactory.getLogger(Logins.class);
    private static final int MAX_CREDENTIAL_CHARS = 1_024;

    /** Browsers would read two leading slashes, or a backslash, as another host. */
    private static final Pattern OWN_PAGE = Pattern.compile("/(?!/)[\\w/?&=%.*+~:,-]*");

    private final Policy policy;
    private final Clients clients;
    private final Sessions sessions;
    private final LoginAttempts attempts = new LoginAttempts(System::nanoTime);

    /** Browsers send a host's cookies to all its ports, so the consoles of one machine need different names. */
    private final String cookie;

    Logins(Policy policy, Clients clients, int port) {
        this.policy = policy;
        this.clients = clients;
        this.sessions = new Sessions(policy.sessionLifetime(), System::nanoTime);
        this.cookie = (policy.https() ? "__Host-" : "") + "flotilla-" + port;
    }

    Optional<Session> session(Request request) {
        return sessions.find(request.cookie(cookie));
    }

    Response form(Visit visit) {
        return visit.page("login", visit.text("next"));
    }

    Response logIn(Visit visit) {
        String user = visit.text("user");
        String password = visit.text("password");
        if (user.isEmpty() || password.isEmpty() || Math.max(user.length(), password.length()) > MAX_CREDENTIAL_CHARS) {
            throw Refusal.badInput("Enter a user name and a password, each of at most 1,024 characters.");
        }
        String address = visit.request().remoteHost();
        LoginAttempts.Attempt attempt = attempts.begin(user, address);
        Optional<Session> session = authenticate(user, password, address);
        LOG.info(
                "Console login of {} from {} {}",
                Links.encode(user),
                address,
                session.isEmpty() ? "failed" : "succeeded");
        if (session.isEmpty()) {
            throw new Refusal(403, "The user name or the password is wrong.");
        }
        attempts.succeeded(attempt);
        String next = visit.text("next");
        return visit.redirect(OWN_PAGE.matcher(next).matches() ? next : "/")
                .with("set-cookie", cookie(sessions.add(session.get())));
    }

    /** Ends the session, if there is one, and asks for a login. */
    Response logOut(Visit visit) {
        sessions.remove(visit.request().cookie(cookie));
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

    private String cookie(String token) {
        return cookie + "=" + token + "; Path=/; HttpOnly; SameSite=Lax" + (policy.https() ? "; Secure" : "");
    }
}
