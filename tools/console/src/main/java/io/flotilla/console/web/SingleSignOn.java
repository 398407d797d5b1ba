package io.flotilla.console.web;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.oauth.OAuthException;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.console.oidc.Grant;
import io.flotilla.console.oidc.Issuer;
import io.flotilla.console.oidc.OidcSettings;
import io.flotilla.wire.text.ControlCharacters;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a browser to the issuer, and makes a session of its return. The brokers check the access token, as for any client. Thread-safe. */
final class SingleSignOn {
    static final String START = "/login/sso";
    static final String CALLBACK = "/login/callback";

    private static final Logger LOG = LoggerFactory.getLogger(SingleSignOn.class);

    /** A slow issuer must leave some of the console's four workers to those who are logged in. */
    private static final int MAX_WAITING_FOR_ISSUER = 2;

    private final Policy policy;
    private final Clients clients;
    private final Issuer issuer;
    private final String cookie;
    private final PendingLogins pending = new PendingLogins(System::nanoTime);
    private final Semaphore turns = new Semaphore(MAX_WAITING_FOR_ISSUER);

    /** A session, and the page to show first. */
    record Result(Session session, String next) {}

    private record TokenProof(Grant grant) implements Session.Proof {
        @Override
        public Optional<Identity> identity() {
            return grant.accessToken()
                    .map(token ->
                            Identity.of(new ClientSecurity.Login(ClientSecurity.Login.BEARER, grant.user(), token)));
        }

        @Override
        public void end() {
            grant.revoke();
        }
    }

    SingleSignOn(Policy policy, OidcSettings settings, Clients clients, String cookie) {
        this.policy = policy;
        this.clients = clients;
        this.issuer = new Issuer(settings, InstantSource.system());
        this.cookie = cookie;
    }

    Response start(Visit visit, String next) {
        // Tabs of one browser share the cookie, and may log in at the same time.
        String known = visit.request().cookie(cookie);
        String browser = known.matches("[\\w-]{32}") ? known : Tokens.next();
        Issuer.Challenge challenge = new Issuer.Challenge(
                Tokens.next(), Tokens.next(), Tokens.next() + Tokens.next(), policy.origin(visit.request()) + CALLBACK);
        String url = askIssuer(visit, () -> issuer.authorizationUrl(challenge));
        pending.add(challenge, browser, next);
        return Response.redirect(url)
                .with("set-cookie", policy.cookie(cookie, browser) + "; Max-Age=" + PendingLogins.LIFETIME.toSeconds());
    }

    Result finish(Visit visit) {
        PendingLogins.Pending login = pending.take(
                        visit.text("state"), visit.request().cookie(cookie))
                .orElseThrow(() -> Refusal.denied("This login has expired, or did not start in this browser at "
                        + policy.origin(visit.request()) + ". Log in again there."));
        if (visit.text("code").isEmpty()) {
            throw failed(visit, 403, issuer.explain(visit.text("error")));
        }
        TokenProof proof = new TokenProof(askIssuer(visit, () -> issuer.redeem(login.challenge(), visit.text("code"))));
        Identity identity = proof.identity()
                .orElseThrow(() -> failed(
                        visit,
                        403,
                        "The new access token has expired. Compare the clocks of the issuer and the broker."));
        Session session = new Session(clients, identity, proof);
        try {
            session.lease(visit.address()).release();
        } catch (ClientException e) {
            throw failed(
                    visit,
                    e.isAuthenticationFailure() ? 403 : 503,
                    Refusal.of(e).text());
        }
        return new Result(session, login.next());
    }

    private <T> T askIssuer(Visit visit, Supplier<T> request) {
        if (!turns.tryAcquire()) {
            throw Refusal.unavailable("Other logins are waiting for the issuer. Try again in a few seconds.");
        }
        try {
            return request.get();
        } catch (OAuthException e) {
            throw failed(visit, e.isOutage() ? 502 : 403, String.valueOf(e.getMessage()));
        } finally {
            turns.release();
        }
    }

    private static Refusal failed(Visit visit, int status, String why) {
        LOG.info("Single sign-on from {} failed. {}", visit.address(), ControlCharacters.hide(why));
        return new Refusal(status, why);
    }
}
