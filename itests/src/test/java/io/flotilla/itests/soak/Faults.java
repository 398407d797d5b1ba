package io.flotilla.itests.soak;

import io.flotilla.itests.chaos.DiskFaults;
import io.flotilla.itests.chaos.Fault;
import io.flotilla.itests.chaos.FaultKind;
import io.flotilla.itests.chaos.Stage;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.soak.load.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Strikes a deployment with one fault at a time, and waits after each until all loads make progress again. */
final class Faults {
    /** From less than a client's request timeout to more. */
    private static final int MIN_HOLD_MS = 2_000;

    private static final int MAX_HOLD_MS = 13_000;

    /** Beyond the topics' retention, and within the 15 minutes that S3 tolerates. */
    private static final Duration CLOCK_JUMP = Duration.ofMinutes(12);

    private static final String EXPIRY = "flotilla_tls_certificate_expiry_timestamp_seconds";

    private final Journal journal;
    private final Deployment deployment;
    private final ProcessCluster cluster;
    private final Loads loads;
    private final Stage stage;
    private final ErrorLines errors;
    private final ErrorLines standbyErrors;
    private List<Integer> spared = List.of();
    private Duration clockOffset = CLOCK_JUMP.negated();

    Faults(Journal journal, Deployment deployment, Loads loads, Random random) {
        this.journal = journal;
        this.deployment = deployment;
        this.cluster = deployment.primary();
        this.loads = loads;
        // The comparison finds a flipped bit before retention deletes it.
        this.stage = new Stage(
                cluster, deployment.network(), random, Loads.LASTING_TOPICS, broker -> deployment.awaitRepaired());
        this.errors = new ErrorLines(journal, "broker", cluster, deployment::runsPreviousRelease);
        this.standbyErrors = new ErrorLines(journal, "standby broker", deployment.standby(), broker -> false);
    }

    /** No later fault ends the processes of these brokers. */
    void spare(List<Integer> brokers) {
        spared = brokers;
    }

    /** Every fault that can spare a broker, in random order. */
    List<Journal.Step> round() {
        List<Journal.Step> round = new ArrayList<>();
        for (FaultKind kind : EnumSet.complementOf(EnumSet.of(FaultKind.KILL_ALL))) {
            round.add(() -> strike(kind));
        }
        SeaweedFs store = deployment.store();
        round.add(() -> withoutStore("kill the store", store::kill, store::restart));
        round.add(() -> withoutStore("halt the store", () -> store.signal("STOP"), () -> store.signal("CONT")));
        round.add(this::renewCertificates);
        round.add(() -> strikeUntilReported(FaultKind.ISOLATE, "broker_cut_off"));
        round.add(() -> strikeUntilReported(FaultKind.FILL, "disk_full"));
        round.add(this::jumpClock);
        return stage.shuffled(round);
    }

    void strike(FaultKind kind) throws Exception {
        if (kind.losesData()) {
            // Raft survives the loss of one copy at a time.
            deployment.awaitRepaired();
        }
        hold(kind);
        awaitRecovery();
    }

    private void strikeUntilReported(FaultKind kind, String finding) throws Exception {
        List<Integer> victims = victims(kind);
        Fault fault = begin(kind, victims);
        awaitReportAndService(finding, victims.get(0));
        fault.end();
        awaitRecovery();
    }

    /** Ahead and behind in turn. */
    private void jumpClock() throws IOException {
        clockOffset = clockOffset.negated();
        journal.say("shift the clock of broker %d by %d minutes"
                .formatted(Deployment.CLOCK_BROKER, clockOffset.toMinutes()));
        deployment.clock().setOffset(clockOffset);
        awaitReportAndService("clock_skew", Deployment.CLOCK_BROKER);
        deployment.clock().setOffset(Duration.ZERO);
        awaitRecovery();
    }

    /** While one broker's fault lasts, the health check must name it, and the other brokers must serve. */
    private void awaitReportAndService(String finding, int victim) {
        journal.attempt(finding, () -> {
            deployment.awaitFinding(finding, victim);
            loads.awaitBasicProgress();
            journal.say("  health reports " + finding + ", and producers and groups work meanwhile");
        });
    }

    private void hold(FaultKind kind) throws Exception {
        Fault fault = begin(kind, victims(kind));
        pause();
        fault.end();
    }

    /** Draws two brokers; most faults strike only the first. */
    private List<Integer> victims(FaultKind kind) {
        List<Integer> victims = stage.shuffled(cluster.running());
        victims.removeIf(broker -> kind.restarts() && spared.contains(broker));
        // After a full disk, the balancer may have left a broker without replicas.
        int victim = victims.stream()
                .filter(broker -> !(kind.flipsBit() || kind == FaultKind.FILL)
                        || !DiskFaults.flippableSegments(stage, broker).isEmpty())
                .findFirst()
                .orElseThrow();
        victims.removeIf(broker -> broker == victim);
        return List.of(victim, victims.get(0));
    }

    private Fault begin(FaultKind kind, List<Integer> victims) throws Exception {
        errors.allow(victims.get(0), kind);
        Fault fault = kind.at(stage, victims.get(0), victims.get(1));
        journal.say(fault.begin());
        return fault;
    }

    /** Meanwhile leaders change, and the new ones must take the uploads over. */
    private void withoutStore(String what, Journal.Step begin, Journal.Step end) throws Exception {
        journal.say(what);
        begin.run();
        pause();
        hold(stage.random().nextBoolean() ? FaultKind.KILL : FaultKind.ISOLATE);
        pause();
        end.run();
        awaitRecovery();
    }

    private void renewCertificates() throws IOException {
        journal.say("renew the certificates");
        long expiry = deployment.certificates().renew().getEpochSecond();
        for (int id : cluster.running()) {
            Await.until(
                    "broker " + id + " uses the new certificate", () -> (long) cluster.metric(id, EXPIRY) == expiry);
        }
        awaitRecovery();
    }

    void restartStandby() throws Exception {
        journal.say("kill the standby");
        deployment.standby().kill(1);
        pause();
        deployment.standby().startBroker(1);
        deployment.standby().awaitReady();
        awaitRecovery();
    }

    private void pause() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(stage.random().nextInt(MIN_HOLD_MS, MAX_HOLD_MS));
    }

    private void awaitRecovery() throws IOException {
        Duration before = journal.elapsed();
        String last = loads.awaitProgress();
        journal.say("  all clients work again after %d s, last %s"
                .formatted(journal.elapsed().minus(before).toSeconds(), last));
        checkLogs();
    }

    /** Reports the errors since the last call that no fault explains. */
    void checkLogs() throws IOException {
        errors.check();
        standbyErrors.check();
    }
}
