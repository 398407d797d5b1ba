package io.flotilla.sim.combined;

import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.queues.DeadLetter;
import io.flotilla.client.queues.RecentLetters;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.transactions.TransactionalBatches.Write;
import io.flotilla.sim.workloads.transactions.TransactionalProducer;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.Records;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * One process of {@code flotilla group redrive}. It mirrors the steps of {@code Redrive}, whose blocking client cannot run in virtual time,
 * and shares the code that parses letters and finds repeated ones. Unlike the command, it sends only a few in each
 * transaction, and takes one topic after the other. On its client's loop.
 */
final class RedriveCommand {
    private static final String ID = RedriveGroups.of(Shop.QUEUE);
    private static final int LETTERS_PER_TRANSACTION = 2;
    private static final int TRANSACTION_TIMEOUT_MS = 10_000;
    private static final int TIMEOUT_MS = 2_500;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final Stage stage;
    private final SimClient client;
    private final Admin admin;
    private final Directory directory;
    private final JobAudit audit;
    private final TransactionalProducer producer;
    private final Runnable onEnd;
    private final RecentLetters recent = new RecentLetters();
    private final Queue<Partition> partitions = new ArrayDeque<>();

    /** The letters that the current partition had at the start. */
    private final List<DeadLetter> letters = new ArrayList<>();

    private Map<Partition, Long> groupStarts = Map.of();

    /** Of the current partition: the first letter that the stored position remembers, and the first whose job may get another. */
    private long rememberedFrom;

    private long firstRepeatable;
    private long endOffset;

    private Runnable onStep = () -> {};
    private boolean ended;

    /** @param onEnd runs when it has finished, failed or been killed */
    RedriveCommand(Stage stage, SimClient client, JobAudit audit, Runnable onEnd) {
        this.stage = stage;
        this.client = client;
        this.admin = new Admin(client);
        this.directory = admin.directory();
        this.audit = audit;
        this.onEnd = onEnd;
        this.producer = new TransactionalProducer(
                client,
                new History(stage::nowMs),
                directory,
                stage.oracle(),
                new TransactionalProducer.Settings(ID, TransactionalProducer.Protocol.V2, TRANSACTION_TIMEOUT_MS));
    }

    /** Kills the process so long after its first transaction begins, unless it ends earlier. */
    void interruptAfter(int delayMs) {
        onStep = () -> client.after(delayMs, () -> {
            stage.findings().reach(Reached.INTERRUPTED_REDRIVE);
            end("is killed");
        });
    }

    void start(List<Partition> letterPartitions) {
        partitions.addAll(letterPartitions);
        audit.redriveStarted();
        // Fencing comes first: until then, another redrive could still advance the position.
        client.after(
                0,
                () -> producer.init(ifOk(() -> admin.findQueueStarts(Shop.QUEUE, starts -> {
                    groupStarts = starts;
                    nextPartition();
                }))));
    }

    private void nextPartition() {
        Partition partition = partitions.poll();
        if (partition == null) {
            end("is done");
            return;
        }
        letters.clear();
        admin.findOffset(
                ID,
                partition,
                stored -> admin.findEnds(partition, (start, end) -> {
                    long sent = Math.max(start, stored.committedOffset());
                    String remembered = Objects.requireNonNullElse(stored.metadata(), "");
                    rememberedFrom = Math.max(
                            start, stored.committedOffset() - (remembered.isEmpty() ? 0 : Long.parseLong(remembered)));
                    endOffset = end;
                    var source = new TopicPartition(partition.topic(), partition.number());
                    Consumer<Record> add =
                            record -> DeadLetter.of(Shop.QUEUE, source, record).ifPresent(letters::add);
                    read(partition, rememberedFrom, end, add, () -> begin(partition, sent));
                }));
    }

    private void begin(Partition partition, long sent) {
        firstRepeatable = letters.stream()
                .filter(letter ->
                        letter.origin().offset() >= groupStarts.getOrDefault(sourceOf(letter), Long.MAX_VALUE))
                .mapToLong(DeadLetter::offset)
                .findFirst()
                .orElse(endOffset);
        letters.stream().filter(letter -> letter.offset() < sent).forEach(recent::add);
        letters.removeIf(letter -> letter.offset() < sent);
        if (sent < endOffset) {
            step(partition);
        } else {
            finishPartition(partition);
        }
    }

    private static Partition sourceOf(DeadLetter letter) {
        return new Partition(
                letter.origin().partition().topic(), letter.origin().partition().partition());
    }

    /** Hands over the records in a range, but for those that are deleted meanwhile. */
    private void read(Partition partition, long offset, long end, Consumer<Record> records, Runnable done) {
        if (offset >= end) {
            done.run();
            return;
        }
        var request = PlainRequests.fetch(directory.topicId(partition.topic()), partition, offset);
        client.call(directory.leader(partition), request, FetchResponse.class, TIMEOUT_MS, response -> {
            FetchResponse.Partition answer = PlainRequests.fetched(response);
            if (answer == null) {
                admin.findEnds(partition, (start, _) -> {
                    if (start > offset) {
                        read(partition, start, end, records, done);
                    } else {
                        end("cannot read " + partition);
                    }
                });
                return;
            }
            long next = offset;
            BatchCursor cursor = new BatchCursor().wrap(answer.records());
            while (cursor.next() == BatchCursor.Step.BATCH) {
                Records.list(cursor.batch(), MAX_BATCH_BYTES).stream()
                        .filter(record -> record.offset() >= offset && record.offset() < end)
                        .forEach(records);
                next = cursor.batch().nextOffset();
            }
            read(partition, next, end, records, done);
        });
    }

    /** Deletes the letters that no later redrive must remember, if the topic is built in. */
    private void finishPartition(Partition partition) {
        if (BuiltInDeadLetterTopic.includes(partition.topic()) && firstRepeatable > rememberedFrom) {
            admin.trim(partition, firstRepeatable, this::nextPartition);
        } else {
            nextPartition();
        }
    }

    private void step(Partition partition) {
        onStep.run();
        List<DeadLetter> taken = letters.subList(0, Math.min(letters.size(), LETTERS_PER_TRANSACTION));
        Queue<DeadLetter> next = new ArrayDeque<>(taken);
        taken.clear();
        boolean last = letters.isEmpty();
        long position = last ? endOffset : letters.getFirst().offset();
        String remembered = Long.toString(position - (last ? firstRepeatable : rememberedFrom));
        List<Write> jobs = new ArrayList<>();
        Runnable commit = () -> producer.commit(ifOk(last ? () -> finishPartition(partition) : () -> step(partition)));
        Runnable send = () -> producer.send(jobs, TRANSACTION_TIMEOUT_MS, ifOk(commit));
        addJobs(next, jobs, () -> {
            producer.begin();
            producer.sendOffset(ID, partition, position, remembered, ifOk(jobs.isEmpty() ? commit : send));
        });
    }

    private void addJobs(Queue<DeadLetter> next, List<Write> jobs, Runnable done) {
        DeadLetter letter = next.poll();
        if (letter == null) {
            done.run();
            return;
        }
        Runnable rest = () -> addJobs(next, jobs, done);
        Record copy = letter.copy();
        if (copy != null) {
            addJob(letter, copy, jobs);
            rest.run();
            return;
        }
        long offset = letter.origin().offset();
        admin.findEnds(
                sourceOf(letter),
                (start, _) -> read(
                        sourceOf(letter),
                        Math.max(start, offset),
                        offset + 1,
                        original -> addJob(letter, original, jobs),
                        rest));
    }

    private void addJob(DeadLetter letter, Record job, List<Write> jobs) {
        if (recent.includes(letter, null)) {
            stage.findings().reach(Reached.SKIPPED_REPEATED_LETTER);
            return;
        }
        recent.add(letter);
        stage.world().note(client.name() + " sends " + job.keyText() + " from letter " + letter.offset());
        if (BuiltInDeadLetterTopic.includes(letter.partition().topic())) {
            audit.redrivingBuiltIn(
                    job.keyText(), sourceOf(letter), letter.origin().offset());
        }
        jobs.add(new Write(sourceOf(letter), List.of(JobKind.redriven(job.keyText())), List.of()));
    }

    private Consumer<Status> ifOk(Runnable next) {
        return status -> {
            if (status == Status.OK) {
                next.run();
            } else {
                end("fails");
            }
        };
    }

    private void end(String how) {
        if (!ended) {
            ended = true;
            stage.world().note(client.name() + " " + how);
            producer.close();
            onEnd.run();
        }
    }
}
