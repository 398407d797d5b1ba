package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.BrokerTestHooks;
import io.flotilla.broker.replica.Rules;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.sim.RestorePlan.Copies;
import io.flotilla.sim.RestorePlan.Store;
import io.flotilla.sim.RestorePlan.Undo;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.StopReason;
import io.flotilla.sim.world.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A broker that stops for a reason that no injected fault explains fails the run. */
class UnexpectedStopTest {
    private static final String UNEXPLAINED = "stops for a reason that no fault explains";
    private static final Set<Fault> KILLS = Set.of(Fault.KILL);

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    /** Each kind of simulation, with a restart during its faults or its recovery, where other stops may be expected. */
    enum Kind {
        GENERAL(4, variant -> Simulation.run(new SimOptions(1, 3, KILLS, 20, false, false, false, KILLS), variant)),
        MIRROR(4, variant -> Simulation.run(new SimOptions(1, 3, KILLS, 20, false).withMirror(), variant)),
        RECOVERY(
                7, variant -> RecoverySimulation.run(Seeds.options(1), variant, RecoverySimulation.Loss.WITH_METADATA)),
        REBUILD(6, variant -> RebuildSimulation.run(Seeds.options(1), variant, Map.of())),
        RESTORE(
                4,
                variant -> RestoreSimulation.run(
                        Seeds.options(1),
                        variant,
                        new RestorePlan(3, Copies.DISTANT_SNAPSHOTS, Store.NOTHING, false, Undo.NEVER))),
        LOST_CLUSTER(
                2,
                variant -> LostClusterSimulation.run(
                                Seeds.options(1), variant, new LostClusterSimulation.Plan(1, Store.BACKUPS, false))
                        .result()),
        FAILOVER(
                3,
                variant -> FailoverSimulation.run(
                        Seeds.options(1),
                        variant,
                        new FailoverPlan(1, 1, 4_096, 20, true, FailoverPlan.Crash.BEFORE_THE_FAILOVER),
                        FailoverSimulation.Switch.FAILOVER));

        final int start;
        final Function<Variant, SimResult> run;

        Kind(int start, Function<Variant, SimResult> run) {
            this.start = start;
            this.run = run;
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @EnumSource
    void failsEachKindOfSimulation(Kind kind) {
        assertThat(kind.run.apply(stoppingFromStart(kind.start)).failure()).hasMessageContaining(UNEXPLAINED);
    }

    @Test
    void anotherFaultOrExpectedStopDoesNotExplainIt() {
        CalmCluster cluster = new CalmCluster();
        cluster.runAs(stoppingFromStart(4));
        cluster.start(3);
        SimBroker broker = cluster.broker(1);
        broker.kill();
        broker.disk().restore(broker.disk().copy());
        broker.expectStop(StopReason.SUPERSEDED_METADATA);
        broker.onDecommission(() -> true, () -> {});
        broker.start();
        broker.disk().fill(0);
        broker.disk().makeRoom();

        assertThatThrownBy(() -> cluster.run(10_000)).hasMessageContaining(UNEXPLAINED);
    }

    @Test
    void anInjectedDiskFailureExplainsAStop() {
        CalmCluster cluster = new CalmCluster();
        cluster.start(3);
        SimBroker broker = cluster.broker(1);
        broker.disk().failNextChange(() -> -1); // This draws a sync.
        cluster.broker(2).kill();
        cluster.broker(2).start(); // Its registration is a write.

        cluster.runUntil(() -> !broker.isRunning());
        assertThat(cluster.world.excuses()).containsExactly(Excuse.DISK_FAILURE);
    }

    /** From the process with this number on, counted from 1, brokers stop after they have registered, although their disks are healthy. */
    private static Variant stoppingFromStart(int number) {
        AtomicInteger starts = new AtomicInteger();
        return new Variant(
                Rules.ALL, disk -> starts.incrementAndGet() >= number ? withBug(disk) : disk, Variant.SAFE_DRIFT);
    }

    private static FileSystem withBug(FileSystem disk) {
        return new WrappedFileSystem(disk) {
            @Override
            public boolean exists(Path path) throws IOException {
                // Only when it reconciles its logs with the metadata; earlier, the start itself would fail.
                if (path.endsWith("registered")
                        && StackWalker.getInstance()
                                .walk(frames -> frames.noneMatch(
                                        frame -> frame.getClassName().equals(BrokerTestHooks.class.getName())))) {
                    throw new IllegalStateException("a bug in the broker");
                }
                return files.exists(path);
            }
        };
    }
}
