package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.wire.format.FormatGate;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The keys of a group's configuration, and the broker properties that give their defaults and bounds. */
@NullMarked
public final class GroupKeys {
    private static final int INT_MAX = Integer.MAX_VALUE;
    private static final int MAX_TAGS = 20;
    private static final String TAGS_ALLOWED =
            "a comma-separated list of up to " + MAX_TAGS + " different tags, or empty";

    /** A new leader restarts every wait, so longer ones might never end. */
    public static final int MAX_BACKOFF_MS = 15 * 60_000;

    private static final int MAX_DELAY_MS = 7 * 24 * 3_600_000;

    /** Each declaration below adds itself to one of these two maps. They never change once the class is initialized. */
    private static final SortedMap<String, GroupKey<?>> BY_NAME = new TreeMap<>();

    /** DescribeConfigs does not list these, so tools that reconcile or copy settings leave a pause alone. */
    static final SortedMap<String, GroupKey<?>> INTERNAL = new TreeMap<>();

    /** The keys that consumer, share and streams groups have in common. */
    public record Timing(
            GroupKey<Integer> sessionTimeoutMs,
            GroupKey<Integer> heartbeatIntervalMs,
            GroupKey<Integer> assignmentIntervalMs) {}

    public static final Timing CONSUMER = timing("consumer");
    public static final Timing SHARE = timing("share");
    public static final Timing STREAMS = timing("streams");
    public static final List<Timing> TIMINGS = List.of(CONSUMER, SHARE, STREAMS);

    public static final GroupKey<Integer> SHARE_LOCK_DURATION_MS = bounded(
            "share.record.lock.duration.ms",
            new Values(1000, 15_000, 30_000, 60_000, 3_600_000),
            "How long a share consumer holds a record before it is delivered again, in milliseconds.");

    public static final GroupKey<Integer> SHARE_DELIVERY_LIMIT = bounded(
            "share.delivery.count.limit",
            new Values(2, 2, 5, 10, 25),
            "How often a share group delivers a record before it gives up on it.");

    public static final GroupKey<Integer> SHARE_MAX_LOCKS = bounded(
            "share.partition.max.record.locks",
            new Values(100, 100, 2000, 4000, 10_000),
            "Records of one partition that a share group may have in flight.");

    public static final GroupKey<ShareStart> SHARE_START =
            plain(Property.parsed("share.auto.offset.reset", ValueType.STRING, ShareStart.ALLOWED, ShareStart::parse)
                    .byDefault("latest")
                    .doc("Where a share group starts in a partition that it has not read before."));

    public static final GroupKey<String> SHARE_ISOLATION =
            plain(Property.oneOf("share.isolation.level", "read_committed", "read_uncommitted")
                    .byDefault("read_committed")
                    .doc("Whether a share group skips aborted records and waits for open transactions."));

    public static final GroupKey<Boolean> SHARE_RENEW = plain(Property.bool("share.renew.acknowledge.enable")
            .byDefault("true")
            .doc("Whether share consumers may renew their locks."));

    public static final GroupKey<Integer> SHARE_BACKOFF_MS = plain(
            Property.integer("share.redelivery.backoff.ms")
                    .range(0, MAX_BACKOFF_MS)
                    .byDefault("0")
                    .doc(
                            "How long a record waits after its first release or expired lock, in milliseconds. Each further wait doubles."));

    public static final GroupKey<Integer> SHARE_MAX_BACKOFF_MS = plain(Property.integer(
                    "share.redelivery.backoff.max.ms")
            .range(0, MAX_BACKOFF_MS)
            .byDefault(Integer.toString(MAX_BACKOFF_MS))
            .doc("The longest wait before a redelivery, in milliseconds. At least `share.redelivery.backoff.ms`."));

    public static final GroupKey<Integer> SHARE_DELAY_MS = plain(Property.integer("share.delivery.delay.ms")
            .range(0, MAX_DELAY_MS)
            .byDefault("0")
            .doc("How old a batch must be before a share group first delivers it, in milliseconds."));

    public static final GroupKey<String> DEAD_LETTER_TOPIC = plain(
            Property.parsed(
                            "errors.deadletterqueue.topic.name",
                            ValueType.STRING,
                            "a topic name, or empty",
                            text -> text)
                    .byDefault("")
                    .doc(
                            "The topic for records that a share group rejects or gives up on. Naming it needs the right to write to it. If empty, built-in topics keep them."));

    public static final GroupKey<Boolean> DEAD_LETTER_COPY = plain(
            Property.bool("errors.deadletterqueue.copy.record.enable")
                    .byDefault("false")
                    .doc(
                            "Whether a dead letter carries the record's key, value and headers, or only says where the record is. Naming a dead-letter topic sets this to true, unless you set it."));

    public static final GroupKey<String> DEAD_LETTER_AUTHOR = internal(
            Property.parsed("errors.deadletterqueue.copy.author", ValueType.STRING, "a requester", text -> text)
                    .byDefault("")
                    .since(FormatGate.LETTERS_FOLLOW_JOBS)
                    .doc("Who asked for copies in the named dead-letter topic. Only brokers set it."));
    public static final GroupKey<KeptJobs> KEPT_JOBS = plain(
            Property.parsed("share.dead.letters.keep", ValueType.STRING, KeptJobs.ALLOWED, KeptJobs::parse)
                    .byDefault("all")
                    .since(FormatGate.LETTERS_FOLLOW_JOBS)
                    .doc(
                            "Which failed records the built-in dead-letter topics keep for a redrive. `exhausted` discards rejected records, and `none` also those that run out of deliveries."));

    public static final GroupKey<Integer> STREAMS_STANDBYS = standbys();

    public static final GroupKey<Integer> STREAMS_INITIAL_DELAY_MS = initialDelay();

    public static final GroupKey<Integer> STREAMS_WARMUPS = warmups();

    public static final GroupKey<Long> STREAMS_RECOVERY_LAG = withFallback(
            "streams.acceptable.recovery.lag",
            name -> Property.longInteger(name).range(0, Long.MAX_VALUE).byDefault("10000"),
            "How many offsets of its changelogs a warm-up task may lack when it becomes active.");

    public static final GroupKey<Integer> STREAMS_OFFSET_INTERVAL_MS = offsetInterval();

    public static final GroupKey<List<String>> STREAMS_RACK_TAGS = withFallback(
            "streams.rack.aware.assignment.tags",
            name -> Property.parsed(name, ValueType.LIST, TAGS_ALLOWED, GroupKeys::tags)
                    .byDefault(""),
            "The client tags, such as `zone`, whose values should differ between the copies of a task.");

    /** The name of the only assignor of streams groups. */
    public static final String STICKY = "sticky";

    public static final GroupKey<String> STREAMS_ASSIGNOR = plain(Property.oneOf("streams.assignor.name", STICKY)
            .byDefault(STICKY)
            .doc("The assignor of a streams group. Flotilla has one, and loads no others."));

    public static final GroupKey<Boolean> PAUSED = internal(
            Property.bool("paused").byDefault("false").guardsData().doc("Whether the group's members get no records."));

    public static final GroupKey<Long> PAUSED_UNTIL_MS = internal(Property.longInteger("paused.until.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("0")
            .doc("Pauses the group until this time, in milliseconds since the epoch."));

    static {
        // Internal in Kafka too.
        for (String type : List.of("consumer", "share", "streams")) {
            internal(Property.bool(type + ".assignor.offload.enable")
                    .byDefault("true")
                    .doc(Property.NO_EFFECT + "large groups are always assigned in the background."));
        }
    }

    private GroupKeys() {}

    /** Returns all keys by name. */
    public static SortedMap<String, GroupKey<?>> all() {
        return Collections.unmodifiableSortedMap(BY_NAME);
    }

    /** Returns the key that a user may set under this name, or null. */
    public static @Nullable GroupKey<?> find(String name) {
        return BY_NAME.getOrDefault(name, INTERNAL.get(name));
    }

    /** Returns the broker properties that the keys refer to. */
    static List<Property<?>> brokerProperties() {
        return BY_NAME.values().stream()
                .flatMap(key -> Stream.<Property<?>>of(key.fallback(), key.min(), key.max()))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The defaults of a key and its two bounds, between the lowest and highest values that any of the three may have. */
    private record Values(int lowest, int min, int usual, int max, int highest) {
        Property.Draft<Integer> draft(String name, int byDefault) {
            return Property.integer(name).range(lowest, highest).byDefault(Integer.toString(byDefault));
        }
    }

    private static Timing timing(String type) {
        return new Timing(
                bounded(
                        type + ".session.timeout.ms",
                        new Values(1, 45_000, 45_000, 60_000, INT_MAX),
                        "A member of a %s group is removed after this long without a heartbeat, in milliseconds."
                                .formatted(type)),
                bounded(
                        type + ".heartbeat.interval.ms",
                        new Values(1, 5000, 5000, 15_000, INT_MAX),
                        "How often the members of a %s group send a heartbeat, in milliseconds.".formatted(type)),
                bounded(
                        type + ".assignment.interval.ms",
                        new Values(0, 0, 1000, 15_000, INT_MAX),
                        "Shortest time between two assignments of a %s group, in milliseconds.".formatted(type)));
    }

    /** For {@code TYPE.NAME}, the broker has {@code group.TYPE.NAME}, {@code group.TYPE.min.NAME} and {@code group.TYPE.max.NAME}. */
    private static GroupKey<Integer> bounded(String name, Values values, String doc) {
        Property.Draft<Integer> fallback = values.draft("group." + name, values.usual);
        if (name.endsWith(".assignment.interval.ms")) {
            fallback.changeable();
        }
        return listed(
                values.draft(name, values.usual).doc(doc),
                fallback.doc(doc),
                values.draft("group." + name.replaceFirst("\\.", ".min."), values.min)
                        .doc("Lowest `" + name + "` that a group may set."),
                values.draft("group." + name.replaceFirst("\\.", ".max."), values.max)
                        .doc("Highest `" + name + "` that a group may set."));
    }

    private static GroupKey<Integer> standbys() {
        String name = "streams.num.standby.replicas";
        String doc = "Standby copies of each stateful task of a streams group.";
        return listed(
                count(name, 0).doc(doc),
                count("group." + name, 0).doc(doc),
                null,
                count("group.streams.max.standby.replicas", 2).doc("Highest `" + name + "` that a group may set."));
    }

    private static GroupKey<Integer> initialDelay() {
        String name = "streams.initial.rebalance.delay.ms";
        String doc = "How long an empty streams group waits for more members before it assigns tasks, in milliseconds.";
        return listed(count(name, 3000).doc(doc), count("group." + name, 3000).doc(doc), null, null);
    }

    private static GroupKey<Integer> warmups() {
        String name = "streams.num.warmup.replicas";
        String doc = "Tasks of a streams group that may warm up at a time. At 0, tasks move without a warm-up.";
        return listed(
                count(name, 2).doc(doc),
                count("group." + name, 2).doc(doc),
                null,
                count("group.streams.max.warmup.replicas", 20).doc("Highest `" + name + "` that a group may set."));
    }

    private static GroupKey<Integer> offsetInterval() {
        String name = "streams.task.offset.interval.ms";
        String doc = "How often the members of a streams group report how much state they have, in milliseconds.";
        Values values = new Values(1, 15_000, 60_000, INT_MAX, INT_MAX);
        return listed(
                values.draft(name, values.usual).doc(doc),
                values.draft("group." + name, values.usual).doc(doc),
                values.draft("group.streams.min.task.offset.interval.ms", values.min)
                        .doc("Lowest `" + name + "` that a group may set."),
                null);
    }

    private static List<String> tags(String text) {
        List<String> tags = text.isBlank()
                ? List.of()
                : Stream.of(text.split(",", -1)).map(String::trim).toList();
        if (tags.contains("") || tags.size() > MAX_TAGS || Set.copyOf(tags).size() < tags.size()) {
            throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + TAGS_ALLOWED);
        }
        return tags;
    }

    private static <T> GroupKey<T> withFallback(String name, Function<String, Property.Draft<T>> named, String doc) {
        return listed(named.apply(name).doc(doc), named.apply("group." + name).doc(doc), null, null);
    }

    private static Property.Draft<Integer> count(String name, int byDefault) {
        return Property.integer(name).range(0, INT_MAX).byDefault(Integer.toString(byDefault));
    }

    private static <T> GroupKey<T> plain(Property<T> property) {
        return listed(property, null, null, null);
    }

    private static <T> GroupKey<T> listed(
            Property<T> property,
            @Nullable Property<T> fallback,
            @Nullable Property<Integer> min,
            @Nullable Property<Integer> max) {
        GroupKey<T> key = new GroupKey<>(property, fallback, min, max);
        BY_NAME.put(key.name(), key);
        return key;
    }

    private static <T> GroupKey<T> internal(Property<T> property) {
        GroupKey<T> key = new GroupKey<>(property, null, null, null);
        INTERNAL.put(key.name(), key);
        return key;
    }
}
