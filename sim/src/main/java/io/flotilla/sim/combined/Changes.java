package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.combined.CombinedPlan.Step;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.sim.workloads.ConfigRequests;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The operator's changes to topics, groups and applications. Each starts at a random moment, so they overlap each other and the faults. */
final class Changes {
    private static final int ADDED_EVENTS = 2;
    private static final int MIN_PAUSE_MS = 800;
    private static final int MAX_PAUSE_MS = 2_500;
    private static final int MAX_DOWNTIME_MS = 2_000;
    private static final int TRIMS = 2;

    private final Stage stage;
    private final CombinedPlan plan;
    private final Shop shop;
    private final Outages outages;
    private final int periodMs;
    private final RandomGenerator random;
    private final List<String> unfinished = new ArrayList<>();
    private int admins;

    /** @param periodMs the time in which the changes start */
    Changes(Stage stage, Shop shop, Outages outages, int periodMs) {
        this.stage = stage;
        this.plan = stage.plan();
        this.shop = shop;
        this.outages = outages;
        this.periodMs = periodMs;
        this.random = stage.world().newRandom();
    }

    /** One change, which calls {@code done} when it is complete. */
    private interface Change {
        void run(Admin admin, Runnable done);
    }

    void start() {
        if (plan.has(Step.GROWTH)) {
            schedule("the growth of the events", this::growEvents);
            schedule("the growth of the tasks", (admin, done) -> grow(admin, Shop.TASKS, 1, done));
        }
        if (plan.has(Step.NEW_TOPICS)) {
            Stream.of(Shop.NEW_EVENTS, Shop.NEW_TASKS).forEach(this::create);
        }
        if (plan.has(Step.TRIMS)) {
            Stream.of(Shop.EVENTS, Shop.TASKS).forEach(topic -> trim(topic, TRIMS));
        }
        if (plan.has(Step.LATE_STORE)) {
            Stream.concat(Ledger.PARTITIONS.stream().map(Partition::topic), Stream.of(Shop.EVENTS, Shop.TASKS))
                    .distinct()
                    .forEach(this::save);
        }
        if (plan.has(Step.PAUSES) || plan.has(Step.ADMIN_PAUSES)) {
            // No two pauses of a group overlap.
            shop.groups().stream()
                    .filter(group -> group.commits() != Commits.NEVER || !plan.has(Step.CRASH_AT_GROWTH))
                    .forEach(this::pause);
            Stream.of(Shop.QUEUE, Ledger.QUEUE).forEach(this::pauseQueue);
        }
        if (plan.has(Step.CLIENT_RESTARTS)) {
            shop.groups().forEach(group -> atSomeMoment(group::restart));
            atSomeMoment(downtimeMs -> shop.queue().restartOne(random, downtimeMs));
        }
    }

    /** Describes the changes that are not complete. */
    List<String> unfinished() {
        return Collections.unmodifiableList(unfinished);
    }

    /** Resumes all groups again, because a request that timed out may have paused one since. */
    void resumeAll() {
        Stream.concat(shop.groups().stream().map(ShopGroup::name), Stream.of(Shop.QUEUE, Ledger.QUEUE))
                .forEach(group -> run(
                        "resuming " + group,
                        0,
                        (admin, done) -> admin.configure(
                                PauseCommand.setting(group, false),
                                () -> admin.configure(TrimCommand.lease(group, 0), done))));
    }

    private void growEvents(Admin admin, Runnable done) {
        if (!plan.has(Step.CRASH_AT_GROWTH)) {
            grow(admin, Shop.EVENTS, ADDED_EVENTS, done);
            return;
        }
        PauseCommand pause = new PauseCommand(stage, admin, shop.group(Commits.NEVER));
        pause.start(() -> {
            stage.after(0, () -> outages.crashLeader(Shop.OFFSETS));
            grow(admin, Shop.EVENTS, ADDED_EVENTS, () -> admin.client().after(MIN_PAUSE_MS, () -> pause.resume(done)));
        });
    }

    private void grow(Admin admin, String topic, int added, Runnable done) {
        int before = Shop.firstPartitions(topic).size();
        IntStream.range(before, before + added)
                .forEach(number -> shop.creating(new Partition(topic, number), PartitionKind.ADDED));
        admin.grow(topic, before + added, done);
    }

    private void create(String topic) {
        schedule("the creation of " + topic, (admin, done) -> {
            shop.creating(new Partition(topic, 0), PartitionKind.NEW_TOPIC);
            admin.create(topic, 1, plan.storeSettings(), done);
        });
    }

    /**
     * Trims a topic some times, one after the other. Most trims keep only the newest records, so that they pass a group that lags. Some
     * move no group, like those of Kafka's tools.
     */
    private void trim(String topic, int times) {
        Partition partition = Shop.firstPartitions(topic).get(random.nextInt(4) == 0 ? 1 : 0);
        boolean movesGroups = !Shop.hasJobs(partition) && random.nextInt(4) > 0;
        run(
                "a trim of " + partition,
                random.nextInt(periodMs / TRIMS),
                (admin, done) -> trim(admin, partition, movesGroups, () -> {
                    if (times > 1) {
                        trim(topic, times - 1);
                    }
                    done.run();
                }));
    }

    private void trim(Admin admin, Partition partition, boolean movesGroups, Runnable done) {
        admin.findEnds(partition, (start, end) -> {
            long below = Math.max(start, end - 1 - random.nextInt(3));
            Runnable delete = () -> {
                shop.trimming(partition, below);
                new LetterTrim(stage, admin, partition, below).run(() -> {
                    shop.trimmed(partition, below);
                    done.run();
                });
            };
            if (movesGroups && below > start) {
                new TrimCommand(stage, admin, partition, below).moveGroups(shop.groups(), delete);
            } else {
                delete.run();
            }
        });
    }

    private void save(String topic) {
        schedule(
                "saving " + topic,
                (admin, done) -> admin.configure(ConfigRequests.topic(topic, plan.storeSettings()), done));
    }

    private void pause(ShopGroup group) {
        boolean byCommand = plan.has(Step.PAUSES) && (!plan.has(Step.ADMIN_PAUSES) || random.nextBoolean());
        schedule("the pause of " + group.name(), (admin, done) -> {
            PauseCommand pause = new PauseCommand(stage, admin, group);
            Runnable resumeLater = () -> afterPause(admin, () -> pause.resume(done));
            if (byCommand) {
                pause.start(resumeLater);
            } else {
                pause.startBySetting(resumeLater, done);
            }
        });
    }

    private void pauseQueue(String queue) {
        schedule("the pause of " + queue, (admin, done) -> {
            Runnable resume = () -> admin.configure(PauseCommand.setting(queue, false), () -> {
                stage.findings().reach(Reached.PAUSED_QUEUE);
                done.run();
            });
            admin.configure(PauseCommand.setting(queue, true), () -> afterPause(admin, resume));
        });
    }

    private void afterPause(Admin admin, Runnable resume) {
        admin.client().after(random.nextInt(MIN_PAUSE_MS, MAX_PAUSE_MS), resume);
    }

    private void atSomeMoment(IntConsumer restart) {
        stage.after(random.nextInt(periodMs), () -> restart.accept(random.nextInt(MAX_DOWNTIME_MS)));
    }

    private void schedule(String name, Change change) {
        run(name, random.nextInt(periodMs), change);
    }

    /** Each change is a process of its own, as a command is. */
    private void run(String name, int delayMs, Change change) {
        String problem = name + " does not end";
        Admin admin = new Admin(stage.newClient("admin" + ++admins));
        unfinished.add(problem);
        admin.client().after(delayMs, () -> {
            stage.world().note(name + " begins");
            change.run(admin, () -> {
                stage.world().note(name + " is complete");
                unfinished.remove(problem);
                admin.client().close();
            });
        });
    }
}
