package io.flotilla.sim.combined;

import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.queues.DeadLetter;
import io.flotilla.client.queues.RecentLetters;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.GroupStart;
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
import java.util.Queue;
import java.util.function.Consumer;

/**
 * One process of {@code flotilla group redrive}. It mirrors the steps of {@code Redrive}, whose blocking client cannot run in virtual time,
 * and shares the code that parses letters and finds repeated ones. Unlike the command, it always sends a letter's copy, and only a few in
 * each transaction. On its client's loop.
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
        client.after(0, () -> producer.init(ifOk(this::nextPartition)));
    }

    private void nextPartition() {
        Partition partition = partitions.poll();
        if (partition == null) {
            end("is done");
            return;
        }
        letters.clear();
        new GroupStart(client, directory, ID, partition, GroupStart.Reset.EARLIEST)
                .find(sent -> admin.findEnds(
                        partition,
                        (start, end) -> read(partition, start, end, () -> {
                            letters.stream()
                                    .filter(letter -> letter.offset() < sent)
                                    .forEach(recent::add);
                            deleteBelow(partition, sent);
                        })));
    }

    private void read(Partition partition, long offset, long end, Runnable done) {
        if (offset >= end) {
            done.run();
            return;
        }
        var request = PlainRequests.fetch(directory.topicId(partition.topic()), partition, offset);
        client.call(directory.leader(partition), request, FetchResponse.class, TIMEOUT_MS, response -> {
            FetchResponse.Partition answer = PlainRequests.fetched(response);
            if (answer == null) {
                end("cannot read " + partition);
                return;
            }
            long next = offset;
            var source = new TopicPartition(partition.topic(), partition.number());
            BatchCursor cursor = new BatchCursor().wrap(answer.records());
            while (cursor.next() == BatchCursor.Step.BATCH) {
                Records.list(cursor.batch(), MAX_BATCH_BYTES).stream()
                        .filter(record -> record.offset() >= offset && record.offset() < end)
                        .forEach(record ->
                                DeadLetter.of(Shop.QUEUE, source, record).ifPresent(letters::add));
                next = cursor.batch().nextOffset();
            }
            read(partition, next, end, done);
        });
    }

    /** Deletes the letters that are sent, if the topic is built in, and goes on with the others. */
    private void deleteBelow(Partition partition, long sent) {
        List<DeadLetter> old =
                letters.stream().filter(letter -> letter.offset() < sent).toList();
        letters.removeAll(old);
        if (old.isEmpty() || !BuiltInDeadLetterTopic.includes(partition.topic())) {
            step(partition);
            return;
        }
        old.stream().map(DeadLetter::copy).forEach(job -> {
            if (job != null) {
                audit.deletingLetter(job.keyText());
            }
        });
        admin.trim(partition, sent, () -> step(partition));
    }

    private void step(Partition partition) {
        if (letters.isEmpty()) {
            nextPartition();
            return;
        }
        onStep.run();
        List<DeadLetter> next = letters.subList(0, Math.min(letters.size(), LETTERS_PER_TRANSACTION));
        long position = next.getLast().offset() + 1;
        List<Write> jobs = new ArrayList<>();
        next.forEach(letter -> addJob(letter, jobs));
        Runnable commit = () -> producer.commit(ifOk(() -> deleteBelow(partition, position)));
        Runnable send = () -> producer.send(jobs, TRANSACTION_TIMEOUT_MS, ifOk(commit));
        producer.begin();
        producer.sendOffset(ID, partition, position, ifOk(jobs.isEmpty() ? commit : send));
    }

    private void addJob(DeadLetter letter, List<Write> jobs) {
        Record job = letter.copy();
        if (job == null) {
            return;
        }
        if (recent.includes(letter, null)) {
            stage.findings().reach(Reached.SKIPPED_REPEATED_LETTER);
            return;
        }
        recent.add(letter);
        TopicPartition origin = letter.origin().partition();
        Partition source = new Partition(origin.topic(), origin.partition());
        stage.world().note(client.name() + " sends " + job.keyText() + " from letter " + letter.offset());
        audit.redriving(job.keyText(), source, letter.origin().offset());
        jobs.add(new Write(source, List.of(JobKind.redriven(job.keyText())), List.of()));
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
