package io.flotilla.broker.core;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.authn.Authenticators;
import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.net.tls.ListenerTls;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.audit.AuditEvent;
import io.flotilla.broker.table.TableHost;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The part of {@link BrokerParts} that other modules may use. Thread-safe. */
@NullMarked
public final class CoreView implements BrokerCore {
    private final BrokerParts parts;
    private final Authenticators authenticators;
    private final TableHost tables;

    public CoreView(BrokerParts parts, Authenticators authenticators, TableHost tables) {
        this.tables = tables;
        this.authenticators = authenticators;
        this.parts = parts;
    }

    @Override
    public BrokerConfig config() {
        return parts.config();
    }

    @Override
    public Metrics metrics() {
        return parts.metrics();
    }

    @Override
    public MemoryPlan memory() {
        return parts.memory();
    }

    @Override
    public Clock clock() {
        return parts.environment().clock();
    }

    @Override
    public Scheduler scheduler() {
        return parts.environment().scheduler();
    }

    @Override
    public MetadataImage image() {
        return parts.metadata().image();
    }

    @Override
    public CompletableFuture<Void> refreshImage() {
        return parts.assignments().refreshed();
    }

    @Override
    public TableHost tables() {
        return tables;
    }

    @Override
    public <T> Optional<T> service(Class<T> type) {
        return parts.service(type);
    }

    @Override
    public Authenticator authenticator(ListenerSettings listener) {
        return authenticators.open(listener);
    }

    @Override
    public ListenerTls tls(ListenerSettings listener) throws IOException {
        return new ListenerTls(listener, parts.environment().files(), clock(), true);
    }

    @Override
    public Permissions permissions(AuditEvent.Caller caller) {
        return parts.gatekeeper().permissions(caller);
    }

    @Override
    public void audit(AuditEvent event) {
        parts.gatekeeper().record(event);
    }

    @Override
    public OptionalInt leader(PartitionId partition) {
        LeaderTable.Leader leader = parts.leaders().leader(partition);
        return leader == null ? OptionalInt.empty() : OptionalInt.of(leader.brokerId());
    }

    @Override
    public CompletableFuture<ErrorCode> createTopic(CreateTopicsRequest.Topic topic) {
        return parts.topicCreator()
                .create(List.of(topic))
                .thenApply(results -> Objects.requireNonNull(results.get(topic.name())));
    }

    @Override
    public <R extends ApiMessage> CompletableFuture<R> call(int brokerId, ApiKey api, ApiMessage request) {
        return parts.controller().askBroker(brokerId, api, request);
    }
}
