package io.flotilla.cli.topic;

import static io.flotilla.client.usage.TopicExplanation.percent;
import static io.flotilla.client.usage.TopicExplanation.rate;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Table;
import io.flotilla.client.groups.GroupSummary;
import io.flotilla.client.topics.ConsumerRack;
import io.flotilla.client.topics.GrouplessReader;
import io.flotilla.client.topics.TopicUser;
import io.flotilla.client.topics.TopicUsers;
import io.flotilla.client.usage.FrequentKeys;
import io.flotilla.client.usage.PartitionShares;
import io.flotilla.client.usage.ReaderGroups;
import io.flotilla.client.usage.TopicExplanation;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What {@code topic explain} prints.
 *
 * @param now when the brokers answered
 * @param groups with their progress in this topic alone
 * @param keys null exactly if there is a {@code keysProblem}
 */
@NullMarked
record UsageReport(
        String topic,
        Instant now,
        TopicUsers users,
        List<GroupSummary> groups,
        PartitionShares partitions,
        @Nullable FrequentKeys keys,
        @Nullable String keysProblem) {
    private static final int MAX_ROWS = 20;

    void print(PrintWriter out) {
        out.println(TopicExplanation.verdict(topic, users));
        findings().forEach(finding -> out.println(Escapes.line(finding.text())));
        out.println(users.coverage());
        table(
                out,
                List.of("WRITER", "USER", "ADDRESS", "RATE", "BYTES", "LAST USE", "MEAN BATCH", "LAST REFUSAL"),
                users.writers(),
                writer -> Stream.concat(cells(writer), Stream.of(meanBatch(writer), lastRefusal(writer))));
        printReaders(out);
        table(
                out,
                List.of("READER WITHOUT A GROUP", "READS", "LAST FETCH", "PARTITIONS", "OLDEST UNREAD", "LAG"),
                users.groupless(),
                reader -> Stream.of(
                        reader.label(),
                        reader.regular() ? "regularly" : "briefly",
                        reader.lastFetch(),
                        reader.partitions(),
                        reader.oldestUnread(),
                        reader.lag()));
        table(
                out,
                List.of("GROUP", "STATE", "MEMBERS", "LAG"),
                groups.stream()
                        .sorted(Comparator.comparingLong(group -> -Objects.requireNonNullElse(group.lag(), 0L)))
                        .toList(),
                group -> Stream.of(
                        group.id(), group.state(), group.members().size(), Objects.toString(group.lag(), "-")));
        Map<Integer, Double> shares = partitions.shares();
        table(
                out,
                List.of("PARTITION", partitions.recent() ? "RECORDS IN THE LAST HOUR" : "RECORDS", "SHARE"),
                partitions.busiestFirst(),
                each -> Stream.of(each.getKey(), each.getValue(), percent(shares.getOrDefault(each.getKey(), 0.0))));
        printKeys(out);
    }

    private List<TopicExplanation.Finding> findings() {
        return TopicExplanation.findings(topic, users, partitions, keys);
    }

    /** The columns about racks appear only if a reader has one. */
    private void printReaders(PrintWriter out) {
        ReaderGroups groupsOf = new ReaderGroups(groups);
        boolean withRacks =
                users.readers().stream().anyMatch(reader -> !reader.racks().isEmpty());
        List<String> headings =
                new ArrayList<>(List.of("READER", "USER", "ADDRESS", "RATE", "BYTES", "LAST USE", "GROUP"));
        if (withRacks) {
            headings.addAll(List.of("RACK", "ACROSS RACKS"));
        }
        table(out, headings, users.readers(), reader -> {
            List<String> row = new ArrayList<>(cells(reader).toList());
            row.add(orDash(String.join(", ", groupsOf.of(reader))));
            if (withRacks) {
                row.add(orDash(reader.racks().stream().map(ConsumerRack::name).collect(Collectors.joining(", "))));
                row.add(reader.racks().isEmpty() ? "-" : Amounts.bytes(reader.crossRackBytes()));
            }
            return row.stream();
        });
    }

    private void printKeys(PrintWriter out) {
        if (keys == null) {
            out.println();
            out.println(Escapes.text("The keys are missing: " + keysProblem));
        } else if (keys.records() > 0) {
            List<FrequentKeys.Key> repeated =
                    keys.keys().stream().filter(key -> key.records() > 1).toList();
            table(
                    out,
                    List.of("KEY", "SHARE", "PARTITIONS"),
                    repeated,
                    key -> Stream.of(
                            key.label(),
                            percent(key.share()),
                            key.partitions().stream().map(String::valueOf).collect(Collectors.joining(","))));
            out.println();
            out.println("Sampled the keys of " + Amounts.count(keys.records(), "recent record") + "."
                    + (keys.withoutKey() > 0 ? " Without a key: " + keys.withoutKey() + "." : "")
                    + (repeated.isEmpty() && !keys.keys().isEmpty() ? " No key repeats." : ""));
        }
    }

    private static <T> void table(PrintWriter out, List<String> headings, List<T> rows, Function<T, Stream<?>> cells) {
        if (rows.isEmpty()) {
            return;
        }
        Table table = new Table(headings.toArray());
        rows.stream()
                .limit(MAX_ROWS)
                .forEach(row -> table.row(cells.apply(row)
                        .map(cell -> Escapes.line(cell.toString()))
                        .toArray()));
        out.println();
        table.print(out);
        if (rows.size() > MAX_ROWS) {
            out.println("And " + (rows.size() - MAX_ROWS) + " more, which --json lists.");
        }
    }

    private static Stream<String> cells(TopicUser user) {
        TopicUser.Names names = Objects.requireNonNullElse(user.names(), new TopicUser.Names("-", "(others)", "-"));
        return Stream.of(
                orDash(names.clientId()),
                names.user(),
                names.address(),
                rate(user.bytesPerSecond()),
                Amounts.bytes(user.bytes()),
                user.lastUse() + (user.connected() ? "" : ", gone"));
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    private static String meanBatch(TopicUser writer) {
        Long bytes = writer.meanBatchBytes();
        return bytes == null
                ? "-"
                : Amounts.bytes(bytes) + ", " + Amounts.count(writer.records() / writer.batches(), "record");
    }

    private static String lastRefusal(TopicUser writer) {
        TopicUser.Refusal refusal = writer.refusal();
        return refusal == null ? "-" : refusal.error() + ", " + Amounts.duration(refusal.age()) + " ago";
    }

    Map<String, Object> json() {
        ReaderGroups groupsOf = new ReaderGroups(groups);
        Map<Integer, Double> shares = partitions.shares();
        return Json.object(
                "topic", topic,
                "verdict", TopicExplanation.verdict(topic, users),
                "findings",
                        each(findings(), found -> Json.object("kind", Json.name(found.kind()), "text", found.text())),
                "watchedSince", ago(users.watchedByAll()),
                "missingBrokers", users.missing(),
                "writers", each(users.writers(), this::writerJson),
                "readers", each(users.readers(), reader -> readerJson(reader, groupsOf)),
                "readersWithoutGroup", each(users.groupless(), this::grouplessJson),
                "groups", each(groups, UsageReport::groupJson),
                "partitionsCover", partitions.recent() ? "last_hour" : "retained",
                "partitions",
                        each(
                                List.copyOf(partitions.records().keySet()),
                                number -> Json.object(
                                        "partition",
                                        number,
                                        "records",
                                        partitions.records().get(number),
                                        "share",
                                        shares.get(number))),
                "skewedPartition", partitions.skewed().orElse(null),
                "keys", keys == null ? List.of() : each(keys.keys(), UsageReport::keyJson),
                "sample", keys == null ? null : Json.object("records", keys.records(), "withoutKey", keys.withoutKey()),
                "keysProblem", keysProblem);
    }

    private static <T> List<Map<String, Object>> each(List<T> items, Function<T, Map<String, Object>> json) {
        return items.stream().map(json).toList();
    }

    private Map<String, Object> writerJson(TopicUser writer) {
        TopicUser.Refusal refusal = writer.refusal();
        return userJson(
                writer,
                Json.object(
                        "batches", writer.batches(),
                        "records", writer.records(),
                        "meanBatchBytes", writer.meanBatchBytes(),
                        "lastRefusal",
                                refusal == null
                                        ? null
                                        : Json.object(
                                                "error",
                                                refusal.error().name(),
                                                "time",
                                                ago(refusal.age()),
                                                "count",
                                                refusal.count())));
    }

    private Map<String, Object> readerJson(TopicUser reader, ReaderGroups groupsOf) {
        return userJson(
                reader,
                Json.object(
                        "groups", groupsOf.of(reader),
                        "racks", reader.racks().stream().map(ConsumerRack::name).toList(),
                        "crossRackBytes", reader.crossRackBytes()));
    }

    private Map<String, Object> userJson(TopicUser user, Map<String, Object> more) {
        TopicUser.Names names = user.names();
        TopicUser.Throttle throttle = user.throttle();
        Map<String, Object> json = Json.object(
                "user",
                names == null ? null : names.user(),
                "clientId",
                names == null ? null : names.clientId(),
                "address",
                names == null ? null : names.address(),
                "others",
                names == null,
                "connected",
                user.connected(),
                "bytes",
                user.bytes(),
                "bytesPerSecond",
                user.bytesPerSecond(),
                "lastUse",
                ago(user.idle()),
                "lastThrottle",
                throttle == null
                        ? null
                        : Json.object(
                                "quota",
                                throttle.quota(),
                                "entity",
                                throttle.entity(),
                                "value",
                                throttle.value(),
                                "time",
                                ago(throttle.age())));
        json.putAll(more);
        return json;
    }

    private Map<String, Object> grouplessJson(GrouplessReader reader) {
        return Json.object(
                "user", reader.user(),
                "client", reader.client().isEmpty() ? null : reader.client(),
                "regular", reader.regular(),
                "lastFetch", ago(reader.idle()),
                "partitions", reader.partitions(),
                "lag", reader.lag(),
                "lagSeconds", reader.behind().toSeconds());
    }

    private static Map<String, Object> groupJson(GroupSummary group) {
        return Json.object(
                "group",
                group.id(),
                "state",
                group.state(),
                "members",
                group.members().size(),
                "lag",
                group.lag());
    }

    private static Map<String, Object> keyJson(FrequentKeys.Key key) {
        return Json.object(
                "key", key.text(),
                "encoding", Json.name(key.encoding()),
                "records", key.records(),
                "share", key.share(),
                "partitions", key.partitions());
    }

    private @Nullable Instant ago(@Nullable Duration age) {
        return age == null ? null : now.minus(age).truncatedTo(ChronoUnit.MILLIS);
    }
}
