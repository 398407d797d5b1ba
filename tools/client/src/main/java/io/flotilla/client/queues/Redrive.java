package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.queues.DeadLetterReader.Letter;
import io.flotilla.client.queues.RedriveCounts.Outcome;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.TransactionalProducer;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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
    /** An estimate of what one redrive holds: the last fetches, a step's letters, originals and batches, and the recent letters. */
    public static final long HEAP_BYTES = 48 << 20;

    private static final String HIDDEN_LETTERS =
            "dead letters remain that you may not see. A user with READ on all of the group's topics and DESCRIBE on the group can send them";

    /** Also bounds what a group that reads uncommitted records gets twice after an abort. */
    private static final int MAX_LETTERS_PER_TRANSACTION = 500;

    private final DeadLetterQueue queue;
    private final Options options;
    private final Consumer<String> warnings;
    /** Null in a dry run, and without a dead-letter topic. */
    private final @Nullable TransactionalProducer producer;

    private final DeadLetterReader reader;
    private final LetterTrust trust;
    private final JobPlacement placement;
    private final Originals originals;
    private final SentLetters sent;
    private final boolean leavesHiddenLetters;
    private final RecentLetters recent = new RecentLetters();
    private final SortedMap<String, RedriveCounts> bySource = new TreeMap<>();
    private int lettersPerStep = MAX_LETTERS_PER_TRANSACTION;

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

    /** What to do with a letter that cannot show that the record at its offset is its job, or that a broker wrote it. */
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
        this.queue = queue;
        this.options = options;
        this.warnings = warnings;
        this.placement = new JobPlacement(client, queue, options);
        // Fencing comes first: until then, another redrive could still advance the position.
        this.producer = options.dryRun() || queue.topics().isEmpty()
                ? null
                : new TransactionalProducer(client, queue.redriveId());
        if (producer != null && !queue.readsCommitted()) {
            placement.skipAborted(producer.producerId());
        }
        Map<TopicPartition, Long> groupStarts = queue.startOffsets(client).orElse(null);
        this.reader = new DeadLetterReader(client, queue, producer != null);
        this.trust = new LetterTrust(client, groupStarts, options.target());
        this.originals = new Originals(client);
        QueueReport report = QueueReport.forRedrive(client, queue.group());
        this.leavesHiddenLetters = report.keepsHidden();
        // A blocked queue may wait for the space of sent letters, while its start offset waits for the queue.
        boolean blocked = !report.blocked(queue.group()).isEmpty();
        this.sent = new SentLetters(client, blocked || groupStarts == null ? Map.of() : groupStarts, reader);
        if (producer != null || !reader.isDone()) {
            reader.startWithRemembered();
        }
        if (producer != null) {
            sent.deleteForgotten(reader.initialPositions());
        }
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
            if (reader.isRemembering()) {
                reader.next(Integer.MAX_VALUE, warnings).forEach(this::remember);
            }
            if (!reader.isRemembering()) {
                sendNext();
            }
            unsent = false;
        } catch (ClientException e) {
            throw switch (e.error()) {
                case PRODUCER_FENCED, INVALID_PRODUCER_EPOCH ->
                    ClientException.fatal("another redrive of group " + queue.group()
                            + " took over, or this one stalled for a minute");
                default -> e;
            };
        }
    }

    /** A letter that was skipped as made up must not hide a true one. */
    private void remember(Letter letter) {
        sent.add(letter.content());
        if (options.unverified() == Unverified.SEND || trust.believes(letter)) {
            recent.add(letter.content());
        }
    }

    private void sendNext() {
        SortedMap<TopicPartition, Long> before = reader.positions();
        List<Letter> letters = reader.next(lettersPerStep, warnings);
        boolean loaded = originals.load(
                letters.stream()
                        .filter(this::needsOriginal)
                        .map(Letter::content)
                        .toList(),
                warnings);
        lettersPerStep = Math.clamp(originals.capacity(), 1, loaded ? MAX_LETTERS_PER_TRANSACTION : letters.size() / 2);
        if (!loaded) {
            reader.rewind(before);
            return;
        }
        Map<RedriveTarget, List<NewRecord>> jobs = new LinkedHashMap<>();
        Map<String, RedriveCounts> counts = new HashMap<>();
        Map<TopicPartition, Long> passed = new HashMap<>();
        for (Letter letter : letters) {
            DeadLetter content = letter.content();
            try {
                Outcome outcome = addJob(letter, jobs);
                counts.merge(content.origin().partition().topic(), RedriveCounts.one(outcome), RedriveCounts::plus);
            } catch (UnsendableException e) {
                commit(jobs, counts, sent.positions(passed, false), !passed.isEmpty());
                throw ClientException.fatal(e.getMessage());
            }
            sent.add(content);
            passed.put(content.partition(), content.offset() + 1);
        }
        Map<TopicPartition, Long> after = reader.positions();
        commit(jobs, counts, sent.positions(after, reader.isDone()), !after.equals(before));
    }

    /** A whole copy that a broker made is the job. Only a compacted dead-letter topic cannot tell an empty value from none. */
    private boolean needsOriginal(Letter letter) {
        DeadLetter content = letter.content();
        Record copy = content.copy();
        boolean exact = copy != null && content.copiesHeaders() && (copy.key() != null || copy.value() != null);
        return !(exact && letter.byBroker()) && trust.mayFollow(content);
    }

    /** Adds the letter's job to {@code jobs}, unless the outcome says why not. */
    private Outcome addJob(Letter read, Map<RedriveTarget, List<NewRecord>> jobs) throws UnsendableException {
        DeadLetter letter = read.content();
        boolean needsSource = options.target() == null || letter.copy() == null;
        if (needsSource
                && !trust.mayFollow(letter)
                && placement.exists(letter.origin().partition().topic())) {
            if (!options.dryRun()) {
                throw UnsendableException.foreign(letter, queue);
            }
            return Outcome.FOREIGN;
        }
        Record original = originals.of(letter);
        Record job = original == null ? letter.copy() : original;
        if (job == null) {
            boolean expires = BuiltInDeadLetterTopic.parse(letter.partition().topic())
                    .filter(BuiltInDeadLetterTopic::rejected)
                    .isPresent();
            return expires ? Outcome.EXPIRED : Outcome.GONE;
        }
        if (recent.includes(letter, original)) {
            return Outcome.REPEATED_LETTER;
        }
        if (options.unverified() != Unverified.SEND && !(trust.believes(read) && originals.isVerified(letter, job))) {
            boolean unmarked = !trust.believes(read);
            if (options.unverified() == Unverified.STOP && !options.dryRun()) {
                throw unmarked ? UnsendableException.unmarked(letter) : UnsendableException.unverified(letter);
            }
            return unmarked ? Outcome.UNMARKED : Outcome.UNVERIFIED;
        }
        recent.add(letter);
        if (!placement.place(letter, job, jobs)) {
            return Outcome.SENT_BEFORE_ABORT;
        }
        if (original != null) {
            return Outcome.ORIGINAL;
        }
        return letter.copiesHeaders() ? Outcome.COPY : Outcome.COPY_WITHOUT_HEADERS;
    }

    /** @param advanced whether a position has moved; if not, there are no jobs either */
    private void commit(
            Map<RedriveTarget, List<NewRecord>> jobs,
            Map<String, RedriveCounts> counts,
            Map<TopicPartition, RedrivePosition> positions,
            boolean advanced) {
        if (producer != null) {
            if (advanced) {
                producer.commit(
                        jobs.entrySet().stream()
                                .map(each -> each.getKey().write(each.getValue()))
                                .toList(),
                        queue.redriveId(),
                        positions.entrySet().stream()
                                .collect(Collectors.toMap(
                                        Map.Entry::getKey,
                                        each -> each.getValue().stored())));
            }
            sent.deleteForgotten(positions);
        }
        counts.forEach((source, more) -> bySource.merge(source, more, RedriveCounts::plus));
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
            String advice = total.count(Outcome.UNMARKED) > 0
                    ? UnsendableException.UNMARKED_ADVICE
                    : UnsendableException.UNVERIFIED_ADVICE;
            cautions.add("The redrive will stop at the first unverified letter. " + advice + ".");
        }
        sent.deletionFailure().ifPresent(cautions::add);
        if (leavesHiddenLetters && options.dryRun()) {
            cautions.add("The redrive will fail, because " + HIDDEN_LETTERS + ".");
        }
        if (!trust.knowsTopicsRead()) {
            cautions.add("Without DESCRIBE on the group, a redrive cannot check that it has read these topics.");
        }
        cautions.addAll(placement.cautions());
        if (!options.dryRun() || total.sent() == 0) {
            return cautions;
        }
        cautions.addAll(placement.otherReaders());
        if (needsConsentToDuplicates()) {
            cautions.add("The redrive will refuse that. " + UnsendableException.DUPLICATES_ADVICE + ".");
        }
        isolationCaution().ifPresent(cautions::add);
        return cautions;
    }

    /** After a dry run, whether the redrive would stop because other groups read a topic. */
    public boolean needsConsentToDuplicates() {
        return bySource.entrySet().stream()
                .anyMatch(source -> source.getValue().sent() > 0 && placement.repeatsRecordsOf(source.getKey()));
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
}
