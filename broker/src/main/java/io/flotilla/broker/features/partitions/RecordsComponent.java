package io.flotilla.broker.features.partitions;

import io.flotilla.broker.api.data.DeleteRecordsHandler;
import io.flotilla.broker.api.data.DescribeProducersHandler;
import io.flotilla.broker.api.data.FetchHandler;
import io.flotilla.broker.api.data.FetchSessions;
import io.flotilla.broker.api.data.ListOffsetsHandler;
import io.flotilla.broker.api.data.NearestReplica;
import io.flotilla.broker.api.data.OffsetForLeaderEpochHandler;
import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.api.data.ProduceHandler;
import io.flotilla.broker.api.data.WaitingFetches;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.UpToDateHandler;
import io.flotilla.broker.share.deadletter.LetterSearch;
import io.flotilla.broker.txnpartition.VerifiedAppends;
import io.flotilla.broker.validation.CheckedAppends;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The APIs that write and read records. */
@NullMarked
public final class RecordsComponent implements Component {
    private final BrokerParts parts;
    private final VerifiedAppends transactions;

    public RecordsComponent(BrokerParts parts, VerifiedAppends transactions) {
        this.parts = parts;
        this.transactions = transactions;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        BrokerConfig config = parts.config();
        Clock clock = parts.environment().clock();
        Partitions partitions = new Partitions(parts.metadata(), parts.leaders(), parts.replicas());
        FetchSessions sessions = new FetchSessions(
                config.get(BrokerProperties.FETCH_SESSION_SLOTS),
                parts.memory().pool(Pool.FETCH_SESSIONS),
                clock,
                parts.environment().random().newGenerator());
        WaitingFetches waiting = new WaitingFetches(parts.memory().pool(Pool.FETCHES));
        NearestReplica nearest = new NearestReplica(
                config.nodeId(),
                config.get(BrokerProperties.REPLICA_SELECTOR).equals(BrokerProperties.RACK_AWARE_SELECTOR));
        LetterSearch letters =
                new LetterSearch(parts.metadata(), parts.leaders(), parts.controller(), parts.metadataLoop(), clock);
        return List.of(
                new ProduceHandler(
                        partitions,
                        transactions,
                        new CheckedAppends(parts.recordChecker(), clock, parts.metrics()),
                        clock),
                new FetchHandler(
                        partitions,
                        sessions,
                        waiting,
                        nearest,
                        config.get(BrokerProperties.FETCH_MAX_BYTES),
                        parts.quotas(),
                        clock),
                new ListOffsetsHandler(partitions),
                new OffsetForLeaderEpochHandler(partitions),
                // Stale metadata could lack a protection that was just acknowledged.
                UpToDateHandler.orLeaderNotAvailable(
                        new DeleteRecordsHandler(partitions, letters::partitionsWithCopies, clock),
                        parts.assignments()::refreshed),
                new DescribeProducersHandler(partitions));
    }
}
