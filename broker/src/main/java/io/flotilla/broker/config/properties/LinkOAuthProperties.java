package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.config.read.Section;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The properties with which a mirror link gets OAuth tokens. A link inherits none from the broker, and no request can set one. */
@NullMarked
public final class LinkOAuthProperties {
    private static final String CLASS_NAME =
            "Only Kafka's own classes for client credentials and token files. Flotilla loads no classes.";

    static final Section SECTION = new Section();

    static {
        text(
                "sasl.oauthbearer.token.endpoint.url",
                "The issuer's token endpoint, or a `file:` URL of a token, which each login rereads.");
        text("sasl.oauthbearer.client.credentials.client.id", "The link's client id at the issuer.");
        SECTION.secret("sasl.oauthbearer.client.credentials.client.secret")
                .emptyIsUnset()
                .doc("That client's secret.");
        text("sasl.oauthbearer.scope", "The scope that the link requests.");
        text("sasl.oauthbearer.header.urlencode", "`true` URL-encodes the client's id and secret.");
        text("sasl.login.callback.handler.class", CLASS_NAME);
        text("sasl.oauthbearer.jwt.retriever.class", CLASS_NAME);
    }

    /** A class of its own, so that only a broker with such a link loads the OAuth client. */
    private static final class Provider {
        static final LinkTokenProvider INSTANCE = ServiceLoader.load(
                        LinkTokenProvider.class, LinkTokenProvider.class.getClassLoader())
                .findFirst()
                .orElseThrow();
    }

    private LinkOAuthProperties() {}

    /** Whether a client's property matters only with OAUTHBEARER. */
    public static boolean contains(String name) {
        return SECTION.names().contains(name);
    }

    /** Returns a link's tokens, as {@link LinkTokenProvider#tokens} does. */
    public static Supplier<String> tokens(ListenerSettings link) {
        Map<String, String> values = new HashMap<>();
        for (Property<?> property : SECTION.properties()) {
            Object value = link.get(property);
            if (value != null) {
                values.put(property.name(), value instanceof Secret secret ? secret.reveal() : value.toString());
            }
        }
        JaasEntry jaas = link.get(MirrorLinkProperties.JAAS_CONFIG);
        return Provider.INSTANCE.tokens(values, jaas == null ? Map.of() : jaas.revealOptions());
    }

    private static void text(String name, String doc) {
        SECTION.text(name).emptyIsUnset().doc(doc);
    }
}
