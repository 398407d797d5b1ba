package io.flotilla.itests.soak;

import static io.flotilla.itests.soak.load.Load.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.itests.chaos.FaultKind;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.soak.load.Journal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The script of a soak, as a program for a {@link Sandbox}: {@code SoakRun DIRECTORY SEED MINUTES PREVIOUS_CLASS_PATH}. The cluster starts
 * on the previous release, upgrades, gains a broker and loses one, and then takes rounds of all faults for so many minutes. Exit
 * code 0 is a run without a violation.
 */
final class SoakRun {
    private static final int LEAVING_BROKER = 2;

    /** They keep their processes during the rounds, because a restart would hide a leak. */
    private static final List<Integer> WITNESSES = List.of(1, Deployment.SPARE_BROKER);

    private static final List<FaultKind> DURING_UPGRADE =
            List.of(FaultKind.KILL, FaultKind.PAUSE, FaultKind.ISOLATE, FaultKind.CUT_OFF, FaultKind.MUTE);

    private final Journal journal;
    private final Deployment deployment;
    private final ProcessCluster cluster;
    private final Loads loads;
    private final Faults faults;
    private final Levels levels;

    private SoakRun(Journal journal, Deployment deployment, long seed) {
        this.journal = journal;
        this.deployment = deployment;
        this.cluster = deployment.primary();
        this.loads = new Loads(journal, deployment);
        this.faults = new Faults(journal, deployment, loads, new Random(seed));
        this.levels = new Levels(journal, deployment, WITNESSES);
    }

    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        Journal journal = new Journal(directory);
        journal.attempt(
                "the run",
                () -> new SoakRun(journal, new Deployment(directory), Long.parseLong(args[1]))
                        .run(new Release(args[3]), Duration.ofMinutes(Long.parseLong(args[2]))));
        // Clients that hang must not keep it running. All other processes end with the sandbox.
        Runtime.getRuntime().halt(journal.conclude() ? 0 : 1);
    }

    private void run(Release previous, Duration length) throws Exception {
        deployment.start(previous);
        loads.startWithPreviousRelease();
        loads.awaitProgress();
        journal.say("the previous release serves all clients");
        upgrade();
        loads.startNewFeatures();
        loads.awaitProgress();
        journal.say("the features of the new format work");
        faults.strike(FaultKind.KILL_ALL);
        faults.restartStandby();
        replaceBroker();
        faults.spare(WITNESSES);
        playRounds(length);
        check();
    }

    /** Plays one whole round, and then further faults until the samples span this length. */
    private void playRounds(Duration length) throws Exception {
        for (boolean isFirst = true; ; isFirst = false) {
            for (Journal.Step fault : faults.round()) {
                if (!isFirst && levels.span().compareTo(length) >= 0) {
                    return;
                }
                fault.run();
                levels.sample();
            }
        }
    }

    private void upgrade() throws Exception {
        List<Integer> brokers = cluster.running();
        for (int i = 0; i < brokers.size(); i++) {
            int id = brokers.get(i);
            faults.strike(DURING_UPGRADE.get(i));
            journal.say("upgrade broker " + id);
            assertThat(cluster.stop(id)).as("exit code of broker %d", id).isZero();
            faults.checkLogs();
            deployment.startBroker(id, Release.PRESENT);
            cluster.awaitReady();
        }
        for (int id : brokers) {
            Await.until(
                    PATIENCE,
                    () -> "broker " + id + " has the newest format version",
                    () -> deployment.admin().clients().formatVersion(id) == Feature.FORMAT.highest());
        }
        journal.say("the feature levels have risen");
    }

    /** Faults strike while the balancer moves the replicas. */
    private void replaceBroker() throws Exception {
        journal.say("add broker " + Deployment.SPARE_BROKER);
        deployment.startBroker(Deployment.SPARE_BROKER, Release.PRESENT);
        cluster.awaitReady();
        Await.until(PATIENCE, () -> "the new broker gets replicas", () -> replicasOf(Deployment.SPARE_BROKER) > 0);
        faults.strike(FaultKind.KILL);

        journal.say("decommission broker " + LEAVING_BROKER);
        CompletableFuture<Integer> exit = cluster.expectExit(LEAVING_BROKER);
        deployment.admin().retry("broker decommission " + LEAVING_BROKER + " --yes");
        faults.strike(FaultKind.ISOLATE);
        faults.strike(FaultKind.KILL);
        assertThat(exit.get(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isOne();
        journal.say("broker " + LEAVING_BROKER + " has left");
    }

    private int replicasOf(int id) {
        for (JsonNode broker : deployment.admin().cli().json("broker list")) {
            if (broker.get("broker").asInt() == id) {
                return broker.get("replicas").asInt();
            }
        }
        return 0;
    }

    private void check() {
        journal.say("the faults are over");
        journal.attempt("resources", levels::check);
        loads.finish();
        journal.attempt("replicas", deployment::awaitRepaired);
        journal.attempt("logs", faults::checkLogs);
    }
}
