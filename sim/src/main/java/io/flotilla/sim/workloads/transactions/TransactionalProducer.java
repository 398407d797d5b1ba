package io.flotilla.sim.workloads.transactions;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.workloads.CoordinatorCalls;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Writer;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddOffsetsToTxnRequest;
import io.flotilla.wire.message.AddOffsetsToTxnResponse;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnResponse;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.EndTxnResponse;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.TxnOffsetCommitRequest;
import io.flotilla.wire.message.TxnOffsetCommitResponse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * One instance of a transactional producer, which sends the requests of Kafka's Java client and treats errors as it does. It runs one
 * operation at a time, on its client's loop, and fails the simulation on an error that only a client's bug may cause.
 */
@NullMarked
public final class TransactionalProducer {
    private static final int INIT_PRODUCER_ID_VERSION = 5;
    private static final int ADD_PARTITIONS_VERSION = 3;
    private static final int ADD_OFFSETS_VERSION = 4;

    /** A timeout, another instance or a delayed request can cause these. */
    private static final Set<ErrorCode> EXPECTED = EnumSet.of(
            ErrorCode.PRODUCER_FENCED,
            ErrorCode.INVALID_PRODUCER_EPOCH,
            ErrorCode.INVALID_PRODUCER_ID_MAPPING,
            ErrorCode.INVALID_TXN_STATE,
            ErrorCode.TRANSACTION_ABORTABLE,
            ErrorCode.REQUEST_TIMED_OUT);

    /** The version of a request tells the broker which protocol is meant (KIP-890). */
    public enum Protocol {
        V1(11, 4),
        V2(13, 5);

        private final short produceVersion;

        /** Of EndTxn and TxnOffsetCommit. */
        private final int version;

        Protocol(int produceVersion, int version) {
            this.produceVersion = (short) produceVersion;
            this.version = version;
        }
    }

    public enum Status {
        OK,
        /** The producer must abort the transaction and may then go on. */
        ABORTABLE,
        /** The instance must close. */
        FATAL
    }

    public record Settings(String transactionalId, Protocol protocol, int timeoutMs) {}

    private final SimClient client;
    private final History history;
    private final Directory directory;
    private final ClientOracle oracle;
    private final Settings settings;
    private final String id;
    private final boolean v2;
    private final CoordinatorCalls coordinator;
    private final Map<String, CoordinatorCalls> groups = new TreeMap<>();
    private long producerId = -1;
    private short epoch = -1;
    private TransactionalBatches batches;
    private int transactions;

    /** The coordinator may know of the current transaction. */
    private boolean started;

    /** A batch has failed, so only a new epoch settles the sequence numbers. */
    private boolean needsEpochBump;

    private boolean exposed;

    public TransactionalProducer(
            SimClient client, History history, Directory directory, ClientOracle oracle, Settings settings) {
        this.client = client;
        this.history = history;
        this.directory = directory;
        this.oracle = oracle;
        this.settings = settings;
        this.id = settings.transactionalId();
        this.v2 = settings.protocol() == Protocol.V2;
        this.coordinator = new CoordinatorCalls(client, directory, CoordinatorCalls.TRANSACTION, id);
        this.batches = newBatches();
    }

    /** Returns the history's name for the current transaction. */
    public String transaction() {
        return client.name() + "#" + transactions;
    }

    public long producerId() {
        return producerId;
    }

    /** Whether an unanswered v1 EndTxn or TxnOffsetCommit may still arrive, and count for a later transaction of this epoch. */
    boolean isExposed() {
        return exposed;
    }

    public String trouble() {
        return transaction() + ": " + coordinator.trouble() + "; " + batches.trouble() + "; "
                + groups.values().stream().map(CoordinatorCalls::trouble).toList();
    }

    /** Fences earlier instances and gets the first epoch. */
    public void init(Consumer<Status> done) {
        long since = history.mark();
        nextEpoch(status -> {
            if (status == Status.OK) {
                history.add(new Event.ProducerInitialized(id, client.name(), since));
            }
            done.accept(status);
        });
    }

    private void nextEpoch(Consumer<Status> done) {
        InitProducerIdRequest request = new InitProducerIdRequest(id, settings.timeoutMs(), producerId, epoch);
        coordinator.call(
                request,
                INIT_PRODUCER_ID_VERSION,
                InitProducerIdResponse.class,
                InitProducerIdResponse::errorCode,
                answer -> {
                    if (answer.error() == ErrorCode.NONE) {
                        adopt(answer.response().producerId(), answer.response().producerEpoch());
                    }
                    done.accept(status("InitProducerId", answer.error()) == Status.OK ? Status.OK : Status.FATAL);
                });
    }

    private void adopt(long newId, short newEpoch) {
        if (newEpoch < 0 || newEpoch == Short.MAX_VALUE || (newId == producerId && newEpoch <= epoch)) {
            client.world()
                    .fail(client.name() + " got epoch " + newEpoch + " of producer " + newId + " after " + epoch, null);
        }
        if (newId != producerId) {
            client.world().note(client.name() + " is " + id + ", producer " + newId + ", " + settings.protocol());
        }
        producerId = newId;
        epoch = newEpoch;
        batches = newBatches();
        needsEpochBump = false;
        exposed = false;
    }

    private TransactionalBatches newBatches() {
        Writer writer = new Writer(id, producerId, epoch, settings.protocol().produceVersion);
        return new TransactionalBatches(client, history, directory, oracle, writer);
    }

    public void begin() {
        transactions++;
        started = false;
        history.add(new Event.TransactionBegun(transaction(), client.name(), exposed));
    }

    /** Writes batches; gives up on those that are unacknowledged {@code deliveryTimeoutMs} after it sent them. */
    public void send(List<Write> writes, long deliveryTimeoutMs, Consumer<Status> done) {
        Runnable produce = () -> {
            started = true;
            batches.send(transaction(), writes, deliveryTimeoutMs, error -> {
                needsEpochBump |= error != ErrorCode.NONE;
                Status status = status("Produce", error);
                boolean fatal = error == ErrorCode.PRODUCER_FENCED || error == ErrorCode.INVALID_PRODUCER_ID_MAPPING;
                done.accept(status == Status.FATAL && !fatal ? Status.ABORTABLE : status);
            });
        };
        if (v2) {
            produce.run();
        } else {
            addPartitions(writes, onSuccess(produce, done));
        }
    }

    private void addPartitions(List<Write> writes, Consumer<Status> done) {
        Map<String, List<Integer>> partitions = new TreeMap<>();
        writes.stream()
                .map(Write::partition)
                .distinct()
                .forEach(partition -> partitions
                        .computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                        .add(partition.number()));
        AddPartitionsToTxnRequest request = AddPartitionsToTxnRequest.builder()
                .v3AndBelowTransactionalId(id)
                .v3AndBelowProducerId(producerId)
                .v3AndBelowProducerEpoch(epoch)
                .v3AndBelowTopics(partitions.entrySet().stream()
                        .map(topic -> new AddPartitionsToTxnRequest.OldTopic(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
        coordinator.call(
                request,
                ADD_PARTITIONS_VERSION,
                AddPartitionsToTxnResponse.class,
                TransactionalProducer::firstError,
                answer -> done.accept(status("AddPartitionsToTxn", answer.error())));
    }

    private static int firstError(AddPartitionsToTxnResponse response) {
        return response.resultsByTopicV3AndBelow().stream()
                .flatMap(topic -> topic.resultsByPartition().stream())
                .mapToInt(AddPartitionsToTxnResponse.OldPartition::partitionErrorCode)
                .filter(code -> code != ErrorCode.NONE.code() && code != ErrorCode.OPERATION_NOT_ATTEMPTED.code())
                .findFirst()
                .orElse(ErrorCode.NONE.code());
    }

    /** Commits a group's offset as part of the transaction. */
    public void sendOffset(String group, Partition partition, long offset, Consumer<Status> done) {
        sendOffset(group, partition, offset, "", done);
    }

    /** Like the other {@code sendOffset}, with the offset's metadata. */
    public void sendOffset(String group, Partition partition, long offset, String metadata, Consumer<Status> done) {
        Runnable commit = () -> commitOffset(group, partition, offset, metadata, done);
        if (v2) {
            commit.run();
            return;
        }
        coordinator.call(
                new AddOffsetsToTxnRequest(id, producerId, epoch, group),
                ADD_OFFSETS_VERSION,
                AddOffsetsToTxnResponse.class,
                AddOffsetsToTxnResponse::errorCode,
                answer -> onSuccess(commit, done).accept(status("AddOffsetsToTxn", answer.error())));
    }

    private void commitOffset(String group, Partition partition, long offset, String metadata, Consumer<Status> done) {
        started = true;
        TxnOffsetCommitRequest request = TxnOffsetCommitRequest.builder()
                .transactionalId(id)
                .groupId(group)
                .producerId(producerId)
                .producerEpoch(epoch)
                .memberId("")
                .topics(List.of(new TxnOffsetCommitRequest.Topic(
                        partition.topic(),
                        new UUID(0, 0),
                        List.of(new TxnOffsetCommitRequest.Partition(partition.number(), offset, -1, metadata)))))
                .build();
        groups.computeIfAbsent(group, key -> new CoordinatorCalls(client, directory, CoordinatorCalls.GROUP, key))
                .call(
                        request,
                        settings.protocol().version,
                        TxnOffsetCommitResponse.class,
                        response -> response.topics().get(0).partitions().get(0).errorCode(),
                        answer -> {
                            exposed |= !v2 && answer.inFlight();
                            done.accept(status("TxnOffsetCommit", answer.error()));
                        });
    }

    public void commit(Consumer<Status> done) {
        history.add(new Event.TransactionCommitInvoked(transaction()));
        end(true, done);
    }

    /** Aborts, and bumps the epoch if a v1 batch has failed. Reports OK or FATAL. */
    public void abort(Consumer<Status> done) {
        Consumer<Status> aborted = status -> {
            if (status == Status.OK && needsEpochBump) {
                nextEpoch(done);
            } else {
                done.accept(status == Status.OK ? Status.OK : Status.FATAL);
            }
        };
        if (started) {
            end(false, aborted);
        } else {
            aborted.accept(Status.OK);
        }
    }

    private void end(boolean commit, Consumer<Status> done) {
        EndTxnRequest request = new EndTxnRequest(id, producerId, epoch, commit);
        coordinator.call(
                request, settings.protocol().version, EndTxnResponse.class, EndTxnResponse::errorCode, answer -> {
                    boolean succeeded = answer.error() == ErrorCode.NONE;
                    if (commit && (succeeded || !answer.retried())) {
                        history.add(new Event.TransactionCommitAnswered(transaction(), succeeded));
                    }
                    if (succeeded && client.world().trace().isReadable()) {
                        client.world()
                                .trace()
                                .say(
                                        client.world().now(),
                                        transaction() + (commit ? " commits" : " aborts") + " in epoch " + epoch);
                    }
                    exposed |= !v2 && answer.inFlight();
                    if (succeeded && v2) {
                        adopt(answer.response().producerId(), answer.response().producerEpoch());
                    }
                    done.accept(status("EndTxn", answer.error()));
                });
    }

    /** Ends the instance at once; what it has sent may still arrive. */
    public void close() {
        batches.abandon("the producer is closed");
        client.close();
    }

    private static Consumer<Status> onSuccess(Runnable next, Consumer<Status> failed) {
        return status -> {
            if (status == Status.OK) {
                next.run();
            } else {
                failed.accept(status);
            }
        };
    }

    private Status status(String request, ErrorCode error) {
        if (error == ErrorCode.NONE) {
            return Status.OK;
        }
        String text = transaction() + " in epoch " + epoch + ": " + request + " fails with " + error;
        client.world().note(text);
        if (!EXPECTED.contains(error)
                && !client.world().excuse(Excuse.OUTLIVED_PRODUCER, oracle.hasOutlivedItsState(client))) {
            client.world().fail(text + ", which a correct producer must never get", null);
        }
        return error == ErrorCode.TRANSACTION_ABORTABLE ? Status.ABORTABLE : Status.FATAL;
    }
}
