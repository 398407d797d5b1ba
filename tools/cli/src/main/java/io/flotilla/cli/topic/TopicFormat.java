package io.flotilla.cli.topic;

import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.mirror.MirrorStage;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.wire.text.Amounts;
import io.flotilla.wire.text.Uuids;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Prints a topic, with the settings that are its own, for people or for programs.
 *
 * @param settings null if the user may not read them
 */
@NullMarked
record TopicFormat(
        TopicDetails topic,
        @Nullable List<Configs.Setting> settings,
        Mirrors.@Nullable Origin origin,
        @Nullable IcebergTable table) {
    void print(PrintWriter out) {
        out.printf(
                "Topic %s  id %s  partitions %d  replication factor %d%n",
                topic.name(), id(), topic.partitions().size(), topic.replicationFactor());
        if (origin != null && origin.stage() != MirrorStage.PROMOTED) {
            out.printf(
                    "Mirror of cluster %s through link %s, %s; it refuses writes%n",
                    Escapes.line(origin.sourceClusterId()),
                    origin.link(),
                    origin.stage().label());
        }
        if (topic.isTiered()) {
            out.printf(
                    "Tiered: %s in total, %s on local disk, %s in the object store%n",
                    size(topic.totalBytes()), size(topic.bytes()), size(topic.remoteBytes()));
        }
        if (table != null) {
            print(out, table);
        }
        ownSettings().forEach((name, value) -> out.printf("Config %s=%s%n", name, value));
        partitions("none").print(out, false);
    }

    static void print(PrintWriter out, IcebergTable table) {
        out.printf("Iceberg table %s: %s%n", table.name(), table.lag());
        if (table.problem() != null) {
            out.println("  Delayed: " + Escapes.line(table.problem()));
        }
        if (table.gap() != null) {
            out.println("  Gap: " + table.gap());
        }
        if (table.errors() != null) {
            out.println("  Error rows: " + table.errors());
        }
        if (table.upkeepProblem() != null) {
            out.println("  Upkeep delayed: " + Escapes.line(table.upkeepProblem()));
        }
    }

    static Map<String, Object> fields(IcebergTable table) {
        return Json.object(
                "table", table.name(),
                "lagRecords", table.lagRecords(),
                "lagMs", table.lagMs(),
                "skippedOffsets", table.skippedOffsets(),
                "problem", table.problem(),
                "errorRows", table.errorRows(),
                "upkeepProblem", table.upkeepProblem());
    }

    Map<String, Object> fields() {
        Map<String, Object> json = Json.object(
                "topic", topic.name(),
                "id", id(),
                "internal", topic.internal(),
                "replicationFactor", topic.replicationFactor(),
                "bytes", topic.bytes(),
                "tiered", topic.isTiered(),
                "remoteBytes", topic.remoteBytes(),
                "totalBytes", topic.totalBytes(),
                "configs", settings == null ? null : ownSettings(),
                "partitions", partitions(null).rows());
        if (origin != null) {
            json.put(
                    "mirror",
                    Json.object(
                            "link", origin.link(),
                            "sourceCluster", origin.sourceClusterId(),
                            "stage", Json.name(origin.stage())));
        }
        if (table != null) {
            json.put("iceberg", fields(table));
        }
        return json;
    }

    private Map<String, @Nullable String> ownSettings() {
        Map<String, @Nullable String> own = new TreeMap<>();
        if (settings != null) {
            settings.stream().filter(Configs.Setting::own).forEach(setting -> own.put(setting.name(), setting.value()));
        }
        return own;
    }

    private Listing partitions(@Nullable String noLeader) {
        Listing listing = new Listing(
                "partition",
                "leader",
                "epoch",
                "replicas",
                "inSync",
                "start",
                "end",
                "bytes",
                "remoteBytes",
                "totalBytes");
        for (TopicDetails.Partition partition : topic.partitions()) {
            listing.row(
                    partition.number(),
                    partition.leader() == null ? noLeader : partition.leader(),
                    partition.leaderEpoch(),
                    partition.replicas(),
                    partition.inSync(),
                    partition.start(),
                    partition.end(),
                    partition.bytes(),
                    partition.remoteBytes(),
                    partition.totalBytes());
        }
        return topic.isTiered() ? listing : listing.without("remoteBytes").without("totalBytes");
    }

    private static String size(@Nullable Long bytes) {
        return bytes == null ? "unknown" : Amounts.bytes(bytes);
    }

    /** Lists topics with their sizes. A table has the columns of tiered storage only if a topic uses it. */
    static Listing listing(List<TopicDetails> topics, boolean json) {
        Listing listing =
                new Listing("topic", "partitions", "replicationFactor", "bytes", "tiered", "remoteBytes", "totalBytes");
        for (TopicDetails topic : topics) {
            listing.row(
                    topic.name(),
                    topic.partitions().size(),
                    topic.replicationFactor(),
                    topic.bytes(),
                    json ? topic.isTiered() : topic.isTiered() ? "yes" : "no",
                    topic.remoteBytes(),
                    topic.totalBytes());
        }
        return json || topics.stream().anyMatch(TopicDetails::isTiered)
                ? listing
                : listing.without("tiered").without("remoteBytes").without("totalBytes");
    }

    private String id() {
        return Uuids.text(topic.id());
    }
}
