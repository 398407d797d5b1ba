package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.BrokerProbe;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Partial;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DeleteGroupsResponse;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.ListIdleGroupsRequest;
import io.flotilla.wire.message.ListIdleGroupsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.RedriveGroups;
import io.flotilla.wire.message.ReturnProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Lists, describes and deletes groups of every type. Failures are {@link ClientException}s. For one thread. */
@NullMarked
public final class Groups {
    private static final String LIST = "the list of groups";
    private static final int MAX_GROUPS_PER_REQUEST = 100;

    private final KafkaClient client;

    public Groups(KafkaClient client) {
        this.client = client;
    }

    /** A group as its coordinator lists it; the fields mean what they do in {@link Group}. */
    public record Listed(String id, GroupType type, String state, String protocol, int coordinator) {}

    /** All groups of all brokers, ordered by id. */
    public List<Listed> list() {
        return client
                .retrying(() -> client.brokers().askAll(Groups::listOf).requireAll())
                .orWarn(LIST)
                .values()
                .stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Listed::id))
                .toList();
    }

    /** Like {@link #list}, but does not wait for brokers that are down. */
    public Partial<Listed> listAvailable() {
        return Partial.fromCoordinators(client, "__consumer_offsets", LIST, Groups::listOf)
                .sorted(Comparator.comparing(Listed::id));
    }

    private static List<Listed> listOf(BrokerProbe probe) {
        int broker = probe.id();
        ListGroupsResponse response =
                probe.askPatiently(ListGroupsRequest.builder().build());
        ClientException.check(response.errorCode(), "listing the groups of broker " + broker, null);
        return response.groups().stream()
                .map(group -> new Listed(
                        group.groupId(),
                        GroupType.of(group.groupType()),
                        group.groupState(),
                        group.protocolType(),
                        broker))
                .toList();
    }

    /**
     * How long each group without members has been unused.
     *
     * @param copied those that a mirror link has copied, and that this cluster has not used
     * @param missingBrokers those that did not answer
     */
    public record IdleTimes(Map<String, Duration> byGroup, Set<String> copied, List<Integer> missingBrokers) {}

    /** Asks each broker once. */
    public IdleTimes idleTimes() {
        Partial<ListIdleGroupsResponse.Group> idle =
                Partial.fromCoordinators(client, "__consumer_offsets", "the idle times", probe -> {
                    ListIdleGroupsResponse response =
                            probe.askPatiently(ListIdleGroupsRequest.builder().build());
                    ClientException.check(
                            response.errorCode(), "listing the idle groups of broker " + probe.id(), null);
                    return response.groups();
                });
        Map<String, Duration> byGroup = new HashMap<>();
        idle.items().forEach(group -> byGroup.put(group.groupId(), Duration.ofMillis(group.idleMs())));
        Set<String> copied = idle.items().stream()
                .filter(ListIdleGroupsResponse.Group::copied)
                .map(ListIdleGroupsResponse.Group::groupId)
                .collect(Collectors.toSet());
        return new IdleTimes(byGroup, copied, idle.missingBrokers());
    }

    /** Summarizes all groups, ordered by id, with a few requests for each batch of them. */
    public List<GroupSummary> summarizeAll() {
        return client.retrying(() -> inspect(new GroupInspector(client), list(), Groups::add, GroupSummary::of));
    }

    /** Like {@link #summarizeAll} for some groups, but leaves out those whose coordinator is down or refuses. */
    public List<GroupSummary> summarizeAvailable(List<Listed> groups) {
        return inspectAvailable(groups, GroupSummary::of);
    }

    /** Like {@link #summarizeAvailable} with every partition, so only for a page of groups. */
    public List<Group> describeAvailable(List<Listed> groups) {
        return inspectAvailable(groups, group -> group);
    }

    private <T> List<T> inspectAvailable(List<Listed> groups, Function<Group, T> keep) {
        return groups.isEmpty()
                ? List.of()
                : inspect(client.retrying(() -> new GroupInspector(client)), groups, this::addAvailable, keep);
    }

    /** Holds the partitions of one batch at a time, because the console runs this in a broker's heap. */
    private static <T> List<T> inspect(
            GroupInspector inspector,
            List<Listed> groups,
            BiConsumer<GroupInspector, List<Listed>> add,
            Function<Group, T> keep) {
        SortedMap<String, T> kept = new TreeMap<>();
        for (List<Listed> batch : batches(groups)) {
            add.accept(inspector, batch);
            inspector.drain().forEach(group -> kept.put(group.id(), keep.apply(group)));
        }
        return List.copyOf(kept.values());
    }

    /** Summarizes the available groups that read a topic, with their progress in that topic alone. */
    public Partial<GroupSummary> reading(MetadataResponse.Topic topic) {
        return readers(topic).known();
    }

    /**
     * The groups that read a topic.
     *
     * @param sawAll whether every group that the brokers listed could be described
     */
    public record Readers(Partial<GroupSummary> known, boolean sawAll) {}

    /** Like {@link #reading}, but also tells whether it had to skip a group. */
    public Readers readers(MetadataResponse.Topic topic) {
        Partial<Listed> all = listAvailable();
        List<GroupSummary> described =
                inspect(new GroupInspector(client, topic), all.items(), this::addAvailable, GroupSummary::of);
        List<GroupSummary> readers =
                described.stream().filter(GroupSummary::hasPartitions).toList();
        return new Readers(
                new Partial<>(readers, all.missingBrokers(), all.leaderless()),
                all.isComplete() && described.size() >= all.items().size());
    }

    /**
     * The groups that read some topics, each with its partitions in those topics alone.
     *
     * @param listed all groups that the coordinators listed, by id
     * @param sawAll whether every coordinator answered, and every group that they listed could be described
     */
    public record Progresses(List<Group> groups, Map<String, Listed> listed, boolean sawAll) {}

    /** Finds the available groups that read any of the topics, ordered by id. */
    public Progresses progressIn(List<MetadataResponse.Topic> topics) {
        Set<String> names = topics.stream().map(MetadataResponse.Topic::name).collect(Collectors.toSet());
        Partial<Listed> all = listAvailable();
        GroupInspector inspector =
                topics.size() == 1 ? new GroupInspector(client, topics.get(0)) : new GroupInspector(client);
        SharedProgress shared = new SharedProgress();
        List<Group> described =
                inspect(inspector, all.items(), this::addAvailable, group -> shared.share(group.in(names)));
        return new Progresses(
                described.stream()
                        .filter(group -> !group.partitions().isEmpty())
                        .toList(),
                all.items().stream().collect(Collectors.toMap(Listed::id, group -> group, (first, second) -> first)),
                all.isComplete() && described.size() >= all.items().size());
    }

    /** Describes those of the groups that are available, each with its partitions in one topic alone. */
    List<Group> progressOf(List<Listed> groups, MetadataResponse.Topic topic) {
        return inspect(new GroupInspector(client, topic), groups, this::addAvailable, group -> group);
    }

    /** Whether brokers list every group to this user. Asking leaves no denial in the audit log. */
    public boolean listsAll() {
        DescribeClusterRequest request = DescribeClusterRequest.builder()
                .includeClusterAuthorizedOperations(true)
                .build();
        // Brokers report no right at all to a user who may not describe the cluster.
        return client.retrying(() -> client.call(request)).clusterAuthorizedOperations() > 0;
    }

    private void addAvailable(GroupInspector inspector, List<Listed> batch) {
        try {
            add(inspector, batch);
        } catch (ClientException e) {
            if (!e.isDenial() && !e.retriable()) {
                throw e;
            }
            if (!e.isDenial()) {
                client.brokers().warn(batch.get(0).coordinator(), e, "the details of groups");
            } else if (batch.size() > 1) {
                // One group that reads a forbidden topic must not hide the others.
                batch.forEach(group -> addAvailable(inspector, List.of(group)));
            }
        }
    }

    /** Splits groups by coordinator, type and number, so that one request of a bounded size covers each part. */
    static List<List<Listed>> batches(List<Listed> groups) {
        List<List<Listed>> batches = new ArrayList<>();
        for (List<Listed> alike : groups.stream()
                .collect(Collectors.groupingBy(
                        group -> List.of(group.coordinator(), group.type().name())))
                .values()) {
            for (int from = 0; from < alike.size(); from += MAX_GROUPS_PER_REQUEST) {
                batches.add(alike.subList(from, Math.min(alike.size(), from + MAX_GROUPS_PER_REQUEST)));
            }
        }
        return batches;
    }

    private static void add(GroupInspector inspector, List<Listed> batch) {
        Listed first = batch.get(0);
        inspector.add(
                first.coordinator(),
                first.type(),
                batch.stream().map(Listed::id).toList());
    }

    /** Describes a group, if it exists. */
    public Optional<Group> find(String id) {
        return client.brokers().askCoordinator(id, coordinator -> {
            GroupInspector inspector = new GroupInspector(client);
            // Each type has its own request, which does not find groups of the others.
            for (GroupType type : GroupType.values()) {
                if (inspector.add(coordinator, type, List.of(id))) {
                    break;
                }
            }
            return inspector.drain().stream().findFirst();
        });
    }

    /** Describes the applications' groups whose ids pass a test, ordered by id. */
    public List<Group> matching(Predicate<String> test) {
        return list().stream()
                .map(Listed::id)
                // `mirror return` and redrives record there what they sent, and no application reads with those.
                .filter(id -> !ReturnProgress.isKeptIn(id) && !RedriveGroups.includes(id) && test.test(id))
                .flatMap(id -> find(id).stream())
                .map(new SharedProgress()::share)
                .toList();
    }

    /** Describes a group, and fails if it does not exist. */
    public Group describe(String id) {
        return find(id).orElseThrow(
                        () -> ClientException.fatal("no group " + id + "; `flotilla group list` shows all groups"));
    }

    /**
     * Deletes many groups with few requests. A group that is gone already counts as deleted.
     *
     * @param deleted gets each id as soon as its group is deleted
     * @return the ids of the other groups; {@link #delete} retries one or says why it stays
     */
    public List<String> deleteAll(List<Listed> groups, Consumer<String> deleted) {
        List<String> remaining = new ArrayList<>();
        for (List<Listed> batch : batches(groups)) {
            List<String> ids = batch.stream().map(Listed::id).toList();
            DeleteGroupsResponse response = client.call(batch.get(0).coordinator(), new DeleteGroupsRequest(ids));
            for (DeleteGroupsResponse.Group result : response.results()) {
                switch (ErrorCode.of(result.errorCode())) {
                    case NONE, GROUP_ID_NOT_FOUND -> deleted.accept(result.groupId());
                    default -> remaining.add(result.groupId());
                }
            }
        }
        return remaining;
    }

    /** Deletes a group that has no members, with its offsets. */
    public void delete(String id) {
        DeleteGroupsRequest request = new DeleteGroupsRequest(List.of(id));
        client.brokers().askCoordinator(id, coordinator -> {
            DeleteGroupsResponse.Group result =
                    client.call(coordinator, request).results().get(0);
            short code = result.errorCode();
            String detail = switch (ErrorCode.of(code)) {
                case NON_EMPTY_GROUP -> "it has members; stop them first";
                case GROUP_ID_NOT_FOUND -> "it does not exist; `flotilla group list` shows all groups";
                default -> result.errorMessage();
            };
            client.check(code, "deleting group " + id, detail, Operation.DELETE.onGroup(id));
            return result;
        });
    }
}
