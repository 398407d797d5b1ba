package io.flotilla.broker.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.security.Principal;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ToolClientIds;
import io.flotilla.wire.message.ListReadersResponse.Fetched;
import io.flotilla.wire.message.ListReadersResponse.Fetcher;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FetchPositionsTest implements Clock {
    private static final UUID ORDERS = new UUID(1, 1);

    private final Set<UUID> deleted = new HashSet<>();
    private long now = -Duration.ofMinutes(2).toNanos();
    private final TopicUsage usage =
            new TopicUsage(this, id -> !deleted.contains(id), new UserTraffic(0), new RackTraffic(null, new Metrics()));
    private final FetchPositions positions = usage.positions();

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public long millis() {
        return now / 1_000_000;
    }

    private void fetch(String user, String clientId, int partition, long offset) {
        ConnectionUsage connection = ConnectionUsage.NONE.started(usage, Principal.user(user), clientId, "10.0.0.7");
        connection.readUpTo(ORDERS, partition, offset, now);
        connection.finished();
        connection.retire();
    }

    private void pass(Duration time) {
        now += time.toNanos();
    }

    @Test
    void theRunsOfASparkJobAreOneApplication() {
        Random random = new Random(7);
        for (int run = 1; run <= 500; run++) {
            UUID query = new UUID(random.nextLong(), random.nextLong());
            fetch("etl", "consumer-spark-kafka-source-" + query + "-" + random.nextInt() + "-executor-" + run, 2, run);
            pass(Duration.ofSeconds(30));
        }

        assertThat(positions.fetchers())
                .containsExactly(new Fetcher(
                        "etl",
                        "consumer-spark-kafka-source-executor",
                        ORDERS,
                        250,
                        List.of(new Fetched(2, 500, 30_000))));
    }

    @Test
    void aPositionLastsADay() {
        fetch("etl", "job", 0, 5);
        pass(Duration.ofDays(1));
        assertThat(positions.fetchers()).hasSize(1);
        pass(Duration.ofSeconds(1));
        assertThat(positions.fetchers()).isEmpty();
    }

    @Test
    void aDeletedTopicHasNoPositions() {
        fetch("etl", "job", 0, 5);
        deleted.add(ORDERS);
        assertThat(positions.fetchers()).isEmpty();
    }

    @Test
    void toolsMirrorsAndRestoresAreNoReaders() {
        List.of(ToolClientIds.COMMANDS, ToolClientIds.CONSOLE, "flotilla-mirror", "app-StreamThread-1-restore-consumer")
                .forEach(id -> fetch("etl", id, 0, 5));
        assertThat(positions.fetchers()).isEmpty();
    }

    @Test
    void aGroupAccountsOnlyForItsOwnClientsAndOnlyWhileTheyUseIt() {
        fetch("etl", "billing-1", 0, 5);
        fetch("audit", "billing-1", 0, 5);
        new GroupUse().requested(usage, ApiKey.HEARTBEAT, Principal.user("etl"), "billing-2");
        new GroupUse().requested(usage, ApiKey.METADATA, Principal.user("audit"), "billing-1");
        fetch("etl", "billing-3", 1, 5);
        pass(Duration.ofHours(2));
        assertThat(positions.fetchers()).extracting(Fetcher::user).containsExactly("audit");

        fetch("etl", "billing-1", 0, 9);
        assertThat(positions.fetchers()).extracting(Fetcher::user).containsExactlyInAnyOrder("audit", "etl");
    }

    @Test
    void aFloodOfNamesStaysBoundedAndSparesAJob() {
        Random random = new Random(7);
        for (int i = 0; i < 20_000; i++) {
            String name = random.ints(12, 'g', 'z')
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            fetch("guest", name, 0, 1);
            if (i < 10_000 && i % 100 == 0) {
                fetch("etl", "job", 0, i);
            }
        }

        assertThat(positions.fetchers())
                .hasSizeLessThan(FetchPositions.MAX_PARTITIONS / FetchPositions.ENTRY_WEIGHT)
                .anyMatch(fetcher -> fetcher.user().equals("etl"));
    }
}
