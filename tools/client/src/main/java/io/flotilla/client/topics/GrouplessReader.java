package io.flotilla.client.topics;

import io.flotilla.wire.message.DescribeTopicUsageResponse.ReaderLag;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * How far a reader without a group, such as a Spark job, is behind in a topic. Brokers keep it for a day after its last fetch.
 *
 * @param client for a reader without a login, its client id without UUIDs and numbers; otherwise empty
 * @param regular whether it has fetched in ten different minutes, as a job does. Only such a reader raises an alert.
 * @param idle since its last fetch
 * @param partitions how many it has fetched; the lag covers only those
 * @param lag in records
 * @param behind the age of the oldest record that it has yet to fetch
 */
@NullMarked
public record GrouplessReader(
        String user, String client, boolean regular, Duration idle, int partitions, long lag, Duration behind) {
    static GrouplessReader of(ReaderLag lag) {
        return new GrouplessReader(
                lag.user(),
                lag.client(),
                lag.regular(),
                Duration.ofMillis(lag.idleMs()),
                lag.partitions(),
                lag.records(),
                Duration.ofSeconds(lag.seconds()));
    }

    /** Returns a text such as {@code etl}, or {@code rdkafka (ANONYMOUS)}. */
    public String label() {
        return client.isEmpty() ? user : client + " (" + user + ")";
    }

    /** Returns a text such as {@code 3 min ago}. */
    public String lastFetch() {
        return Amounts.duration(idle) + " ago";
    }

    /** Returns a text such as {@code 12 min}, or a dash without lag. */
    public String oldestUnread() {
        return lag == 0 ? "-" : Amounts.duration(behind);
    }
}
