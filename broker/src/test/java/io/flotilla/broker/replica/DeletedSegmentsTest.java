package io.flotilla.broker.replica;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator frees space by deleting files of stopped brokers. */
class DeletedSegmentsTest extends RecoveryFixture {
    @ParameterizedTest
    @ValueSource(strings = {"0{20}.*", "0{20}.*|.*snapshot|partition.metadata"})
    void aSoleReplicaKeepsTheRestAndCanGainReplicas(String deleted) throws IOException {
        cluster.reassign(1);
        cluster.await(() -> !cluster.assignment().isPending());
        List<String> rest = new ArrayList<>(fillSegments(3).subList(2, 9));
        cluster.stop(1);
        delete(1, deleted);

        cluster.start(1);
        cluster.produce(cluster.awaitLeader(), Batches.of("after"));
        cluster.reassign(1, 2, 3);
        cluster.await(() -> !cluster.assignment().isPending());

        rest.add("9:after");
        assertAllHave(rest);
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 2"})
    void replicasGiveUpTheOldestSegmentOnlyIfNoneHasIt(int brokersWithout, int startOffset) throws IOException {
        List<String> records = fillSegments(3);
        cluster.awaitEqualReplicas();
        cluster.stopAll();
        for (int id = 1; id <= brokersWithout; id++) {
            delete(id, "0{20}.log");
        }

        cluster.start(1);
        cluster.start(2);
        cluster.loop.advance(60_000);
        cluster.start(3);
        cluster.await(() -> Stream.of(1, 2, 3).allMatch(id -> cluster.replica(id) != null));

        assertAllHave(records.subList(startOffset, records.size()));
    }

    @Test
    void replicasThatLackDifferentSegmentsKeepAllThatOneHas() throws IOException {
        List<String> records = fillSegments(3);
        cluster.awaitEqualReplicas();
        cluster.stopAll();
        delete(1, "0{19}[024].log");
        delete(2, "0{19}[02].log");
        delete(3, "0{20}.log");

        Stream.of(1, 2, 3).forEach(cluster::start);
        cluster.await(() -> Stream.of(1, 2, 3).allMatch(id -> cluster.replica(id) != null));

        assertAllHave(records.subList(2, records.size()));
    }

    private void delete(int broker, String pattern) throws IOException {
        for (String name : cluster.broker(broker).files.list(LOG)) {
            if (name.matches(pattern)) {
                cluster.broker(broker).files.delete(LOG.resolve(name));
            }
        }
    }
}
