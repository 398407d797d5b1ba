package io.flotilla.client.topics;

import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeTopicUsageResponse;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client that writes to a topic, or one that reads it, summed over its connections to all brokers. Clients choose most of the names.
 *
 * @param names null for the sum of the clients that the brokers no longer list one by one
 * @param bytes of records, since the brokers started
 * @param bytesPerSecond over the last 30 to 60 s
 * @param batches a writer's accepted batches, which hold {@code records}
 * @param idle since the last use; a reader that waits for records uses the topic
 * @param racks that a reader has named
 * @param crossRackBytes the part of {@code bytes} that brokers outside the reader's rack served
 */
public record TopicUser(
        @Nullable Names names,
        boolean connected,
        long bytes,
        long bytesPerSecond,
        long batches,
        long records,
        Duration idle,
        @Nullable Refusal refusal,
        @Nullable Throttle throttle,
        List<ConsumerRack> racks,
        long crossRackBytes) {
    private static final long CURRENT_SECONDS = 60;

    /** What tells clients apart. The address has no port. */
    public record Names(String user, String clientId, String address) {}

    /** A writer's last refused batch, and how many the brokers have refused in all. */
    public record Refusal(ErrorCode error, Duration age, long count) {}

    /**
     * The last pause that a quota imposed.
     *
     * @param quota such as {@code consumer_byte_rate}
     * @param entity where the quota is set, such as {@code user=alice}
     */
    public record Throttle(String quota, String entity, double value, Duration age) {}

    static TopicUser of(DescribeTopicUsageResponse.Client client, List<String> brokerRacks) {
        var throttle = client.throttle();
        return new TopicUser(
                client.others() ? null : new Names(client.user(), client.clientId(), client.address()),
                client.connected(),
                client.bytes(),
                client.bytesPerSecond(),
                client.batches(),
                client.records(),
                Duration.ofMillis(client.idleMs()),
                client.refusals() == 0
                        ? null
                        : new Refusal(
                                ErrorCode.of(client.refusalCode()),
                                Duration.ofMillis(client.refusalAgeMs()),
                                client.refusals()),
                throttle == null
                        ? null
                        : new Throttle(
                                throttle.quota(),
                                throttle.entity(),
                                throttle.value(),
                                Duration.ofMillis(throttle.ageMs())),
                client.rack().isEmpty() ? List.of() : List.of(rack(client, brokerRacks)),
                client.crossRack() ? client.bytes() : 0);
    }

    private static ConsumerRack rack(DescribeTopicUsageResponse.Client reader, List<String> brokerRacks) {
        return new ConsumerRack(
                reader.rack(),
                Duration.ofMillis(reader.idleMs()).toSeconds() <= CURRENT_SECONDS,
                reader.bytesPerSecond(),
                reader.crossRack() ? reader.bytesPerSecond() : 0,
                brokerRacks);
    }

    /** Adds another broker's view of the same client. */
    TopicUser plus(TopicUser other) {
        return new TopicUser(
                names,
                connected || other.connected,
                bytes + other.bytes,
                bytesPerSecond + other.bytesPerSecond,
                batches + other.batches,
                records + other.records,
                idle.compareTo(other.idle) <= 0 ? idle : other.idle,
                sum(refusal, other.refusal),
                latest(throttle, other.throttle),
                ConsumerRack.sum(racks, other.racks),
                crossRackBytes + other.crossRackBytes);
    }

    private static @Nullable Refusal sum(@Nullable Refusal one, @Nullable Refusal other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        Refusal last = one.age.compareTo(other.age) <= 0 ? one : other;
        return new Refusal(last.error, last.age, one.count + other.count);
    }

    private static @Nullable Throttle latest(@Nullable Throttle one, @Nullable Throttle other) {
        return one == null || (other != null && other.age.compareTo(one.age) < 0) ? other : one;
    }

    /** Whether it used the topic in the last minute, which is also what rates cover. */
    public boolean isCurrent() {
        return idle.toSeconds() <= CURRENT_SECONDS;
    }

    /** Null without an accepted batch. */
    public @Nullable Long meanBatchBytes() {
        return batches == 0 ? null : bytes / batches;
    }

    /** Returns a text such as {@code checkout (alice at 10.0.0.7)}. */
    public String label() {
        return names == null
                ? "other clients"
                : "%s (%s at %s)"
                        .formatted(
                                names.clientId.isEmpty() ? "a client without an id" : names.clientId,
                                names.user,
                                names.address);
    }

    /** Returns a text such as {@code 3 min ago}. */
    public String lastUse() {
        return Amounts.duration(idle) + " ago";
    }
}
