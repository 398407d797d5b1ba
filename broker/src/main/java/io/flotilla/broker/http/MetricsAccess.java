package io.flotilla.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.read.Secret;
import java.security.MessageDigest;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides who may read the names of topics, groups and users at the metrics port. Thread-safe. */
@NullMarked
@FunctionalInterface
public interface MetricsAccess {
    /** Admits every request. */
    MetricsAccess PUBLIC = authorization -> null;

    /** Admits no request, because the operator has yet to choose. */
    MetricsAccess CLOSED = authorization -> "this broker restricts its clients, and its metrics name topics and groups;"
            + " set metrics.token and send it as a bearer token, or set metrics.public=true";

    /** Admits the requests that carry this bearer token. */
    static MetricsAccess withToken(Secret token) {
        byte[] expected = token.reveal().getBytes(UTF_8);
        return authorization -> {
            String[] words = authorization.strip().split(" +", 2);
            if (words.length < 2 || !words[0].equalsIgnoreCase("Bearer")) {
                return "send this broker's metrics.token in the header 'Authorization: Bearer TOKEN'";
            }
            return MessageDigest.isEqual(words[1].getBytes(UTF_8), expected)
                    ? null
                    : "the bearer token is not this broker's metrics.token";
        };
    }

    /**
     * Returns why a request is refused, or null to admit it.
     *
     * @param authorization the request's header of that name; empty if it has none
     */
    @Nullable
    String refusal(String authorization);
}
