package io.flotilla.client.preview;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What tells a user which cluster an action reaches.
 *
 * @param profile the command's profile; null without one, and in the console
 * @param address the one that the user gave, or else a broker's
 */
public record ClusterName(@Nullable String profile, String id, String address) {
    /** Asks the cluster for its id, and takes the address of its lowest broker. It never fails: a cluster without metadata needs a name for its recovery. */
    public static ClusterName of(KafkaClient client) {
        MetadataResponse cluster;
        try {
            cluster = client.metadata(List.of(), false);
        } catch (ClientException e) {
            return new ClusterName(null, "unknown", "an unknown address");
        }
        String address = cluster.brokers().stream()
                .min(Comparator.comparingInt(MetadataResponse.Broker::nodeId))
                .map(broker -> new HostPort(broker.host(), broker.port()).toString())
                .orElse("an unknown address");
        return new ClusterName(null, Objects.requireNonNullElse(cluster.clusterId(), "unknown"), address);
    }

    /** Returns the short name, for a heading: the profile, or else the id. */
    public String name() {
        return profile == null ? id : profile;
    }

    /** Returns a text such as {@code prod (id Xy3, at kafka-1:9092)}. */
    @Override
    public String toString() {
        return name() + " (" + (profile == null ? "" : "id " + id + ", ") + "at " + address + ")";
    }
}
