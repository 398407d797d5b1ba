package io.flotilla.console;

import io.flotilla.broker.config.RegistryListener;
import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.env.SystemClock;
import io.flotilla.broker.http.server.HttpServer;
import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.http.server.ServerOptions;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.client.connection.ClientProfile;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.connection.Relay;
import io.flotilla.console.access.AclPages;
import io.flotilla.console.access.QuotaPages;
import io.flotilla.console.access.UserPages;
import io.flotilla.console.backups.BackupsPage;
import io.flotilla.console.brokers.BrokerActions;
import io.flotilla.console.brokers.BrokerPages;
import io.flotilla.console.brokers.BrokerSettingsPages;
import io.flotilla.console.clients.ClientPages;
import io.flotilla.console.groups.DeadLettersPage;
import io.flotilla.console.groups.GroupPages;
import io.flotilla.console.mirrors.MirrorsPage;
import io.flotilla.console.moves.MovePages;
import io.flotilla.console.moves.PartitionMove;
import io.flotilla.console.overview.OverviewPage;
import io.flotilla.console.partition.PartitionPage;
import io.flotilla.console.records.RecordPages;
import io.flotilla.console.schemas.RegistryAccess;
import io.flotilla.console.schemas.SchemaPages;
import io.flotilla.console.topics.RuleUsePage;
import io.flotilla.console.topics.TopicActions;
import io.flotilla.console.topics.TopicListPage;
import io.flotilla.console.topics.TopicPage;
import io.flotilla.console.topics.TopicSettingsPage;
import io.flotilla.console.transactions.TransactionPages;
import io.flotilla.console.web.Clients;
import io.flotilla.console.web.Identity;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Site;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.frame.ToolClientIds;
import io.flotilla.wire.handshake.ClientTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running web console. It reaches the cluster as any client does, but from the browser's address. Thread-safe. */
public final class Console implements AutoCloseable {
    public static final ServerOptions HTTP = new ServerOptions("console", 128, 256 << 10, 32, Response::text);

    private static final Logger LOG = LoggerFactory.getLogger(Console.class);
    private static final long CONNECT_TIMEOUT_MS = 5_000;

    /** The workers share the broker's heap, so a larger response fails its page. */
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private final Clients clients;
    private final HttpServer server;

    /** Has the console's broker vouch for browsers. Called on any thread. */
    @FunctionalInterface
    public interface Relays {
        /** Returns the relay for a browser's IP address, and for its user unless that is null. */
        Relay of(String address, @Nullable String user);
    }

    private Console(Clients clients, HttpServer server) {
        this.clients = clients;
        this.server = server;
    }

    /** Returns the path of every page, in which {@code {name}} stands for one segment. */
    public static List<String> pages() {
        return routes(RegistryAccess.own(null, null), MemoryPlan.fixed(System::nanoTime))
                .pages();
    }

    /** Returns the path of every action, in the same form. */
    public static List<String> actions() {
        return routes(RegistryAccess.own(null, null), MemoryPlan.fixed(System::nanoTime))
                .actions();
    }

    /** Every page of the console. */
    private static Router routes(RegistryAccess registry, MemoryPlan memory) {
        Router router = new Router();
        OverviewPage.addTo(router);
        BrokerPages.addTo(router);
        BrokerSettingsPages.addTo(router);
        BrokerActions.addTo(router);
        MovePages.addTo(router);
        PartitionMove.addTo(router);
        TopicListPage.addTo(router);
        RuleUsePage.addTo(router);
        TopicPage.addTo(router);
        TopicSettingsPage.addTo(router);
        TopicActions.addTo(router);
        PartitionPage.addTo(router);
        RecordPages.addTo(router, registry);
        SchemaPages.addTo(router, registry);
        GroupPages.addTo(router);
        DeadLettersPage.addTo(router, memory.pool(Pool.REDRIVES));
        TransactionPages.addTo(router);
        ClientPages.addTo(router);
        MirrorsPage.addTo(router);
        BackupsPage.addTo(router);
        UserPages.addTo(router);
        AclPages.addTo(router);
        QuotaPages.addTo(router);
        return router;
    }

    /**
     * Starts serving.
     *
     * @throws IOException if the address cannot be bound or the certificate cannot be read
     */
    public static Console start(ConsoleSettings settings, MemoryPlan memory, Relays relays) throws IOException {
        ListenerTls tls = settings.certificate() == null
                ? null
                : new ListenerTls(settings.certificate(), new JdkFileSystem(), new SystemClock(), true);
        Clients clients = new Clients(
                (identity, browser) -> connect(settings, tls, identity, relays.of(browser, identity.vouchedUser())));
        HostPort bind = settings.bind();
        InetSocketAddress address = bind.host().isEmpty()
                ? new InetSocketAddress(bind.port())
                : new InetSocketAddress(bind.host(), bind.port());
        Site site = new Site(settings.policy(), routes(registry(settings), memory), clients, bind.port());
        HttpServer server = new HttpServer(
                address, tls, settings.proxies(), HTTP, site.andThen(CompletableFuture::completedFuture));
        LOG.info(
                "The console is at {}, {}, and uses listener {}",
                settings.url(),
                settings.policy().needsLogin() ? "with a login" : "without a login",
                settings.listener().name());
        return new Console(clients, server);
    }

    private static RegistryAccess registry(ConsoleSettings settings) throws IOException {
        Optional<RegistryAccess> outside = RegistryAccess.outside(settings.config());
        if (outside.isPresent()) {
            return outside.get();
        }
        RegistryListener own = RegistryListener.of(settings.config()).orElse(null);
        if (own == null) {
            return RegistryAccess.own(null, null);
        }
        return RegistryAccess.own(
                own.localUrl(),
                own.usesTls()
                        ? new ListenerTls(own.logins().settings(), new JdkFileSystem(), new SystemClock(), true)
                        : null);
    }

    private static KafkaClient connect(
            ConsoleSettings settings, @Nullable ListenerTls tls, Identity identity, Relay relay) {
        ListenerConfig listener = settings.listener();
        // The broker's key only opens the connection: the relay replaces its principal before the first request, or
        // fails.
        ClientTls trust = tls == null || !listener.protocol().usesTls()
                ? null
                : new ClientTls(
                        () -> tls.localClient(identity.vouchedUser() != null),
                        listener.settings().get(TlsProperties.VERIFY_HOST_NAMES),
                        List.of(),
                        List.of());
        ClientProfile profile = new ClientProfile(
                ToolClientIds.CONSOLE, MAX_RESPONSE_BYTES, new ClientSecurity(trust, identity.login()), relay);
        return KafkaClient.connect(listener.advertised(), profile, CONNECT_TIMEOUT_MS);
    }

    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.close();
        clients.close();
    }
}
