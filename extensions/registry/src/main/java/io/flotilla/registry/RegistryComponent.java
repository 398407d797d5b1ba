package io.flotilla.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.RegistryListener;
import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.http.server.HttpServer;
import io.flotilla.broker.http.server.ServerOptions;
import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.objectstore.restore.SchemaMerge;
import io.flotilla.broker.validation.RecordChecker;
import io.flotilla.registry.api.Admission;
import io.flotilla.registry.api.Backend;
import io.flotilla.registry.api.LimitReport;
import io.flotilla.registry.api.RequestCounts;
import io.flotilla.registry.api.RestApi;
import io.flotilla.registry.log.ClusterTopic;
import io.flotilla.registry.log.Follower;
import io.flotilla.registry.log.StoreThread;
import io.flotilla.registry.log.Topic;
import io.flotilla.registry.log.Writer;
import io.flotilla.registry.rules.Capacity;
import io.flotilla.registry.rules.ParsedSchemas;
import io.flotilla.registry.state.RegistryException;
import io.flotilla.registry.state.RegistryState;
import io.flotilla.registry.validation.RecentState;
import io.flotilla.registry.validation.SchemaChecker;
import io.flotilla.registry.validation.StoredSchemas;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The schema registry of one broker: its copy of the state, and its HTTP server. */
final class RegistryComponent implements Component {
    private static final int HEAP_PER_MIN_SIZE = 32;
    private static final Logger LOG = LoggerFactory.getLogger(RegistryComponent.class);

    /** Keeps an idle broker's copy close to the log, for validation, and so that compaction rarely forces a new load. */
    private static final long FOLLOW_MS = 1_000;

    private static final int ANSWER_THREADS = 2;

    private final BrokerCore core;
    private final Follower follower;
    private final Writer writer;
    private final Capacity capacity;
    private final Backend backend;
    private final SchemaChecker checker;
    private final StoredSchemas stored;
    private final LimitReport limitReport;
    private final RequestCounts counts;
    private final PeriodicTask following;
    private volatile @Nullable HttpServer server;

    /** Why the last periodic read failed; empty if it did not, and null before the first has ended. */
    private volatile @Nullable String problem;

    RegistryComponent(BrokerCore core) {
        BrokerConfig config = core.config();
        Topic topic = new ClusterTopic(core, config.get(RegistryProperties.REPLICATION_FACTOR));
        EventLoop timers = core.scheduler().loop(0);
        StoreThread thread = new StoreThread(
                core.scheduler().pool("registry-store", 1),
                timers,
                core.clock(),
                config.get(RegistryProperties.TIMEOUT_MS));
        SchemaLimits limits = new SchemaLimits(
                // Printing can make a schema longer than the request that brought it.
                2 * config.get(RegistryProperties.MAX_BODY_BYTES),
                config.get(RegistryProperties.MAX_DEPTH),
                config.get(RegistryProperties.MAX_REFERENCES),
                SchemaLimits.DEFAULT.maxDecodedChars());
        this.core = core;
        this.follower = new Follower(topic, thread);
        ParsedSchemas parsed = new ParsedSchemas(limits);
        RecentState recent = new RecentState(follower::refresh, core.clock());
        int validators = config.get(RegistryProperties.VALIDATION_THREADS);
        Executor validation = core.scheduler().pool("registry-validation", validators);
        this.checker = new SchemaChecker(recent, parsed, core.clock(), validation, validators);
        this.stored = new StoredSchemas(recent, parsed, core.clock(), validation);
        this.writer = new Writer(topic, follower, thread);
        this.capacity = new Capacity(
                config.get(RegistryProperties.MAX_SCHEMAS),
                textLimit(core.memory(), config, () -> state().entrySize()));
        Executor answers = core.scheduler().pool("registry-answer", ANSWER_THREADS);
        this.limitReport = new LimitReport(this::state, capacity, parsed, answers);
        this.backend = new Backend(
                core,
                thread,
                follower,
                writer,
                parsed,
                capacity,
                answers,
                config.get(RegistryProperties.PARSER_THREADS));
        Lease text = core.memory().pool(Pool.SCHEMAS).lease(0);
        this.following = PeriodicTask.everyAsync(
                timers,
                FOLLOW_MS,
                () -> recent.refresh().handle((state, failure) -> {
                    text.resize(state().textSize() + state().entrySize());
                    return report(failure);
                }));
        this.counts = new RequestCounts(core.metrics());
        registerGauges(core.metrics());
    }

    /** Unless an operator sets the limit, the registry takes only what the other pools leave. It always gets a part of the headroom. */
    static LongSupplier textLimit(MemoryPlan plan, BrokerConfig config, LongSupplier entryBytes) {
        MemoryPool pool = plan.pool(Pool.SCHEMAS);
        long maxBytes = config.get(RegistryProperties.MAX_TOTAL_BYTES);
        if (config.explicit().containsKey(RegistryProperties.MAX_TOTAL_BYTES.name())) {
            pool.setLimit(maxBytes);
            return () -> maxBytes;
        }
        long minBytes = plan.sizeBytes(Pool.Area.HEAP) / HEAP_PER_MIN_SIZE;
        return () -> Math.max(1, Math.min(maxBytes, Math.max(minBytes, pool.limitBytes()) - entryBytes.getAsLong()));
    }

    private RegistryState state() {
        return Objects.requireNonNullElse(follower.current(), RegistryState.EMPTY);
    }

    private void registerGauges(Metrics metrics) {
        metrics.gauge("flotilla_registry_available", "1 while this broker can read the registry's topic")
                .follow(() -> "".equals(problem) ? 1 : 0);
        metrics.gauge("flotilla_registry_subjects", "Subjects, soft-deleted ones included")
                .follow(() -> state().subjects().size());
        metrics.gauge("flotilla_registry_versions", "Versions of all subjects, soft-deleted ones included")
                .follow(() -> state().versionCount());
        metrics.gauge("flotilla_registry_text_bytes", "Text in all versions and configurations")
                .follow(() -> state().textSize());
        metrics.gauge("flotilla_registry_used_percent", "How much of the registry's fullest limit is in use")
                .follow(() -> capacity.uses(state()).stream()
                        .mapToLong(Capacity.Use::percent)
                        .max()
                        .orElse(0));
        metrics.gauge(
                        "flotilla_registry_skipped_records",
                        "Records of the registry's topic that are malformed or of an unknown type")
                .follow(() -> state().skippedRecords());
    }

    private boolean report(@Nullable Throwable failure) {
        RegistryException refusal = RegistryException.in(failure);
        String now = refusal == null ? "" : refusal.getMessage();
        if (refusal != null && !now.equals(problem)) {
            LOG.warn("{}", now);
        }
        problem = now;
        return refusal == null;
    }

    @Override
    public boolean servesSchemas() {
        return true;
    }

    @Override
    public List<Object> sharedServices() {
        SchemaMerge.Factory merges =
                () -> new RegistryMerge(writer, capacity, core.image().backupId());
        return List.of(stored, limitReport, merges);
    }

    @Override
    public RecordChecker recordChecker() {
        return checker;
    }

    @Override
    public void start() throws IOException {
        BrokerConfig config = core.config();
        HostPort bind = config.get(RegistryProperties.LISTENER);
        InetSocketAddress address = bind.host().isEmpty()
                ? new InetSocketAddress(bind.port())
                : new InetSocketAddress(bind.host(), bind.port());
        boolean loopback = !address.isUnresolved() && address.getAddress().isLoopbackAddress();
        ListenerConfig listener = RegistryListener.of(config).orElseThrow().logins();
        boolean tls = listener.protocol().usesTls();
        if (listener.protocol().usesSasl()
                && !tls
                && !loopback
                && !config.get(RegistryProperties.ALLOW_PLAINTEXT_LOGINS)) {
            throw new IOException(RegistryProperties.LISTENER
                    + ": passwords would cross the network unencrypted; use 127.0.0.1, add a SASL_SSL listener, or set "
                    + RegistryProperties.ALLOW_PLAINTEXT_LOGINS + "=true");
        }
        ServerOptions options = new ServerOptions(
                "registry",
                config.get(RegistryProperties.MAX_CONNECTIONS),
                config.get(RegistryProperties.MAX_BODY_BYTES),
                config.get(RegistryProperties.MAX_CONNECTIONS),
                RestApi::refusal);
        Admission admission = new Admission(
                core.authenticator(listener.settings()),
                hostNames(config, bind),
                loopback && !tls,
                core.scheduler().loop(0));
        RestApi api = new RestApi(backend, admission, counts, options);
        try {
            server = new HttpServer(address, tls ? core.tls(listener.settings()) : null, null, options, api::answer);
        } catch (IOException e) {
            throw new IOException(
                    "Cannot serve " + RegistryProperties.LISTENER + " " + bind + ": " + e.getMessage(), e);
        }
        LOG.info(
                "The schema registry is at {}://{}, with the logins of listener {}",
                tls ? "https" : "http",
                bind,
                listener.name());
    }

    private static Set<String> hostNames(BrokerConfig config, HostPort bind) {
        List<String> names = new ArrayList<>(List.of("localhost", bind.host()));
        config.listeners()
                .advertised()
                .forEach(endpoint -> names.add(endpoint.address().host()));
        names.addAll(Objects.requireNonNullElse(config.get(RegistryProperties.ALLOWED_HOSTS), List.of()));
        return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void metadataLoaded() {
        backend.open();
        following.start(0);
    }

    /** Only the first load counts: a topic that is unsuitable or has no leader must not take every broker out of service. */
    @Override
    public @Nullable String readinessProblem() {
        return problem == null ? "The schema registry is loading" : null;
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(following);
    }

    @Override
    public CompletableFuture<Void> stop() {
        HttpServer started = server;
        return started == null
                ? completedFuture(null)
                : CompletableFuture.runAsync(started::close, core.scheduler().blocking());
    }
}
