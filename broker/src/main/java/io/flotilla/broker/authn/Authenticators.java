package io.flotilla.broker.authn;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.RandomSource;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.metadata.security.ScramUsers;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the {@link Authenticator} of each listener, and owns what they share. Thread-safe. */
public final class Authenticators {
    private static final int NONCE_BYTES = 18;

    private final BrokerConfig config;
    private final Supplier<Optional<ScramUsers>> users;
    private final Supplier<Acls> acls;
    private final LoginEvents events;
    private final Scheduler scheduler;
    private final Clock clock;
    private final RandomSource random;
    private final LoginWorkers workers;
    private final UserSessions sessions;
    private final List<IssuerKeys> issuers = new CopyOnWriteArrayList<>();
    private final Map<ListenerSettings, Authenticator> byListener = new ConcurrentHashMap<>();

    /** Takes the cluster's users, which are absent until this broker has loaded them, and its ACLs. Any thread asks for both. */
    public Authenticators(
            BrokerConfig config,
            Supplier<Optional<ScramUsers>> users,
            Supplier<Acls> acls,
            LoginEvents events,
            Scheduler scheduler,
            Clock clock,
            RandomSource random) {
        this.config = config;
        this.users = users;
        this.acls = acls;
        this.events = events;
        this.scheduler = scheduler;
        this.clock = clock;
        this.random = random;
        this.sessions = new UserSessions(users);
        this.workers = new LoginWorkers(scheduler.blocking(), scheduler.loops() > 4 ? 2 : 1);
    }

    /**
     * Returns the authenticator of a listener for clients. With OAUTHBEARER, it starts to fetch the issuer's keys. With GSSAPI, the
     * first call reads the keytab, and throws {@code ConfigException} if that is of no use.
     */
    public Authenticator open(ListenerSettings settings) {
        return byListener.computeIfAbsent(settings, this::create);
    }

    private Authenticator create(ListenerSettings settings) {
        Map<String, Supplier<SaslExchange>> mechanisms = new LinkedHashMap<>();
        if (settings.protocol().usesSasl()) {
            for (String name : settings.get(SaslProperties.MECHANISMS)) {
                if (name.equals(SaslProperties.GSSAPI)) {
                    KerberosService.of(settings)
                            .ifPresent(service -> mechanisms.put(name, () -> new KerberosExchange(service, workers)));
                } else {
                    mechanisms.put(name, mechanism(name, settings));
                }
            }
        }
        return new Authenticator(
                settings, mechanisms, events, clock, sessions, () -> requestLogins(settings, mechanisms));
    }

    /** A password that would pass SCRAM passes too. PLAIN checks the same users, unless it has a table of its own. */
    private RequestLogins requestLogins(ListenerSettings settings, Map<String, Supplier<SaslExchange>> mechanisms) {
        List<SaslExchange> passwords = new ArrayList<>();
        Supplier<SaslExchange> plain = mechanisms.get(SaslProperties.PLAIN);
        if (plain != null) {
            passwords.add(plain.get());
        }
        boolean hasScram = mechanisms.keySet().stream()
                .anyMatch(name -> ScramMechanism.ofName(name).isPresent());
        if (hasScram && (plain == null || plainUsers(settings) != null)) {
            passwords.add(PlainExchange.against(users, workers));
        }
        Supplier<SaslExchange> bearer = mechanisms.get(SaslProperties.OAUTHBEARER);
        return new RequestLogins(
                settings.name(),
                passwords,
                bearer == null ? null : bearer.get(),
                users,
                events,
                random.secretBytes(NONCE_BYTES));
    }

    /** Closes the connections of stored users that have no credential any more, or a higher login epoch. Call this whenever the users change. */
    public void usersChanged() {
        sessions.closeEnded();
    }

    /** Stops the periodic fetches of keys. */
    public void stop() {
        issuers.forEach(IssuerKeys::stop);
    }

    private Supplier<SaslExchange> mechanism(String name, ListenerSettings settings) {
        Optional<ScramMechanism> scram = ScramMechanism.ofName(name);
        if (scram.isPresent()) {
            return () ->
                    new ScramExchange(scram.get(), users, HexFormat.of().formatHex(random.secretBytes(NONCE_BYTES)));
        }
        SaslExchange shared = name.equals(SaslProperties.PLAIN) ? plain(settings) : bearer(settings);
        return () -> shared;
    }

    private SaslExchange plain(ListenerSettings settings) {
        JaasEntry entry = plainUsers(settings);
        return entry != null ? PlainExchange.against(entry.users()) : PlainExchange.against(users, workers);
    }

    private static @Nullable JaasEntry plainUsers(ListenerSettings settings) {
        JaasEntry entry = settings.get(SaslProperties.PLAIN, SaslProperties.JAAS_CONFIG);
        return entry != null && entry.isFor(SaslProperties.PLAIN) ? entry : null;
    }

    private SaslExchange bearer(ListenerSettings settings) {
        IssuerKeys keys = new IssuerKeys(
                settings.get(SaslProperties.OAUTHBEARER, SaslProperties.JWKS_URL),
                settings.get(SaslProperties.OAUTHBEARER, SaslProperties.JWKS_REFRESH_MS),
                scheduler.loop(0),
                scheduler.blocking(),
                clock);
        issuers.add(keys);
        keys.start();
        return new BearerExchange(
                new TokenValidator(settings, acls, new ReservedNames(config, settings, users), clock), keys, workers);
    }
}
