package io.flotilla.console.topics;

import io.flotilla.client.groups.GroupSummary;
import io.flotilla.client.topics.GrouplessReader;
import io.flotilla.client.topics.TopicUser;
import io.flotilla.client.topics.TopicUsers;
import io.flotilla.client.usage.ReaderGroups;
import io.flotilla.client.usage.TopicExplanation;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who writes to a topic and who reads it, as boxes on both sides of the topic. A line joins each box to the topic, and its width shows
 * the rate. Immutable.
 *
 * @param coverage says since when the brokers have watched
 */
public record UsagePicture(
        String verdict, String coverage, List<Box> writers, List<Box> readers, List<GrouplessReader> groupless) {
    /** In pixels, as in the style sheet. */
    public static final int ROW_HEIGHT = 60;

    private static final int MAX_BOXES = 6;
    private static final double MIN_LINE_WIDTH = 1.5;
    private static final double MAX_LINE_WIDTH = 12;

    /**
     * A client, the members of a group, or all clients that do not fit.
     *
     * @param group null unless the box stands for one
     * @param problem a recent refusal or pause; empty without one
     */
    public record Box(
            String name,
            String detail,
            @Nullable String group,
            long bytesPerSecond,
            boolean current,
            String lastUse,
            String problem) {
        /** Returns the rate, or for an idle box its last use. */
        public String activity() {
            return current ? TopicExplanation.rate(bytesPerSecond) : lastUse;
        }
    }

    static UsagePicture of(String topic, TopicUsers users, List<GroupSummary> groups) {
        return new UsagePicture(
                TopicExplanation.verdict(topic, users),
                users.coverage(),
                boxes(users.writers(), writer -> List.of()),
                boxes(users.readers(), new ReaderGroups(groups)::of),
                users.groupless());
    }

    private static List<Box> boxes(List<TopicUser> users, Function<TopicUser, List<String>> groupsOf) {
        record Key(@Nullable String group, TopicUser.@Nullable Names client) {}
        Map<Key, List<TopicUser>> merged = new LinkedHashMap<>();
        for (TopicUser user : users) {
            List<String> groups = groupsOf.apply(user);
            Key key = groups.size() == 1 ? new Key(groups.get(0), null) : new Key(null, user.names());
            merged.computeIfAbsent(key, first -> new ArrayList<>()).add(user);
        }
        List<Map.Entry<Key, List<TopicUser>>> ranked = merged.entrySet().stream()
                .sorted(Comparator.comparing((Map.Entry<Key, List<TopicUser>> entry) ->
                                entry.getValue().get(0).names() == null)
                        .thenComparing(entry -> entry.getValue().stream().noneMatch(TopicUser::isCurrent))
                        .thenComparingLong(entry -> -entry.getValue().stream()
                                .mapToLong(TopicUser::bytes)
                                .sum()))
                .toList();
        int shown = ranked.size() <= MAX_BOXES ? ranked.size() : MAX_BOXES - 1;
        List<TopicUser> rest = ranked.stream()
                .skip(shown)
                .flatMap(entry -> entry.getValue().stream())
                .toList();
        return Stream.concat(
                        ranked.stream()
                                .limit(shown)
                                .map(entry -> named(entry.getKey().group(), entry.getValue())),
                        rest.isEmpty() ? Stream.empty() : Stream.of(others(rest)))
                .toList();
    }

    private static Box named(@Nullable String group, List<TopicUser> users) {
        TopicUser first = users.get(0);
        TopicUser.Names names = first.names();
        if (names == null) {
            return others(users);
        }
        if (group != null) {
            return box(
                    group, "group of " + (users.size() == 1 ? first.label() : users.size() + " clients"), group, users);
        }
        return box(
                names.clientId().isEmpty() ? "No client id" : names.clientId(),
                names.user() + " at " + names.address(),
                null,
                users);
    }

    private static Box others(List<TopicUser> users) {
        boolean counted = users.stream().allMatch(user -> user.names() != null);
        return box("Other clients", counted ? Amounts.count(users.size(), "client") : "too many to list", null, users);
    }

    private static Box box(String name, String detail, @Nullable String group, List<TopicUser> users) {
        TopicUser latest =
                users.stream().min(Comparator.comparing(TopicUser::idle)).orElseThrow();
        String problem = users.stream()
                .map(user -> TopicExplanation.refusal(user).or(() -> TopicExplanation.throttle(user)))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse("");
        return new Box(name, detail, group, rate(users), latest.isCurrent(), latest.lastUse(), problem);
    }

    private static long rate(List<TopicUser> users) {
        return users.stream().mapToLong(TopicUser::bytesPerSecond).sum();
    }

    public boolean isEmpty() {
        return writers.isEmpty() && readers.isEmpty();
    }

    /** Returns the boxes with a problem. */
    public List<Box> troubled() {
        return Stream.concat(writers.stream(), readers.stream())
                .filter(box -> !box.problem().isEmpty())
                .toList();
    }

    /** In pixels. Both sides share a scale, which is a square root so that slow clients differ too. */
    public double lineWidth(Box box) {
        long fastest = Stream.concat(writers.stream(), readers.stream())
                .mapToLong(Box::bytesPerSecond)
                .reduce(1, Math::max);
        double share = Math.sqrt((double) box.bytesPerSecond() / fastest);
        return Math.round(10 * (MIN_LINE_WIDTH + (MAX_LINE_WIDTH - MIN_LINE_WIDTH) * share)) / 10.0;
    }

    /** Returns the SVG path from a row at x = 0 to the topic at x = 100, which lies at half the height. */
    public static String line(int row, int rows) {
        int from = row * ROW_HEIGHT + ROW_HEIGHT / 2;
        int to = rows * ROW_HEIGHT / 2 + (2 * row + 1 - rows) * 3;
        return "M0 " + from + "C50 " + from + " 50 " + to + " 100 " + to;
    }
}
