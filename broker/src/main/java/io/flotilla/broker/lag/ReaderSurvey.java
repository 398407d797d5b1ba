package io.flotilla.broker.lag;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.PartitionReaders;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.upkeep.BoundedHold;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ListReadersRequest;
import io.flotilla.wire.message.ListReadersResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks every broker for the positions of its groups before retention deletes records. The partitions of one retention check share a request.
 * Every wait is bounded, because retention must free disks while coordinators are unavailable.
 */
public final class ReaderSurvey implements PartitionReaders {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderSurvey.class);
    private static final long GATHER_MS = 20;
    private static final long TIMEOUT_MS = 3_000;

    /** Positions that are older, as after a pause of the process, count as unknown. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int PARTITIONS_PER_REQUEST = 1_000;

    /** A group that is further behind has more than markers before it, so the log need not be read. */
    private static final int MAX_MARKERS = 16;

    /** While a delaying queue's coordinators do not answer, any partition may have delayed jobs. After this long, freeing the disks matters more. */
    private static final long MAX_DOUBT_NANOS = TimeUnit.MINUTES.toNanos(30);

    private record Question(ReplicaView replica, long dueOffset, CompletableFuture<Answer> answer) {}

    /** @param doubtMs for how long a group that is missing may withhold a record; 0 if none is taken to be missing */
    private record Answer(Map<String, Long> positions, long doubtMs) {}

    private final ClusterView view;
    private final ControllerClient brokers;
    private final EventLoop loop;
    private final Clock clock;
    private final ExpiredRecords expired;
    private final GroupConfigs configs;
    private final CommitReader commits;
    private final LogThrottle logThrottle;

    /** Belongs to the loop. Unless it is empty, a request is scheduled. */
    private final List<Question> waiting = new ArrayList<>();

    /** Belongs to the loop. Since when all surveys have missed a delaying queue, if the last one did. */
    private OptionalLong incompleteSinceNanos = OptionalLong.empty();

    public ReaderSurvey(
            ClusterView view,
            ControllerClient brokers,
            EventLoop loop,
            Clock clock,
            ExpiredRecords expired,
            GroupConfigs configs,
            CommitReader commits) {
        this.commits = commits;
        this.configs = configs;
        this.view = view;
        this.brokers = brokers;
        this.loop = loop;
        this.clock = clock;
        this.expired = expired;
        this.logThrottle = new LogThrottle(clock);
    }

    @Override
    public CompletableFuture<Positions> positions(ReplicaView replica, long dueOffset) {
        long startNanos = clock.nanoTime();
        Question question = new Question(replica, dueOffset, new CompletableFuture<>());
        loop.execute(() -> enqueue(question));
        return question.answer()
                .thenComposeAsync(
                        answer -> skipMarkers(question, answer.positions())
                                .thenApplyAsync(
                                        positions -> clock.nanoTime() - startNanos < MAX_AGE_NANOS
                                                ? conclude(replica, positions, answer.doubtMs())
                                                : conclude(replica, Map.of(), longestWithheldMs()),
                                        replica.loop()),
                        replica.loop());
    }

    private Positions conclude(ReplicaView replica, Map<String, Long> positions, long doubtMs) {
        warnOfUnknownHolders(replica, positions);
        long from = doubtMs > 0 ? BoundedHold.UNKNOWN : Long.MAX_VALUE;
        long longestMs = doubtMs;
        for (Map.Entry<String, Long> group : positions.entrySet()) {
            long withheldMs = withheldMs(group.getKey());
            if (withheldMs > 0) {
                from = Math.min(from, group.getValue());
                longestMs = Math.max(longestMs, withheldMs);
            }
        }
        return new Positions(positions, from, longestMs);
    }

    private long withheldMs(String group) {
        return configs.of(view.image(), group).delivery().withheldMs();
    }

    private long longestWithheldMs() {
        return view.image().configuredGroups().stream()
                .mapToLong(this::withheldMs)
                .max()
                .orElse(0);
    }

    private long doubtMs(boolean incomplete) {
        if (!incomplete) {
            incompleteSinceNanos = OptionalLong.empty();
            return 0;
        }
        long sinceNanos = incompleteSinceNanos.orElse(clock.nanoTime());
        incompleteSinceNanos = OptionalLong.of(sinceNanos);
        return clock.nanoTime() - sinceNanos < MAX_DOUBT_NANOS ? longestWithheldMs() : 0;
    }

    /** Asks for each by name, because a listing leaves out a queue whose state is away without saying so. Empty if one is. */
    private CompletableFuture<Optional<List<Commit>>> readDelayingQueues() {
        List<String> queues = view.image().configuredGroups().stream()
                .filter(group -> withheldMs(group) > 0)
                .toList();
        return Futures.orElse(
                Futures.gatherInSlices(loop, queues, commits::readShareGroup)
                        .thenApply(all ->
                                Optional.of(all.stream().flatMap(List::stream).toList())),
                Optional.empty(),
                loop,
                TIMEOUT_MS);
    }

    private void enqueue(Question question) {
        if (waiting.isEmpty()) {
            loop.schedule(this::askForWaiting, GATHER_MS);
        }
        waiting.add(question);
    }

    private void askForWaiting() {
        while (!waiting.isEmpty()) {
            List<Question> first = waiting.subList(0, Math.min(waiting.size(), PARTITIONS_PER_REQUEST));
            ask(List.copyOf(first));
            first.clear();
        }
    }

    private void ask(List<Question> questions) {
        ListReadersRequest request = new ListReadersRequest(
                questions.stream()
                        .flatMap(each -> each.replica().config().hold().groups().stream())
                        .distinct()
                        .toList(),
                questions.stream()
                        .map(each -> new ListReadersRequest.Partition(
                                each.replica().id().topicId(),
                                each.replica().id().partition(),
                                each.dueOffset()))
                        .toList(),
                false,
                List.of(),
                false);
        List<Integer> alive =
                view.aliveBrokers(view.image()).stream().map(BrokerInfo::id).toList();
        CompletableFuture<Optional<List<Commit>>> delayed = readDelayingQueues();
        Futures.then(
                brokers.<ListReadersResponse>askAll(alive, ApiKey.LIST_READERS, request, TIMEOUT_MS)
                        .thenCombine(delayed, (responses, read) -> responses),
                loop,
                responses -> {
                    Collection<ListReadersResponse> all = responses.values();
                    boolean incomplete = all.size() < alive.size()
                            || all.stream().anyMatch(response -> response.errorCode() != ErrorCode.NONE.code())
                            || lacksLeader(view, TopicNames.CONSUMER_OFFSETS)
                            || lacksLeader(view, TopicNames.SHARE_GROUP_STATE);
                    long doubtMs = doubtMs(delayed.join().isEmpty());
                    if (incomplete) {
                        questions.forEach(this::warnOfUnknownReaders);
                    }
                    Map<PartitionId, Map<String, Long>> positions = new HashMap<>();
                    // Two brokers may answer for a group whose coordinator moves.
                    all.stream()
                            .flatMap(response -> response.readers().stream())
                            .forEach(reader -> positions
                                    .computeIfAbsent(
                                            new PartitionId(reader.topicId(), reader.partition()),
                                            id -> new TreeMap<>())
                                    .merge(reader.groupId(), reader.offset(), Math::min));
                    delayed.join()
                            .orElse(List.of())
                            .forEach(commit -> positions
                                    .computeIfAbsent(commit.position().partition(), id -> new TreeMap<>())
                                    .merge(commit.group(), commit.position().offset(), Math::min));
                    questions.forEach(each -> each.answer()
                            .complete(new Answer(
                                    positions.getOrDefault(each.replica().id(), Map.of()), doubtMs)));
                });
    }

    static boolean lacksLeader(ClusterView view, String topicName) {
        TopicInfo topic = view.image().topic(topicName);
        return topic != null
                && IntStream.range(0, topic.partitions())
                        .anyMatch(partition -> !view.partition(topic, partition).hasLeader());
    }

    /** Moves the positions just below the due offset to their next record, one read at a time. */
    private CompletableFuture<Map<String, Long>> skipMarkers(Question question, Map<String, Long> positions) {
        ReplicaView replica = question.replica();
        Map<String, Long> moved = new TreeMap<>(positions);
        CompletableFuture<Void> reads = Futures.done();
        for (long offset :
                new TreeSet<>(positions.values()).subSet(question.dueOffset() - MAX_MARKERS, question.dueOffset())) {
            reads = reads.thenCompose(nothing -> replica.ask(() -> FirstRecord.from(replica, offset)))
                    .thenAccept(first ->
                            moved.replaceAll((group, position) -> position == offset ? first.offset() : position));
        }
        return Futures.orElse(reads.thenApply(nothing -> moved), positions, loop, TIMEOUT_MS);
    }

    private void warnOfUnknownReaders(Question question) {
        logThrottle.log(
                LOG.atWarn(),
                "{}: offsets below {} may expire unread without a report, because a coordinator is unavailable. Check the groups that lagged",
                question.replica().name(),
                question.dueOffset());
    }

    private void warnOfUnknownHolders(ReplicaView replica, Map<String, Long> positions) {
        List<String> unknown = replica.config().hold().groups().stream()
                .filter(group -> !positions.containsKey(group))
                .toList();
        if (!unknown.isEmpty()) {
            logThrottle.log(
                    LOG.atWarn(),
                    "{}: retention waits for the groups {}, which have no offset here or whose coordinator did not answer. Check the names in retention.hold.groups",
                    replica.name(),
                    unknown);
        }
    }

    @Override
    public void expiredUnread(ReplicaView replica, String group, long from, long to) {
        expired.add(group, replica.id().topicId(), to - from);
        logThrottle.log(
                LOG.atWarn(),
                "{}: retention deleted offsets {} to {} before group {} had finished them",
                replica.name(),
                from,
                to - 1,
                group);
    }
}
