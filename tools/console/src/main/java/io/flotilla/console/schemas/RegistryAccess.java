package io.flotilla.console.schemas;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.properties.ConsoleProperties;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.http.server.RelayedAddress;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.records.Decoder;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Visit;
import io.flotilla.schemas.client.RecordDecoder;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.RegistryException;
import io.flotilla.schemas.client.RegistryHttp;
import io.flotilla.schemas.client.RegistryUrls;
import io.flotilla.schemas.client.Subjects;
import io.flotilla.schemas.model.SchemaLimits;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * How the console reaches a schema registry. The broker's own sees the user's login and address. An outside one sees only the
 * configured credentials, so rights on the cluster decide who may use those. Thread-safe.
 */
public final class RegistryAccess {
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    /** Bounds how long a user decodes with schemas that the user may no longer read. */
    static final Duration CACHE_LIFETIME = Duration.ofMinutes(1);

    /** Not every step of a search or a live tail should wait for a registry that is down. */
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(30);

    /** Decoding shares the broker's heap. */
    static final SchemaLimits LIMITS = new SchemaLimits(
            SchemaLimits.DEFAULT.maxTextChars(),
            SchemaLimits.DEFAULT.maxDepth(),
            SchemaLimits.DEFAULT.maxReferences(),
            2 << 20);

    private final List<String> urls;
    private final boolean outside;
    private final Map<String, String> outsideHeaders;
    private final @Nullable TrustFile outsideTrust;
    private final @Nullable ListenerTls ownTls;

    /** Made on first use, and again when the certificate or the trust store changes. */
    private @Nullable RegistryHttp http;

    private @Nullable SSLContext trusted;

    /** Why the lookup of a topic's subjects failed; null if it did not. */
    private static final class Failure {
        volatile @Nullable Refusal refusal;
    }

    private RegistryAccess(
            List<String> urls,
            boolean outside,
            Map<String, String> outsideHeaders,
            @Nullable TrustFile outsideTrust,
            @Nullable ListenerTls ownTls) {
        this.urls = urls;
        this.outside = outside;
        this.outsideHeaders = outsideHeaders;
        this.outsideTrust = outsideTrust;
        this.ownTls = ownTls;
    }

    /**
     * Returns access to the broker's own registry.
     *
     * @param url null if this broker has no registry
     * @param tls the registry's own certificate; null for HTTP
     */
    public static RegistryAccess own(@Nullable String url, @Nullable ListenerTls tls) {
        return new RegistryAccess(url == null ? List.of() : List.of(url), false, Map.of(), null, tls);
    }

    /**
     * Returns the outside registry that the properties name, if any. It reads the trust store.
     *
     * @throws ConfigException if they are wrong
     */
    public static Optional<RegistryAccess> outside(BrokerConfig config) {
        String text = config.get(ConsoleProperties.REGISTRY_URL);
        if (text == null) {
            return Optional.empty();
        }
        Secret userInfo = config.get(ConsoleProperties.REGISTRY_USER_INFO);
        Secret token = config.get(ConsoleProperties.REGISTRY_TOKEN);
        try {
            RegistryUrls urls = RegistryUrls.parse(text);
            Map<String, String> headers = token != null
                    ? Map.of("Authorization", RegistryUrls.bearer(token.reveal()))
                    : userInfo != null ? Map.of("Authorization", RegistryUrls.basic(userInfo.reveal())) : Map.of();
            String file = config.get(ConsoleProperties.REGISTRY_TRUSTSTORE);
            TrustFile trust = file == null ? null : new TrustFile(file);
            return Optional.of(new RegistryAccess(urls.bases(), true, headers, trust, null));
        } catch (IllegalArgumentException | IOException | GeneralSecurityException e) {
            throw new ConfigException(List.of("console.schema.registry.*: " + e.getMessage()));
        }
    }

    public boolean isOn() {
        return !urls.isEmpty();
    }

    /** Returns a decoder for one page of records. The session keeps the schemas. */
    public PageDecoder decoder(Visit visit) {
        return new PageDecoder(
                isOn(),
                () -> new RegistryDecoder(schemas(visit), Subjects.DEFAULT_CONTEXT),
                chosen -> marker(visit, chosen),
                new ChosenSubjects(visit, this));
    }

    private UnencodedMarker marker(Visit visit, Decoder chosen) {
        String topic = visit.text("topic");
        Failure last = visit.memory().cached("subjects of " + topic, Failure.class, FAILURE_PAUSE, Failure::new);
        Refusal refusal = last.refusal;
        if (refusal == null) {
            try {
                return UnencodedMarker.of(chosen, subjects(visit, topic));
            } catch (Refusal e) {
                refusal = e;
                last.refusal = e;
            }
        }
        if (refusal.status() == HttpURLConnection.HTTP_UNAVAILABLE) {
            // Waiting again for the first record's schema would use up the page's time to read.
            schemas(visit).assumeOutage("the schema registry is unavailable");
        }
        return new UnencodedMarker(chosen, null, null, refusal.text());
    }

    private RecordDecoder schemas(Visit visit) {
        return visit.memory()
                .cached("schemas", RecordDecoder.class, CACHE_LIFETIME, () -> new RecordDecoder(client(visit), LIMITS));
    }

    /** The caller must show the result only to a user who may describe the topic. As for decoding, that suffices for an outside registry. */
    public TopicSubjects subjects(Visit visit, String topic) {
        return new TopicSubjects(topic, isOn() ? client(visit) : null, LIMITS);
    }

    /** Runs a page's calls. An outside registry needs this right on the cluster. */
    <T> T use(Visit visit, Operation right, Function<RegistryClient, T> calls) {
        if (!isOn()) {
            throw Refusal.notFound("This broker has no schema registry.");
        }
        if (outside && !visit.may().confirmedOnCluster(right)) {
            throw Refusal.denied(
                    "The console uses an outside schema registry. For this, you need " + right + " on the cluster.");
        }
        try {
            return calls.apply(client(visit));
        } catch (RegistryException e) {
            throw refusal(e, Formats.sentence(e.text()));
        }
    }

    static Refusal refusal(RegistryException e, String text) {
        if (e.isDenial() || e.isOutage()) {
            return e.isDenial() ? Refusal.denied(text) : Refusal.unavailable(text);
        }
        return e.isNotFound() ? Refusal.notFound(text) : Refusal.badInput(text);
    }

    /** Whether the user may register a version of this subject or, if it is empty, of any. */
    boolean mayRegister(Visit visit, String subject) {
        if (outside) {
            return visit.may().onCluster(Operation.ALTER);
        }
        // The broker's registry applies the ACLs of the subject's topic, which need not exist.
        String topic = subject.replaceFirst("^:\\.[^:]*:", "").replaceFirst("(?<=.)-(key|value)$", "");
        // A subject TOPIC-TYPE may also follow TOPIC; the registry decides that by the schema.
        String shorter = subject.endsWith(topic) ? topic.replaceFirst("(?<=.)-[^-]*$", "") : topic;
        return subject.isEmpty()
                ? visit.may().onAnyTopic(Operation.WRITE) || visit.may().createTopics()
                : visit.may().onTopic(Operation.WRITE, topic) || visit.may().onTopic(Operation.WRITE, shorter);
    }

    private RegistryClient client(Visit visit) {
        if (outside) {
            return new RegistryClient(http(false).with(outsideHeaders));
        }
        Map<String, String> headers = new HashMap<>();
        headers.put(RelayedAddress.HEADER, RelayedAddress.vouchFor(visit.address()));
        ClientSecurity.Login login = visit.identity().login();
        if (login != null) {
            headers.put(
                    "Authorization",
                    login.mechanism().equals(ClientSecurity.Login.BEARER)
                            ? RegistryUrls.bearer(login.password())
                            : RegistryUrls.basic(login.user() + ":" + login.password()));
        }
        String vouched = visit.identity().vouchedUser();
        if (vouched != null) {
            headers.put(RelayedAddress.USER_HEADER, RelayedAddress.vouchForUser(vouched));
        }
        return new RegistryClient(http(vouched != null).with(headers));
    }

    /** A registry may demand a certificate. The broker's goes only with a header that names the user. */
    private synchronized RegistryHttp http(boolean withOwnKey) {
        SSLContext context =
                ownTls != null ? ownTls.localClient(withOwnKey) : outsideTrust == null ? null : outsideTrust.current();
        if (http == null || !Objects.equals(context, trusted)) {
            http = new RegistryHttp(urls, context, TIMEOUT);
            trusted = context;
        }
        return http;
    }
}
