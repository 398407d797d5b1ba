package io.flotilla.broker.component;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.memory.MemoryPlan;
import io.flotilla.broker.metadata.MetadataImage;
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
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * What a component from another module sees of its broker. Thread-safe; no method blocks, and futures complete on any thread.
 *
 * <p>Requests may be sent from {@link Component#start} on. They have a broker's rights, so authorize a user before sending one for them.
 */
public interface BrokerCore {
    /** The properties that this broker started with, those of modules included. */
    BrokerConfig config();

    Metrics metrics();

    MemoryPlan memory();

    Clock clock();

    Scheduler scheduler();

    /** The newest cluster metadata here. Until {@link Component#metadataLoaded} it may lack what exists. */
    MetadataImage image();

    /** Completes once {@link #image} has all metadata that was committed before this call; fails if that takes too long. */
    CompletableFuture<Void> refreshImage();

    /** Reads records and takes reports for Iceberg tables. */
    TableHost tables();

    /** Returns what another module {@linkplain Component#sharedServices offers}; empty while that is off. From {@link Component#start} on. */
    <T> Optional<T> service(Class<T> type);

    /** How one of this broker's listeners for clients authenticates them. From {@link Component#start} on. */
    Authenticator authenticator(ListenerSettings listener);

    /** Loads the key and certificates of a listener. Blocks, unlike the other methods. */
    ListenerTls tls(ListenerSettings listener) throws IOException;

    /** What the ACLs allow a caller; its denials go to the audit log. Reliable from {@link Component#metadataLoaded} on. */
    Permissions permissions(AuditEvent.Caller caller);

    /** Records an event in the audit log, and a change in the broker's log too. */
    void audit(AuditEvent event);

    /** The id of the broker that last announced that it leads the partition; empty if none has, or it has resigned. */
    OptionalInt leader(PartitionId partition);

    /**
     * Creates a topic unless it exists.
     *
     * @return never fails; NONE if the topic exists, though perhaps not in {@link #image} yet, and LEADER_NOT_AVAILABLE if the metadata
     *     leader did not answer
     */
    CompletableFuture<ErrorCode> createTopic(CreateTopicsRequest.Topic topic);

    /**
     * Sends a request in its highest version to any broker, this one included.
     *
     * @return fails if another broker does not answer in time; the request may then have taken effect
     */
    <R extends ApiMessage> CompletableFuture<R> call(int brokerId, ApiKey api, ApiMessage request);
}
