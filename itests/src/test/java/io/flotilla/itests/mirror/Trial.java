package io.flotilla.itests.mirror;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.mirror.SideTopics.Cause;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;

/**
 * One team's trial of Flotilla, as a seed draws it: one or two moves, each with work, mishaps and a return. The team has a {@link
 * TotalsApplication}, a plain consumer of orders, and {@link SideTopics}. All its names start with its link's.
 *
 * <p>A return must refuse exactly the topics that the model says. It is then repeated without them, and the totals must still be exact.
 */
final class Trial implements AutoCloseable {
    private final long seed;
    private final SplittableRandom random;
    private final String link;
    private final TrialCluster kafka;
    private final TrialCluster flotilla;
    private final Cli cli;
    private final TotalsApplication totals;
    private final TopicPartition orders;
    private final String billing;

    private final List<String> steps = new ArrayList<>();
    private final List<Cause> refusals = new ArrayList<>();
    private final List<String> paid = new ArrayList<>();
    private final List<String> ordered = new ArrayList<>();

    /** The topics whose producers use Flotilla now. */
    private final Set<String> promoted = new HashSet<>();

    private @Nullable Thread follower;

    Trial(long seed, Clients kafka, Clients flotilla) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.link = link(seed);
        this.kafka = new TrialCluster(kafka);
        this.flotilla = new TrialCluster(flotilla);
        this.cli = new Cli(flotilla);
        this.totals = new TotalsApplication(link + "-totals", link + "-payments");
        this.orders = new TopicPartition(link + "-orders", 0);
        this.billing = link + "-billing";
    }

    static String link(long seed) {
        return "s" + seed;
    }

    /** Returns a line about the outcome. A failure lists the steps. */
    String play() {
        try {
            startOnKafka();
            int moves = 1 + random.nextInt(2);
            for (int move = 1; move <= moves; move++) {
                SideTopics side = new SideTopics(link + "-side", move, kafka, flotilla);
                moveToFlotilla();
                for (int left = 6 + random.nextInt(7); left > 0; left--) {
                    step(side);
                }
                goBack(side);
                if (move < moves && random.nextBoolean()) {
                    linkAgainTooEarly();
                }
                clearFlotilla();
            }
            return "seed %d: exact totals after %d moves, refusals %s: %s".formatted(seed, moves, refusals, steps);
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed %d failed after %s: %s".formatted(seed, steps, e.getMessage()), e);
        }
    }

    private void startOnKafka() throws Exception {
        for (String topic : List.of(totals.input(), totals.repartition(), totals.output())) {
            kafka.create(topic, 1 + random.nextInt(2));
        }
        kafka.create(orders.topic(), 1);
        kafka.create(link + "-side0", 1);
        kafka.send(link + "-side0", List.of("old"));
        order();
        pay(kafka, random.nextInt(3) > 0);
    }

    /** Promotes the application's own topics. The producers of payments and of orders may stay on Kafka. */
    private void moveToFlotilla() throws Exception {
        List<String> topics = new ArrayList<>(kafka.topics(link + "-"));
        steps.add("link");
        cli.out(createLink());
        awaitCopy(topics);
        for (String topic : List.of(totals.input(), orders.topic())) {
            if (random.nextBoolean()) {
                topics.remove(topic);
                steps.add("leave " + topic);
            }
        }
        promote(topics);
        if (random.nextInt(3) > 0) {
            startFollowing();
        }
    }

    private String createLink() {
        return "mirror create %1$s --topics %1$s-.* --groups %1$s-.*".formatted(link);
    }

    private void promote(List<String> topics) {
        steps.add("promote");
        cli.out("mirror promote %s --yes --timeout-ms 60000 --topics %s".formatted(link, String.join("|", topics)));
        promoted.addAll(topics);
    }

    private void step(SideTopics side) throws Exception {
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> pay(flotilla, random.nextInt(3) > 0);
            case 3, 4, 5 -> steps.add(side.change(random));
            case 6 -> {
                String topic = random.nextBoolean() ? totals.input() : orders.topic();
                if (!promoted.contains(topic)) {
                    steps.add("move " + topic);
                    promote(List.of(topic));
                }
                order();
            }
            case 7 -> {
                if (follower == null) {
                    startFollowing();
                } else {
                    stopFollowing();
                }
            }
            default -> {
                order();
                if (follower == null) {
                    startFollowing();
                }
                awaitFollower(side);
            }
        }
    }

    /** Sends payments to wherever their producers are, and runs the application. */
    private void pay(TrialCluster applicationCluster, boolean drains) throws Exception {
        var run = new TotalsApplication.Run(drains, random.nextInt(3) == 0, random.nextInt(4) > 0);
        steps.add("pay" + (drains ? "" : " with backlog") + (run.aborts() ? " and abort" : "")
                + (run.purges() ? " and purge" : ""));
        send(totals.input(), paid, 5 + random.nextInt(40));
        if (applicationCluster.equals(flotilla) && !promoted.contains(totals.input())) {
            awaitCopy(List.of(totals.input()));
        }
        totals.run(applicationCluster, run);
    }

    /** Billing runs beside the producers of orders, and stays one order behind. */
    private void order() throws Exception {
        steps.add("order");
        send(orders.topic(), ordered, 3);
        clusterOf(orders.topic()).commit(billing, orders, ordered.size() - 1L);
    }

    private void send(String topic, List<String> sent, int count) throws Exception {
        List<String> values = IntStream.range(sent.size(), sent.size() + count)
                .mapToObj(Integer::toString)
                .toList();
        clusterOf(topic).send(topic, values);
        sent.addAll(values);
    }

    private TrialCluster clusterOf(String topic) {
        return promoted.contains(topic) ? flotilla : kafka;
    }

    private void awaitCopy(List<String> topics) {
        Await.untilAsserted(
                () -> assertThat(flotilla.ends(topics)).as("the copy").isEqualTo(kafka.ends(topics)));
    }

    private String returnCommand() {
        return "mirror return %s --source %s --yes"
                .formatted(link, kafka.clients().bootstrap());
    }

    private void startFollowing() {
        steps.add("follow");
        follower = new Thread(
                () -> {
                    Command.Result result = cli.run(returnCommand() + " --follow");
                    System.out.println("The follower of " + link + " ended: " + result);
                },
                "follower of " + link);
        follower.start();
    }

    /** An interrupt ends the command wherever it is, as a kill does. */
    private void stopFollowing() {
        Thread stopping = follower;
        if (stopping != null) {
            steps.add("kill follower");
            Await.until("the follower ends", () -> {
                stopping.interrupt();
                return !stopping.isAlive();
            });
            follower = null;
        }
    }

    /** Nothing may hold up the output or the orders. A blocked topic may hold a group's output, and then the status must name it. */
    private void awaitFollower(SideTopics side) throws Exception {
        steps.add("await follower");
        List<String> topics = List.of(totals.output(), orders.topic());
        Await.untilAsserted(
                () -> assertThat(kafka.ends(topics)).as("Kafka's ends").isEqualTo(flotilla.ends(topics)));
        Set<String> blocked = side.mustBeRefused().keySet();
        Await.until(
                "billing follows, or the status says why not",
                () -> kafka.offsets(billing).equals(billed()) || isReported(blocked));
    }

    private boolean isReported(Set<String> blocked) {
        return !blocked.isEmpty()
                && cli.run("mirror status " + link).lines().stream()
                        .anyMatch(line ->
                                line.contains("blocked") && blocked.stream().anyMatch(line::contains));
    }

    private Map<TopicPartition, Long> billed() {
        return Map.of(orders, ordered.size() - 1L);
    }

    private void goBack(SideTopics side) throws Exception {
        if (random.nextBoolean()) {
            pay(flotilla, true);
            Await.untilAsserted(() -> assertTotals(flotilla));
        }
        stopFollowing();
        Map<String, Cause> causes = side.mustBeRefused();
        steps.add("return");
        if (causes.isEmpty()) {
            cli.out(returnCommand());
        } else {
            assertRefuses(cli.run(returnCommand()), causes);
            refusals.addAll(causes.values());
            List<String> rest = new ArrayList<>(flotilla.topics(link + "-"));
            rest.removeAll(causes.keySet());
            steps.add("return without " + causes);
            cli.out(returnCommand() + " --topics " + String.join("|", rest));
        }
        promoted.clear();
        side.assertReturned(causes);
        assertThat(kafka.read(orders.topic())).as("orders on Kafka").isEqualTo(ordered);
        assertThat(kafka.offsets(billing)).as("billing on Kafka").isEqualTo(billed());
        pay(kafka, true);
        Await.untilAsserted(() -> assertTotals(kafka));
    }

    private static void assertRefuses(Command.Result result, Map<String, Cause> causes) {
        assertThat(result.exit()).as("the exit code for %s: %s", causes, result).isOne();
        List<String> problems = result.lines().stream()
                .filter(line -> line.startsWith("problem: "))
                .toList();
        causes.forEach((topic, cause) -> assertThat(problems)
                .as("a problem for %s in %s", cause, topic)
                .anyMatch(line -> line.contains(topic) && line.contains(cause.words)));
        assertThat(problems)
                .as("problems beside %s", causes)
                .allMatch(line -> causes.keySet().stream().anyMatch(line::contains));
    }

    private void assertTotals(TrialCluster cluster) throws Exception {
        List<String> counted = cluster.read(totals.output());
        assertThat(counted.size()).as("the number of payments").isEqualTo(paid.size());
        assertThat(counted).as("the payments").containsAll(paid);
    }

    /** A new link cannot continue the topics of the first move, and must say so. */
    private void linkAgainTooEarly() {
        steps.add("link over the old topics");
        cli.out("mirror delete " + link);
        Command.Result created = cli.run(createLink()).orFail();
        assertThat((created.output() + created.errors()).lines())
                .anyMatch(line -> line.startsWith("warning") && line.contains(totals.output()));
        Command.Result verified = cli.run("mirror verify " + link);
        assertThat(verified.exit()).as("%s", verified).isOne();
    }

    /** The guide's steps before another move. */
    private void clearFlotilla() throws Exception {
        steps.add("clear");
        cli.out("mirror delete " + link);
        flotilla.delete(flotilla.topics(link + "-"));
        for (String group : List.of(totals.group(), billing)) {
            try {
                get(flotilla.admin().deleteConsumerGroups(List.of(group)).all());
            } catch (GroupIdNotFoundException e) {
                // A group that only had offsets went with its topics.
            }
        }
    }

    @Override
    public void close() {
        stopFollowing();
        kafka.close();
        flotilla.close();
    }
}
