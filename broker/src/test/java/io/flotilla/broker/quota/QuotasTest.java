package io.flotilla.broker.quota;

import static io.flotilla.broker.quota.QuotaEntity.DEFAULT;
import static io.flotilla.broker.quota.QuotaKey.FETCH;
import static io.flotilla.broker.quota.QuotaKey.PRODUCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.security.Principal;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which quota applies to a client, and who shares it. */
class QuotasTest {
    private static final Principal ALICE = Principal.user("alice");

    private final TestLoop loop = new TestLoop();
    private final TestQuotas test = new TestQuotas(loop);
    private final Quotas quotas = test.quotas;

    private static QuotaEntity entity(String user, String clientId) {
        return new QuotaEntity(user, clientId, null);
    }

    private long produce(String user, String clientId, long bytes) {
        return quotas.of(Principal.user(user), clientId).record(PRODUCE, bytes);
    }

    @Test
    void theMostSpecificEntityWinsInKafkasOrder() {
        List<QuotaEntity> order = List.of(
                entity("alice", "app"),
                entity("alice", DEFAULT),
                entity("alice", null),
                entity(DEFAULT, "app"),
                entity(DEFAULT, DEFAULT),
                entity(DEFAULT, null),
                entity(null, "app"),
                entity(null, DEFAULT));
        test.set(entity("bob", null), FETCH, 1);
        test.set(entity("alice", "other"), FETCH, 1);
        for (int i = 0; i < order.size(); i++) {
            test.set(order.get(i), FETCH, 100 + i);
        }
        for (int i = 0; i < order.size(); i++) {
            assertThat(quotas.fetchBytes(ALICE, "app", 1))
                    .as("%s", order.get(i))
                    .isEqualTo(100 + i);
            test.remove(order.get(i), FETCH);
        }
        assertThat(quotas.fetchBytes(ALICE, "app", 1)).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void eachKeyHasItsOwnPrecedence() {
        test.set(entity("alice", "app"), PRODUCE, 1);
        test.set(entity(null, DEFAULT), FETCH, 7);
        assertThat(quotas.fetchBytes(ALICE, "app", 1)).isEqualTo(7);
        assertThat(quotas.fetchBytes(ALICE, null, 1)).isEqualTo(7);
    }

    @Test
    void aDefaultUserQuotaIsSharedByAUsersClientsButNotBetweenUsers() {
        test.set(entity(DEFAULT, null), PRODUCE, 1000);
        assertThat(produce("alice", "a", 1000)).isZero();
        assertThat(produce("alice", "b", 1000)).isEqualTo(1000);
        assertThat(produce("bob", "a", 1000)).isZero();
    }

    @Test
    void aClientIdQuotaIsSharedBetweenUsers() {
        test.set(entity(null, DEFAULT), PRODUCE, 1000);
        assertThat(produce("alice", "a", 1000)).isZero();
        assertThat(produce("bob", "a", 1000)).isEqualTo(1000);
        assertThat(produce("alice", "b", 1000)).isZero();
    }

    @Test
    void aChangedQuotaForgivesTheDebtAndAnUnrelatedChangeDoesNot() {
        test.set(entity("alice", null), PRODUCE, 1);
        assertThat(produce("alice", "a", 1001)).isEqualTo(1_000_000);
        test.set(entity("bob", null), PRODUCE, 1);
        assertThat(produce("alice", "a", 0)).isEqualTo(1_000_000);
        test.set(entity("alice", null), PRODUCE, 2);
        test.set(entity("alice", null), PRODUCE, 1);
        assertThat(produce("alice", "a", 1)).isZero();
    }

    /** Each consumer fetches all it may, pauses as told, and then needs its round trip. Only the first has large batches. */
    @ParameterizedTest
    @CsvSource({"2, 100, 1, 0.4", "2, 400, 1, 0.3", "20, 10, 1, 0.035", "2, 100, 5000, 0.08"})
    void consumersAtAnyDistanceShareAQuota(int consumers, int msApart, int firstsBatchBytes, double minShare) {
        test.set(entity("alice", null), FETCH, 1000);
        long[] fetched = new long[consumers];
        long[] nextFetchMs = new long[consumers];
        for (int ms = 0; ms < 100_000; ms++) {
            for (int i = 0; i < consumers; i++) {
                if (nextFetchMs[i] <= ms) {
                    int allowed = quotas.fetchBytes(ALICE, "app", i);
                    int bytes = i == 0 && allowed > 0 ? Math.max(allowed, firstsBatchBytes) : allowed;
                    fetched[i] += bytes;
                    nextFetchMs[i] = ms + quotas.of(ALICE, "app").record(FETCH, bytes) + (long) i * msApart;
                }
            }
            loop.advance(1);
        }
        assertThat(LongStream.of(fetched).sum()).isBetween(95_000L, 110_000L);
        assertThat(LongStream.of(fetched)).allMatch(bytes -> bytes >= minShare * 100_000);
    }

    @Test
    void reconnectingEvadesNoPauseAndTheSharesOfClosedConnectionsExpire() {
        test.set(entity("alice", null), FETCH, 1000);
        quotas.of(ALICE, "app").record(FETCH, 2000);
        for (int connection = 1; connection <= 10; connection++) {
            assertThat(quotas.fetchBytes(ALICE, "app", connection)).isZero();
        }
        quotas.of(ALICE, "app").record(FETCH, 60_000);
        assertThat(quotas.fetchBytes(ALICE, "app", 1)).isEqualTo(100);
        loop.advance(20_000);
        assertThat(quotas.fetchBytes(ALICE, "app", 1)).isEqualTo(1000);
    }

    @Test
    void brokersHaveNoQuota() {
        test.set(entity(DEFAULT, null), PRODUCE, 1);
        assertThat(quotas.of(Principal.BROKER, "a").record(PRODUCE, 1000)).isZero();
    }

    @Test
    void inventedClientIdsShareABucketAndIdleBucketsExpire() {
        test.set(entity(null, DEFAULT), PRODUCE, 1000);
        assertThat(produce("alice", "debtor", 61_000)).isEqualTo(60_000);
        long pauseMs = 0;
        for (int i = 0; i < Buckets.MAX_BUCKETS + 10; i++) {
            pauseMs = produce("alice", "id-" + i, 1000);
        }
        assertThat(pauseMs).isPositive();
        assertThat(quotas.buckets().size()).isEqualTo(Buckets.MAX_BUCKETS + 1);

        loop.advance(20_000);
        produce("alice", "new", 1);
        assertThat(quotas.buckets().size()).isEqualTo(2);
        assertThat(produce("alice", "debtor", 0)).isEqualTo(40_000);
    }

    @Test
    void aStallOfTheProcessCostsAClientAtMostTenWindows() {
        test.set(entity("alice", null), QuotaKey.REQUEST, 1);
        ClientQuota client = quotas.of(ALICE, "a");
        assertThat(client.recordRequestTime(60_000_000_000L)).isEqualTo(1000);
        loop.advance(10_000);
        assertThat(client.recordRequestTime(0)).isZero();
    }
}
