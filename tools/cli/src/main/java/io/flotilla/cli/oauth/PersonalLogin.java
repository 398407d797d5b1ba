package io.flotilla.cli.oauth;

import static io.flotilla.broker.oauth.OAuthProperties.ENDPOINT;
import static io.flotilla.broker.oauth.OAuthProperties.ISSUER;
import static io.flotilla.broker.oauth.OAuthProperties.OIDC;
import static io.flotilla.broker.oauth.OAuthProperties.OIDC_AUDIENCE;
import static io.flotilla.broker.oauth.OAuthProperties.OIDC_ID;
import static io.flotilla.broker.oauth.OAuthProperties.OIDC_SCOPES;
import static io.flotilla.broker.oauth.OAuthProperties.OIDC_SECRET;
import static io.flotilla.broker.oauth.OAuthProperties.OIDC_USE_ID_TOKEN;
import static io.flotilla.broker.oauth.OAuthProperties.require;

import io.flotilla.broker.oauth.BearerToken;
import io.flotilla.broker.oauth.Discovery;
import io.flotilla.broker.oauth.IssuerHttp;
import io.flotilla.broker.oauth.IssuerHttp.Answer;
import io.flotilla.broker.oauth.OAuthClient;
import io.flotilla.broker.oauth.OAuthClient.SecretIn;
import io.flotilla.broker.oauth.OAuthException;
import io.flotilla.broker.oauth.OAuthProperties;
import io.flotilla.broker.oauth.RenewingToken;
import io.flotilla.cli.oauth.TokenFile.Tokens;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A person's login by the device flow, which a profile keeps and all its commands share. Methods block, and throw {@link OAuthException}. */
public final class PersonalLogin {
    private final String profile;
    private final TokenFile file;
    private final OAuthProperties properties;
    private final InstantSource clock;
    private final Discovery issuer;
    private final OAuthClient client;
    private final String tokenMember;

    /** Throws {@link IllegalArgumentException} for a wrong property. */
    public PersonalLogin(
            String profile,
            TokenFile file,
            Map<String, String> values,
            InstantSource clock,
            Consumer<String> warnings) {
        this.profile = profile;
        this.file = file;
        this.properties = new OAuthProperties(values);
        this.clock = clock;
        require(
                !properties.get(ISSUER).isEmpty() && !properties.get(OIDC_ID).isEmpty(),
                "a login in the browser needs " + ISSUER + " and " + OIDC_ID);
        require(
                IssuerHttp.isSafe(properties.get(ISSUER)),
                ISSUER + " must be an https URL, or an http URL on loopback");
        require(properties.get(ENDPOINT).isEmpty(), "set either " + ISSUER + " or " + ENDPOINT);
        IssuerHttp http = properties.http(OIDC, warnings);
        this.issuer = new Discovery(http, properties.get(ISSUER), ISSUER, clock);
        this.client = new OAuthClient(
                http,
                properties.get(OIDC_ID),
                properties.get(OIDC_SECRET),
                () -> SecretIn.FORM,
                new OAuthClient.PropertyNames(OIDC_ID, OIDC_SECRET, OIDC_SCOPES));
        this.tokenMember = properties.isTrue(OIDC_USE_ID_TOKEN) ? BearerToken.ID : BearerToken.ACCESS;
    }

    /** Tells the person what to do, waits until they have done it, and stores the tokens. */
    public void logIn(Consumer<String> messages) throws InterruptedException {
        List<String> scopes = Stream.of(properties.get(OIDC_SCOPES).split("[, ]", -1))
                .filter(scope -> !scope.isEmpty())
                .toList();
        DeviceFlow flow = new DeviceFlow(client, issuer, scopes, properties.get(OIDC_AUDIENCE), clock);
        messages.accept("Open " + flow.url() + " in a browser. Your code is " + flow.userCode());
        Optional<Answer> polled;
        do {
            Thread.sleep(flow.interval().toMillis());
            polled = flow.poll();
        } while (polled.isEmpty());
        Answer answer = polled.get();
        if (file.locked(() -> store(answer, "")).refreshToken().isEmpty()) {
            messages.accept("warning: the issuer gave no refresh token, so this login ends with its first token; try "
                    + OIDC_SCOPES + "=offline_access");
        }
    }

    /** Deletes the tokens, and asks the issuer to revoke the refresh token. */
    public void logOut(Consumer<String> warnings) {
        String refreshToken =
                file.take().filter(this::isOwn).map(Tokens::refreshToken).orElse("");
        try {
            if (!refreshToken.isEmpty()) {
                client.revoke(issuer, refreshToken);
            }
        } catch (OAuthException e) {
            warnings.accept("the refresh token is deleted, but not revoked. " + e.getMessage());
        }
    }

    public RenewingToken tokens() {
        return new RenewingToken(stored().map(Tokens::bearer).orElse(null), () -> file.locked(this::renew), clock);
    }

    /** Reads the file again, because another command may have renewed the tokens. */
    private BearerToken renew() throws IOException {
        Tokens tokens = stored().orElseThrow(() -> needsLogin("The profile " + profile + " is not logged in."));
        if (!tokens.bearer().isDue(clock.instant())) {
            return tokens.bearer();
        }
        if (tokens.refreshToken().isEmpty()) {
            if (clock.instant().isBefore(tokens.bearer().expires())) {
                return tokens.bearer();
            }
            throw needsLogin("The login has expired.");
        }
        try {
            return store(client.refresh(issuer, tokens.refreshToken()), tokens.refreshToken())
                    .bearer();
        } catch (OAuthException e) {
            throw e.isOutage() ? e : needsLogin(String.valueOf(e.getMessage()));
        }
    }

    /** An issuer that sends no new refresh token keeps the earlier one valid. */
    private Tokens store(Answer answer, String earlierRefreshToken) throws IOException {
        String refreshToken = answer.text("refresh_token");
        Tokens tokens = new Tokens(
                clientName(),
                BearerToken.of(answer, tokenMember, clock.instant()),
                refreshToken.isEmpty() ? earlierRefreshToken : refreshToken);
        file.write(tokens);
        return tokens;
    }

    private Optional<Tokens> stored() {
        return file.read().filter(this::isOwn);
    }

    /** After an edit of the profile, one issuer's refresh token must not go to another. */
    private boolean isOwn(Tokens tokens) {
        return tokens.client().equals(clientName());
    }

    private String clientName() {
        return properties.get(OIDC_ID) + " at " + properties.get(ISSUER);
    }

    private OAuthException needsLogin(String why) {
        return OAuthException.refused(why + " Run: flotilla profile login " + profile);
    }
}
