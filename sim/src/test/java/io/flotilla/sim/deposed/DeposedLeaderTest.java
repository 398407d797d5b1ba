package io.flotilla.sim.deposed;

import static io.flotilla.sim.deposed.DeposedCluster.OLD_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.BrokerApis;
import io.flotilla.sim.Seeds;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A broker leads everything and loses its links to its peers, while clients still reach it. Its successors commit newer state. Until it
 * notices, it must give no old answer through any API that promises a fresh one.
 */
class DeposedLeaderTest {
    private static final int ROUND_MS = 250;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final Map<Probe<?>, String> partitionsByProbe = new LinkedHashMap<>();
    private DeposedCluster cluster;

    @Test
    void aLeaderWithoutAnyPeerGivesNoOldAnswer() {
        cluster = new DeposedCluster(/* ownController= */ false);
        List<Subject> subjects = coordinatorsAndPartitions();
        subjects.add(new Controller(cluster));
        assertNoOldAnswer(subjects);
        assertEveryApiIsClassified();
    }

    /** Some requests first catch up with the metadata, which would stop them if that failed too. */
    @Test
    void aLeaderThatStillReachesTheControllerGivesNoOldAnswer() {
        cluster = new DeposedCluster(/* ownController= */ true);
        assertNoOldAnswer(coordinatorsAndPartitions());
    }

    private List<Subject> coordinatorsAndPartitions() {
        return new ArrayList<>(List.of(
                new Groups(cluster),
                new ShareStates(cluster),
                new Transactions(cluster),
                new Partitions.Plain(cluster),
                new Partitions.Linearizable(cluster),
                new Partitions.Letters(cluster),
                new Partitions.Emptied(cluster),
                new Partitions.Queue(cluster),
                new Partitions.Schemas(cluster)));
    }

    private void assertNoOldAnswer(List<Subject> subjects) {
        cluster.moveLeaders();
        subjects.forEach(subject ->
                subject.probes().forEach(probe -> partitionsByProbe.put(probe, subject.partitionFor(probe.api()))));
        assertRealLeadersAnswer(Probe::before);

        List<String> led = cluster.ledBy(OLD_LEADER);
        cluster.cutOff();
        subjects.forEach(Subject::change);
        assertThat(cluster.ledBy(OLD_LEADER))
                .as("what it still believes it leads")
                .isEqualTo(led);

        assertThat(askUntilItNotices()).as("the deposed leader's stale answers").isEmpty();
        assertRealLeadersAnswer(Probe::after);
    }

    private void assertEveryApiIsClassified() {
        List<ApiKey> classified = new ArrayList<>(
                partitionsByProbe.keySet().stream().map(Probe::api).distinct().toList());
        Arrays.stream(Exemption.values()).forEach(exemption -> classified.addAll(exemption.apis));
        assertThat(classified)
                .as("each API needs either a probe or an exemption")
                .doesNotHaveDuplicates()
                .containsAll(BrokerApis.of(cluster.calm.broker(OLD_LEADER).broker()));
    }

    private void assertRealLeadersAnswer(Function<Probe<?>, Object> expected) {
        partitionsByProbe.forEach(
                (probe, partition) -> assertThat(cluster.calm.await(cluster.ask(cluster.leaderOf(partition), probe)))
                        .as("the real leader's answer to %s", probe.api().title())
                        .isEqualTo(expected.apply(probe)));
    }

    /** Sends all probes again and again, and returns the answers that are neither right nor refusals. Other brokers may supply a right one. */
    private Set<String> askUntilItNotices() {
        Set<String> stale = new TreeSet<>();
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (int round = 0; !cluster.ledBy(OLD_LEADER).isEmpty(); round++) {
            assertThat(round).as("rounds until it notices").isLessThan(200);
            for (Probe<?> probe : partitionsByProbe.keySet()) {
                asked.add(cluster.ask(OLD_LEADER, probe).thenAccept(answer -> {
                    if (answer.equals(probe.before()) || !(answer.equals(probe.after()) || isRefusal(answer))) {
                        stale.add(probe.api().title() + ": " + answer);
                    }
                }));
            }
            cluster.calm.run(ROUND_MS);
        }
        asked.forEach(cluster.calm::await);
        return stale;
    }

    /** A broker lists only what it leads, so an empty list claims nothing. */
    private static boolean isRefusal(Object answer) {
        return answer instanceof ErrorCode error ? error.isRetriable() : answer.equals(List.of());
    }
}
