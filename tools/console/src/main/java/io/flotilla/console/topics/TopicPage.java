package io.flotilla.console.topics;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.BrokerConfigs;
import io.flotilla.client.groups.GroupSummary;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.mirror.MirrorStage;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.client.topics.Partial;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.TopicUsers;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.MetadataResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The page of one topic: who uses it, its partitions, and the groups that read it. */
public final class TopicPage {
    /** Finding the readers asks for every group, and every broker. */
    private static final Duration READERS_MAX_AGE = Duration.ofSeconds(5);

    private TopicPage() {}

    /**
     * What the page shows. Only the partitions of this page have offsets.
     *
     * @param mirror null unless the topic is one
     * @param up the brokers that are up
     */
    public record Model(
            TopicDetails topic,
            Paging<TopicDetails.Partition> partitions,
            Part<Readers> readers,
            Part<UsagePicture> usage,
            Mirrors.@Nullable Origin mirror,
            @Nullable IcebergTable table,
            TopicRules rules,
            List<Integer> up) {
        public boolean isTiered() {
            return rules.isTiered() || topic.isTiered();
        }

        /** Returns the offsets between the start and the end of all partitions; null unless all are known. */
        public @Nullable Long offsets() {
            long sum = 0;
            for (TopicDetails.Partition partition : topic.partitions()) {
                if (partition.start() == null || partition.end() == null) {
                    return null;
                }
                sum += partition.end() - partition.start();
            }
            return sum;
        }
    }

    /**
     * The groups that read the topic, with their progress in it alone.
     *
     * @param groups those with the most lag, up to one page
     * @param complete whether every coordinator answered
     */
    public record Readers(List<GroupSummary> groups, int total, boolean complete) {}

    public static void addTo(Router router) {
        router.get("/topics/{topic}", TopicPage::show);
    }

    private static Response show(Visit visit) {
        String name = visit.text("topic");
        Topics topics = new Topics(visit.client());
        MetadataResponse.Topic metadata = topics.describe(name);
        Paging<Integer> numbers = Paging.of(
                visit, IntStream.range(0, metadata.partitions().size()).boxed().toList());
        TopicDetails topic = topics.details(metadata, Set.copyOf(numbers.items()));
        Part<Readers> readers = Part.load(() -> visit.memory()
                .cached("readers of " + name, Readers.class, READERS_MAX_AGE, () -> readers(visit, metadata)));
        List<TopicDetails.Partition> shown =
                numbers.items().stream().map(topic.partitions()::get).toList();
        List<Integer> up = new BrokerConfigs(visit.client()).brokers();
        TopicRules rules = TopicRules.of(visit, name);
        IcebergTable table =
                rules.hasTable() ? IcebergTable.of(visit.client(), topic).orElse(null) : null;
        return visit.page(
                "topics/topic",
                new Model(
                        topic,
                        numbers.with(shown),
                        readers,
                        usage(visit, name, readers),
                        mirror(visit, topic),
                        table,
                        rules,
                        up));
    }

    private static Part<UsagePicture> usage(Visit visit, String topic, Part<Readers> readers) {
        List<GroupSummary> groups =
                readers.isMissing() ? List.of() : readers.get().groups();
        Supplier<UsagePicture> draw = () -> UsagePicture.of(topic, TopicUsers.of(visit.client(), topic), groups);
        return visit.may()
                .loadWithTopic(
                        Operation.DESCRIBE_CONFIGS,
                        topic,
                        () -> visit.memory().cached("users of " + topic, UsagePicture.class, READERS_MAX_AGE, draw));
    }

    private static Mirrors.@Nullable Origin mirror(Visit visit, TopicDetails topic) {
        return visit.may()
                .loadWithCluster(Operation.DESCRIBE, () -> new Mirrors(visit.client()).origin(topic.name()))
                .orElse(Optional.empty())
                .filter(origin -> origin.stage() != MirrorStage.PROMOTED)
                .orElse(null);
    }

    private static Readers readers(Visit visit, MetadataResponse.Topic topic) {
        Partial<GroupSummary> found = new Groups(visit.client()).reading(topic);
        List<GroupSummary> groups = found.items().stream()
                .sorted(Comparator.comparingLong(group -> -Objects.requireNonNullElse(group.lag(), 0L)))
                .limit(Paging.SIZE)
                .toList();
        return new Readers(groups, found.items().size(), found.isComplete());
    }
}
