package io.flotilla.console.topics;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.Traffic;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.Topics;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.MetadataResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The page {@code /topics}, and the creation of a topic. */
public final class TopicListPage {
    private static final Duration READINGS_MAX_AGE = Duration.ofDays(1);
    private static final long SECOND_READING_MS = 1_000;

    private TopicListPage() {}

    /**
     * One topic. Its rates are null if the user may not describe the cluster.
     *
     * @param outage names its brokers that are down; empty if none is
     * @param rates also null until the page has been loaded twice
     */
    public record Row(
            MetadataResponse.Topic topic,
            Replication state,
            String outage,
            TopicRules rules,
            @Nullable TopicDetails sizes,
            Traffic.@Nullable TopicRates rates) {
        public boolean isTiered() {
            return rules.isTiered() || (sizes != null && sizes.isTiered());
        }

        public int replicationFactor() {
            return replicas(topic);
        }

        public String rate(ToDoubleFunction<Traffic.TopicRates> direction) {
            return rates == null ? "–" : Formats.bytes(rounded(rates, direction)) + "/s";
        }
    }

    public static void addTo(Router router) {
        router.get("/topics", TopicListPage::list);
        router.get("/new-topic", visit -> visit.page("topics/create", visit.text("name")));
        router.post("/topics", TopicListPage::create);
    }

    /** Sizes, settings and throughput are read only for the topics of the page, unless the order needs those of all. */
    private static Response list(Visit visit) {
        MetadataResponse cluster = visit.client().retrying(() -> visit.client().metadata(null, false));
        String search = visit.text("q").strip().toLowerCase(Locale.ROOT);
        boolean internal = !visit.text("internal").isEmpty();
        List<MetadataResponse.Topic> matching = cluster.topics().stream()
                .filter(topic -> internal || !topic.isInternal())
                .filter(topic -> topic.name().toLowerCase(Locale.ROOT).contains(search))
                .sorted(Comparator.comparing(MetadataResponse.Topic::name, String.CASE_INSENSITIVE_ORDER))
                .toList();
        String sort = visit.text("sort");
        boolean bySize = sort.matches("-?size");
        Map<String, TopicDetails> allSizes = bySize ? sizes(visit, matching) : Map.of();
        boolean byTraffic = sort.matches("-?(in|out)");
        Map<UUID, Traffic.TopicRates> allRates = byTraffic ? ratesAtOnce(visit, matching) : Map.of();
        Paging<MetadataResponse.Topic> page = Paging.of(visit, sorted(matching, sort, allSizes, allRates));
        Map<String, TopicDetails> sizes = bySize ? allSizes : sizes(visit, page.items());
        Map<String, TopicRules> rules = TopicRules.of(
                visit, page.items().stream().map(MetadataResponse.Topic::name).toList());
        Map<UUID, Traffic.TopicRates> rates = byTraffic ? allRates : rates(visit, page.items());
        Set<Integer> up =
                cluster.brokers().stream().map(MetadataResponse.Broker::nodeId).collect(Collectors.toSet());
        List<Row> rows = page.items().stream()
                .map(topic -> new Row(
                        topic,
                        Replication.of(topic),
                        Replication.outage(topic, up),
                        rules.getOrDefault(topic.name(), TopicRules.UNKNOWN),
                        sizes.get(topic.name()),
                        rates.get(topic.topicId())))
                .toList();
        return visit.page("topics/list", page.with(rows));
    }

    private static Map<String, TopicDetails> sizes(Visit visit, List<MetadataResponse.Topic> topics) {
        return Part.load(() -> new Topics(visit.client()).sizes(topics)).orElse(List.of()).stream()
                .collect(Collectors.toMap(TopicDetails::name, topic -> topic));
    }

    /** A rate needs two readings, so the first request waits for the second one. */
    private static Map<UUID, Traffic.TopicRates> ratesAtOnce(Visit visit, List<MetadataResponse.Topic> topics) {
        Map<UUID, Traffic.TopicRates> rates = rates(visit, topics);
        if (!rates.isEmpty() || topics.isEmpty() || !visit.may().onCluster(Operation.DESCRIBE)) {
            return rates;
        }
        KafkaClient.pause(SECOND_READING_MS);
        return rates(visit, topics);
    }

    private static Map<UUID, Traffic.TopicRates> rates(Visit visit, List<MetadataResponse.Topic> topics) {
        List<UUID> ids = topics.stream().map(MetadataResponse.Topic::topicId).toList();
        // Each set of topics has its own readings, so that two tabs do not spoil each other's.
        TopicThroughput throughput = visit.memory()
                .cached(
                        "throughput of " + Set.copyOf(ids).hashCode(),
                        TopicThroughput.class,
                        READINGS_MAX_AGE,
                        TopicThroughput::new);
        return visit.may()
                .loadWithCluster(
                        Operation.DESCRIBE, () -> throughput.add(System.nanoTime(), Traffic.read(visit.client(), ids)))
                .orElse(Map.of());
    }

    /** Takes the topics in the order of their names, and computes each one's key once. */
    private static List<MetadataResponse.Topic> sorted(
            List<MetadataResponse.Topic> topics,
            String sort,
            Map<String, TopicDetails> sizes,
            Map<UUID, Traffic.TopicRates> rates) {
        long[] keys = IntStream.range(0, topics.size())
                .mapToLong(i -> switch (sort.startsWith("-") ? sort.substring(1) : sort) {
                    case "partitions" -> topics.get(i).partitions().size();
                    case "replicas" -> replicas(topics.get(i));
                    case "size" -> totalBytes(sizes.get(topics.get(i).name()));
                    case "in" ->
                        rounded(rates.get(topics.get(i).topicId()), Traffic.TopicRates::producedBytesPerSecond);
                    case "out" ->
                        rounded(rates.get(topics.get(i).topicId()), Traffic.TopicRates::fetchedBytesPerSecond);
                    case "state" -> Replication.of(topics.get(i)).rank();
                    default -> i;
                })
                .toArray();
        Comparator<Integer> ascending = Comparator.comparingLong(i -> keys[i]);
        return IntStream.range(0, topics.size())
                .boxed()
                .sorted(sort.startsWith("-") ? ascending.reversed() : ascending)
                .map(topics::get)
                .toList();
    }

    /** The fewest replicas of any partition, because one that moves has more for a while. */
    private static int replicas(MetadataResponse.Topic topic) {
        return topic.partitions().stream()
                .mapToInt(partition -> partition.replicaNodes().size())
                .min()
                .orElse(0);
    }

    private static long rounded(Traffic.@Nullable TopicRates rates, ToDoubleFunction<Traffic.TopicRates> direction) {
        return rates == null ? -1 : Math.round(direction.applyAsDouble(rates));
    }

    private static long totalBytes(@Nullable TopicDetails topic) {
        return topic == null ? -1 : Objects.requireNonNullElse(topic.totalBytes(), -1L);
    }

    private static Response create(Visit visit) {
        String name = visit.name("name");
        Map<String, String> settings = settings(visit.text("settings"));
        CreateTopicsResponse.Topic created = new Topics(visit.client())
                .create(
                        name,
                        orDefault(visit.number("partitions", 1, Integer.MAX_VALUE)),
                        orDefault(visit.number("replicas", 1, Short.MAX_VALUE)),
                        settings);
        String warnings = SettingScope.TOPIC.warnings(settings.keySet()).stream()
                .map(warning -> " " + warning + ".")
                .collect(Collectors.joining());
        return visit.done(Links.topic(created.name()), "Created topic " + name + "." + warnings);
    }

    private static @Nullable Integer orDefault(OptionalLong number) {
        return number.isEmpty() ? null : (int) number.getAsLong();
    }

    private static Map<String, String> settings(String text) {
        Map<String, String> settings = new LinkedHashMap<>();
        text.lines().filter(line -> !line.isBlank()).forEach(line -> {
            String[] parts = line.split("=", 2);
            if (parts.length < 2) {
                throw Refusal.badInput("Write each setting as NAME=VALUE on a line of its own, not '" + line + "'.");
            }
            settings.put(parts[0].strip(), parts[1].strip());
        });
        return settings;
    }
}
