package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.deletion.Trim;
import io.flotilla.client.queues.RedriveCounts.Outcome;
import io.flotilla.client.records.KeySample;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.TransactionalProducer;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Produces the jobs of a group's dead letters again, step by step. Each transaction commits the jobs together with the position in the
 * dead-letter topic. All redrives of a group share one transactional id, so a new one fences the one before. Failures are {@link
 * ClientException}s; close it after one. For one thread.
 */
public final class Redrive implements AutoCloseable {
    /** An estimate of what one redrive holds: a fetch, a step's letters, originals and batches, and the recent letters. */
    public static final long HEAP_BYTES = 32 << 20;

    private static final String UNVERIFIED_ADVICE =
            "If the jobs' topic was neither re-created nor cut back by a restore or recovery"
                    + " since they failed, use `flotilla group redrive --unverified send`; otherwise `--unverified skip`";

    private static final String DUPLICATES_ADVICE =
            "Send the jobs to another topic, or accept the duplicates with `flotilla group redrive --allow-duplicates`";

    private static final String HIDDEN_LETTERS =
            "dead letters remain that you may not see. A user with READ on all of the group's topics and DESCRIBE on the group can send them";

    /** Also bounds what a group that reads uncommitted records gets twice after an abort. */
    private static final int MAX_LETTERS_PER_TRANSACTION = 500;

    private final KafkaClient client;
    private final DeadLetterQueue queue;
    private final Options options;
    private final Consumer<String> warnings;
    /** Null in a dry run, and without a dead-letter topic. */
    private final @Nullable TransactionalProducer producer;

    /** Null in a dry run, and if the group skips aborted records. */
    private final @Nullable AbortedJobs aborted;

    /** Null if the user may not describe the group. */
    private final @Nullable Set<String> topicsRead;

    /** Null until a job with a key goes to another topic. */
    private @Nullable KeySample targetKeys;

    private Partitioning partitioning;

    private final DeadLetterReader reader;
    private final boolean leavesHiddenLetters;
    private final Map<String, RedriveTarget> targets = new TreeMap<>();
    private final Map<String, Boolean> existing = new HashMap<>();
    private final RecentLetters recent = new RecentLetters();
    private final SortedMap<String, RedriveCounts> bySource = new TreeMap<>();
    private final Map<TopicPartition, Long> deletedBelow = new HashMap<>();
    private @Nullable String deletionFailure;

    /** By topic, what {@link OtherReaders} found. */
    private final Map<String, Optional<String>> otherReaders = new HashMap<>();

    /** Whether the reader is past letters that are not committed. */
    private boolean unsent;

    /**
     * What the user chose.
     *
     * @param target without one, each job returns to its own topic
     * @param partitioning without one, jobs follow the keys that the target has
     * @param allowDuplicates whether a job may return to its own topic although other groups read that
     */
    public record Options(
            @Nullable String target,
            @Nullable Partitioning partitioning,
            boolean allowCompacted,
            boolean allowDuplicates,
            Unverified unverified,
            boolean dryRun) {
        public String targetOf(String source) {
            return target == null ? source : target;
        }
    }

    /** What to do with a letter that cannot show that the record at its offset is its job. */
    public enum Unverified {
        STOP,
        SEND,
        SKIP;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Redrive(KafkaClient client, DeadLetterQueue queue, Options options, Consumer<String> warnings) {
        this.client = client;
        this.queue = queue;
        this.options = options;
        this.partitioning = Objects.requireNonNullElse(options.partitioning(), Partitioning.JAVA);
        this.warnings = warnings;
        if (options.target() != null) {
            targets.put(options.target(), checkedTarget(options.target()));
        }
        // Fencing comes first: until then, another redrive could still advance the position.
        this.producer = options.dryRun() || queue.topics().isEmpty()
                ? null
                : new TransactionalProducer(client, queue.redriveId());
        this.aborted =
                producer == null || queue.readsCommitted() ? null : new AbortedJobs(client, producer.producerId());
        this.reader = new DeadLetterReader(client, queue, producer != null);
        this.topicsRead = queue.topicsRead(client).orElse(null);
        this.leavesHiddenLetters = queue.hasHiddenLetters(client);
        Map<TopicPartition, Long> sent = reader.positions();
        reader.lookBack(recent::add);
        deleteBelow(sent);
    }

    public boolean isDone() {
        return !unsent && reader.isDone();
    }

    /** Sends the next letters. No transaction is open between steps. */
    public void step() {
        if (unsent) {
            throw new IllegalStateException("another step would skip the letters of the one that failed");
        }
        unsent = true;
        try {
            send(reader.next(MAX_LETTERS_PER_TRANSACTION, warnings), reader.positions());
            unsent = false;
            deleteBelow(reader.positions());
        } catch (ClientException e) {
            throw switch (e.error()) {
                case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH ->
                    ClientException.fatal("another redrive of group " + queue.group()
                            + " took over, or this one stalled for a minute");
                default -> e;
            };
        }
    }

    /** Nothing else deletes the letters of a built-in dead-letter topic. A failure costs only space, so the redrive goes on. */
    private void deleteBelow(Map<TopicPartition, Long> committed) {
        committed.forEach((partition, offset) -> {
            if (producer != null
                    && deletionFailure == null
                    && BuiltInDeadLetterTopic.includes(partition.topic())
                    && !offset.equals(deletedBelow.put(partition, offset))) {
                try {
                    Trim.plan(client, List.of(partition), new Position.Offset(offset))
                            .deleteRecords();
                } catch (ClientException e) {
                    deletionFailure =
                            "Letters that were sent stay in " + partition.topic() + ": " + e.getMessage() + ".";
                }
            }
        });
    }

    private void send(List<DeadLetter> letters, Map<TopicPartition, Long> positions) {
        Optional<Originals> originals =
                Originals.fetch(client, letters.stream().filter(this::mayFollow).toList(), warnings);
        if (originals.isPresent()) {
            sendWith(letters, originals.get(), positions);
            return;
        }
        List<DeadLetter> firstHalf = letters.subList(0, letters.size() / 2);
        send(firstHalf, positionsAfter(firstHalf));
        send(letters.subList(firstHalf.size(), letters.size()), positions);
    }

    /** Any writer of a named dead-letter topic can make up a letter, so the group must have read its topic, or the user must name it. */
    private boolean mayFollow(DeadLetter letter) {
        String topic = letter.origin().partition().topic();
        return topicsRead == null
                || topicsRead.contains(topic)
                || topic.equals(options.target())
                || letter.partition()
                        .topic()
                        .equals(BuiltInDeadLetterTopic.of(topic, queue.group()).name());
    }

    private void sendWith(List<DeadLetter> letters, Originals originals, Map<TopicPartition, Long> positions) {
        Map<RedriveTarget, List<NewRecord>> jobs = new LinkedHashMap<>();
        Map<String, RedriveCounts> counts = new HashMap<>();
        for (DeadLetter letter : letters) {
            Outcome outcome;
            try {
                outcome = addJob(letter, originals, jobs);
            } catch (UnsendableException e) {
                commit(jobs, counts, positionsAfter(letters.subList(0, letters.indexOf(letter))));
                throw ClientException.fatal(e.getMessage());
            }
            counts.merge(letter.origin().partition().topic(), RedriveCounts.one(outcome), RedriveCounts::plus);
        }
        commit(jobs, counts, positions);
    }

    /** Adds the letter's job to {@code jobs}, unless the outcome says why not. */
    private Outcome addJob(DeadLetter letter, Originals originals, Map<RedriveTarget, List<NewRecord>> jobs)
            throws UnsendableException {
        TopicPartition source = letter.origin().partition();
        boolean needsSource = options.target() == null || letter.copy() == null;
        if (needsSource && !mayFollow(letter) && exists(source.topic())) {
            if (!options.dryRun()) {
                throw unsendable(
                        letter,
                        "the letter at offset %d of %s names %s, which group %s has not read; if its own topic was re-created, start its workers first"
                                .formatted(letter.offset(), letter.partition(), source, queue.group()));
            }
            return Outcome.FOREIGN;
        }
        Record original = originals.of(letter);
        Record job = original == null ? letter.copy() : original;
        if (job == null) {
            return Outcome.GONE;
        }
        if (recent.includes(letter, original)) {
            return Outcome.REPEATED_LETTER;
        }
        if (options.unverified() != Unverified.SEND && !originals.isVerified(letter, job)) {
            if (options.unverified() == Unverified.STOP && !options.dryRun()) {
                throw unverified(letter);
            }
            return Outcome.UNVERIFIED;
        }
        recent.add(letter);
        RedriveTarget target = targets.computeIfAbsent(options.targetOf(source.topic()), this::checkedTarget);
        if (!options.dryRun() && repeatsRecordsOf(source.topic())) {
            throw new UnsendableException(otherReaders(source.topic()).orElseThrow() + ". " + DUPLICATES_ADVICE);
        }
        if (targetKeys == null && job.key() != null && !target.topic().equals(source.topic())) {
            targetKeys = KeySample.of(client, target.topic());
            partitioning = options.partitioning() == null ? targetKeys.partitioning(client) : partitioning;
        }
        // Compaction removes aborted records, and the readers of another topic may skip them.
        AbortedJobs delivered = target.compacted() || !target.topic().equals(source.topic()) ? null : aborted;
        NewRecord placed =
                target.place(AbortedJobs.labeled(job, delivered == null ? null : letter), source, partitioning);
        if (delivered != null
                && delivered.includes(
                        letter, new TopicPartition(target.topic(), Objects.requireNonNull(placed.partition())))) {
            return Outcome.SENT_BEFORE_ABORT;
        }
        if (!target.takes(placed)) {
            placed = target.place(AbortedJobs.labeled(job, null), source, partitioning);
            if (!target.takes(placed)) {
                throw tooLarge(letter, target);
            }
        }
        jobs.computeIfAbsent(target, first -> new ArrayList<>()).add(placed);
        if (original != null) {
            return Outcome.ORIGINAL;
        }
        return letter.copiesHeaders() ? Outcome.COPY : Outcome.COPY_WITHOUT_HEADERS;
    }

    /** Whether a topic's jobs would reach other groups a second time, and the user has not accepted that. */
    private boolean repeatsRecordsOf(String source) {
        return !options.allowDuplicates()
                && options.targetOf(source).equals(source)
                && otherReaders(source).isPresent();
    }

    private Optional<String> otherReaders(String topic) {
        return otherReaders.computeIfAbsent(topic, first -> OtherReaders.of(client, queue.group(), topic));
    }

    private void commit(
            Map<RedriveTarget, List<NewRecord>> jobs,
            Map<String, RedriveCounts> counts,
            Map<TopicPartition, Long> positions) {
        if (producer != null && !positions.isEmpty()) {
            producer.commit(
                    jobs.entrySet().stream()
                            .map(each -> each.getKey().write(each.getValue()))
                            .toList(),
                    queue.redriveId(),
                    positions);
        }
        counts.forEach((source, more) -> bySource.merge(source, more, RedriveCounts::plus));
    }

    private static Map<TopicPartition, Long> positionsAfter(List<DeadLetter> letters) {
        return letters.stream()
                .collect(Collectors.toMap(DeadLetter::partition, letter -> letter.offset() + 1, Math::max));
    }

    private static UnsendableException unverified(DeadLetter letter) {
        return new UnsendableException(
                "the letter at offset %d of %s has neither a checksum nor a copy, so offset %d of %s may hold another job. %s"
                        .formatted(
                                letter.offset(),
                                letter.partition(),
                                letter.origin().offset(),
                                letter.origin().partition(),
                                UNVERIFIED_ADVICE));
    }

    private UnsendableException tooLarge(DeadLetter letter, RedriveTarget target) {
        String problem =
                "the job of the letter at offset %d of %s exceeds max.message.bytes of %s; raise that, or choose another topic"
                        .formatted(letter.offset(), letter.partition(), target.topic());
        return unsendable(letter, problem);
    }

    private UnsendableException unsendable(DeadLetter letter, String problem) {
        // After a dry run, the seek would also skip the letters before this one.
        String skip =
                ". To skip it, move group %s with `flotilla group seek GROUP --create consumer --topic %s --partition %d --to-offset %d`"
                        .formatted(
                                queue.redriveId(),
                                letter.partition().topic(),
                                letter.partition().partition(),
                                letter.offset() + 1);
        return new UnsendableException(options.dryRun() ? problem : problem + skip);
    }

    /** Keeps its first answer, so that a topic that appears later cannot escape {@link #mayFollow}. */
    private boolean exists(String topic) {
        return existing.computeIfAbsent(topic, new Topics(client)::exists);
    }

    private RedriveTarget checkedTarget(String topic) {
        if (queue.topics().contains(topic)) {
            throw ClientException.fatal(
                    "topic " + topic + " is the dead-letter topic itself; choose a topic that workers read");
        }
        if (!exists(topic)) {
            throw ClientException.fatal(
                    "topic " + topic + " does not exist; create it, or send the jobs to another topic");
        }
        RedriveTarget target = RedriveTarget.of(client, topic);
        if (target.compacted() && !options.allowCompacted()) {
            throw ClientException.fatal(
                    "topic " + topic + " is compacted, so an old job would replace a newer record with its key;"
                            + " send the jobs to another topic, or use `flotilla group redrive --allow-compacted`");
        }
        return target;
    }

    /** How far it is, from 0 to 1. */
    public double fraction() {
        return reader.fraction();
    }

    /** What it has committed so far, or would have, by the jobs' original topic. */
    public SortedMap<String, RedriveCounts> bySource() {
        return new TreeMap<>(bySource);
    }

    public RedriveCounts total() {
        return bySource.values().stream().reduce(RedriveCounts.NONE, RedriveCounts::plus);
    }

    /** Says in sentences what a user should know about the letters so far. Names only groups that the user may describe. */
    public List<String> cautions() {
        RedriveCounts total = total();
        List<String> cautions = new ArrayList<>(total.cautions());
        if (total.unverified() > 0 && options.unverified() == Unverified.STOP) {
            cautions.add("The redrive will stop at the first unverified letter. " + UNVERIFIED_ADVICE + ".");
        }
        if (deletionFailure != null) {
            cautions.add(deletionFailure);
        }
        if (leavesHiddenLetters && options.dryRun()) {
            cautions.add("The redrive will fail, because " + HIDDEN_LETTERS + ".");
        }
        if (topicsRead == null) {
            cautions.add("Without DESCRIBE on the group, a redrive cannot check that it has read these topics.");
        }
        if (targetKeys != null) {
            targetKeys
                    .warning(partitioning, "use flotilla group redrive --partitioner")
                    .ifPresent(warning -> cautions.add("Warning: " + warning + "."));
        }
        if (aborted != null && aborted.gaveUp()) {
            cautions.add(
                    "The search for aborted jobs did not finish. If the last redrive was interrupted, some jobs may run twice.");
        }
        if (!options.dryRun() || total.sent() == 0) {
            return cautions;
        }
        targets.keySet().forEach(topic -> otherReaders(topic).ifPresent(readers -> cautions.add(readers + ".")));
        if (needsConsentToDuplicates()) {
            cautions.add("The redrive will refuse that. " + DUPLICATES_ADVICE + ".");
        }
        isolationCaution().ifPresent(cautions::add);
        return cautions;
    }

    /** After a dry run, whether the redrive would stop because other groups read a topic. */
    public boolean needsConsentToDuplicates() {
        return bySource.entrySet().stream()
                .anyMatch(source -> source.getValue().sent() > 0 && repeatsRecordsOf(source.getKey()));
    }

    /** Whether the group has letters that this user cannot see, and so cannot send. */
    public boolean leavesHiddenLetters() {
        return leavesHiddenLetters;
    }

    /** Throws a {@link ClientException} if it has passed letters whose jobs no longer exist, or is done but for hidden letters. */
    public void requireNoneLeftBehind() {
        if (options.dryRun()) {
            return;
        }
        String sentBut = "the redrive sent " + Amounts.count(total().sent(), "job") + ", but ";
        if (total().gone() > 0) {
            String advice = queue.topics().stream().allMatch(BuiltInDeadLetterTopic::includes)
                    ? ""
                    : ". A named dead-letter topic gets copies if the group has errors.deadletterqueue.copy.record.enable=true";
            throw ClientException.fatal(sentBut + "could not return " + Amounts.count(total().gone(), "job")
                    + " with neither an original nor a copy" + advice);
        }
        if (leavesHiddenLetters && isDone()) {
            throw ClientException.fatal(sentBut + HIDDEN_LETTERS);
        }
    }

    /** What to know before the first step, if the group reads aborted records. */
    public Optional<String> isolationCaution() {
        if (queue.readsCommitted()) {
            return Optional.empty();
        }
        String remedy =
                options.target() == null && !options.allowCompacted() ? ", unless you redrive again within a day" : "";
        return Optional.of("If the redrive crashes or fails, group " + queue.group() + " may get up to "
                + MAX_LETTERS_PER_TRANSACTION + " jobs twice" + remedy
                + ". Its setting `share.isolation.level=read_committed` prevents that.");
    }

    @Override
    public void close() {
        if (producer != null) {
            producer.close();
        }
    }

    /** The redrive must stop before a letter, until the user has decided about it. */
    private static final class UnsendableException extends Exception {
        private static final long serialVersionUID = 1;

        UnsendableException(String message) {
            super(message);
        }
    }
}
