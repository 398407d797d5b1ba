package io.flotilla.sim.combined;

import io.flotilla.sim.workloads.groups.SoleMember;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** A group that reads the shop's events with one process at a time, by a protocol that the seed draws. */
final class ShopGroup {
    private final Stage stage;
    private final Commits commits;
    private final SoleMember.Subscription subscription;
    private final GroupAudit audit;
    private Subscriber process;
    private int processes;
    private boolean concluded;

    ShopGroup(Stage stage, Commits commits, RandomGenerator random) {
        String name = "commits-" + commits.name().toLowerCase(Locale.ROOT);
        this.stage = stage;
        this.commits = commits;
        this.subscription = new SoleMember.Subscription(
                name, List.of(Shop.EVENTS, Shop.NEW_EVENTS), Shop.firstPartitions(Shop.EVENTS), random.nextBoolean());
        this.audit = new GroupAudit(name, commits, stage.findings());
        this.process = newProcess();
    }

    String name() {
        return subscription.group();
    }

    Commits commits() {
        return commits;
    }

    GroupAudit audit() {
        return audit;
    }

    void start() {
        if (concluded || !stage.plan().has(CombinedPlan.Step.CLIENT_RESTARTS)) {
            process.member().stay();
        }
        process.member().start();
    }

    /** Kills the process, and starts the next one after a delay. */
    void restart(int delayMs) {
        stage.world().note(name() + " is killed");
        stage.findings().reach(Reached.RESTARTED_CLIENT);
        process.kill();
        process = newProcess();
        stage.after(delayMs, this::start);
    }

    void conclude() {
        concluded = true;
        process.member().stay();
    }

    List<String> unread() {
        return audit.unread(stage.oracle()::highWatermark).stream()
                .map(unread -> unread + "; " + process.member().trouble())
                .toList();
    }

    void stop() {
        process.kill();
    }

    private Subscriber newProcess() {
        return new Subscriber(stage, stage.newClient(name() + "." + ++processes), subscription, commits, audit);
    }
}
