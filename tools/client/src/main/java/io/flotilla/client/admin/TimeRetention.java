package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * How old a record's own timestamp may be before a topic deletes the record.
 *
 * @param ms negative if the timestamp does not count
 * @param holders the groups that retention waits for; empty if there are none
 * @param assumed whether the user may not read the topic's settings, so that these are Kafka's defaults
 */
@NullMarked
public record TimeRetention(String topic, long ms, String holders, boolean assumed) {
    private static final long DEFAULT_MS = TimeUnit.DAYS.toMillis(7);

    /** Reads the topic's settings. Throws a {@link ClientException} if no broker answers. */
    public static TimeRetention of(KafkaClient client, String topic) {
        try {
            return of(topic, new Configs(client).values(Configs.Resource.TOPIC, topic));
        } catch (ClientException e) {
            if (e.isDenial()) {
                return new TimeRetention(topic, DEFAULT_MS, "", true);
            }
            throw e;
        }
    }

    static TimeRetention of(String topic, Map<String, String> settings) {
        boolean counts = settings.getOrDefault("cleanup.policy", "delete").contains("delete")
                && !"LogAppendTime".equals(settings.get("message.timestamp.type"));
        long ms = counts
                ? Long.parseLong(settings.getOrDefault("retention.ms", "-1").strip())
                : -1;
        return new TimeRetention(
                topic, ms, settings.getOrDefault("retention.hold.groups", "").strip(), false);
    }

    /** Both times are milliseconds since the epoch. A negative timestamp is none. */
    public boolean hasExpired(long timestamp, long now) {
        return ms >= 0 && timestamp >= 0 && now - timestamp > ms;
    }

    /** Says what happens to expired records, as the end of a sentence about them. */
    public String consequence() {
        String older = "older than the %sretention of topic %s (%s)"
                .formatted(assumed ? "default " : "", topic, Amounts.duration(Duration.ofMillis(ms)));
        if (assumed) {
            return older
                    + ", and this user needs DESCRIBE_CONFIGS to learn the real one; brokers may delete such records within minutes";
        }
        return holders.isEmpty()
                ? older + "; brokers may delete such records within minutes"
                : older + "; brokers keep such records only while they wait for " + holders
                        + " (retention.hold.groups)";
    }
}
