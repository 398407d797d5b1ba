package io.flotilla.cli.mirror;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.ClientException;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorStage;
import io.flotilla.client.mirror.MirrorState;
import io.flotilla.client.mirror.MirrorTopic;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Shows the progress of a promotion or failover until its topics accept writes. The cluster does the work, also without it. */
final class PromotionWait {
    /** Brokers learn of a promotion moments apart, so a topic that still mirrors means a cancellation only after this. */
    private static final Duration METADATA_DELAY = Duration.ofSeconds(10);

    private static final int MAX_NOTES = 50;

    private final Mirrors mirrors;
    private final String name;
    private final List<String> topics;
    private final String afterwards;
    private final Consumer<MirrorLink> guard;
    private final Set<String> noted = new HashSet<>();

    /**
     * @param afterwards what the user must know if the waiting ends early
     * @param guard sees each status of the link, and may end the waiting with a {@link CommandException}
     */
    PromotionWait(Mirrors mirrors, String name, List<String> topics, String afterwards, Consumer<MirrorLink> guard) {
        this.mirrors = mirrors;
        this.name = name;
        this.topics = topics;
        this.afterwards = afterwards;
        this.guard = guard;
    }

    /** Returns when all topics accept writes. Throws {@link CommandException} if they do not in time, or cannot. */
    void await(CommandLine command, Duration timeout) throws InterruptedException {
        PrintWriter err = command.getErr();
        Thread onInterrupt = new Thread(() -> err.printf("%n%s%n", afterwards), "interrupted");
        Runtime.getRuntime().addShutdownHook(onInterrupt);
        try (ProgressLine line = new ProgressLine(command.getOut(), Terminal.isPresent())) {
            poll(line, timeout);
        } catch (ClientException e) {
            throw new CommandException(e.getMessage() + "\n" + afterwards);
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(onInterrupt);
            } catch (IllegalStateException e) {
                // Ctrl-C came first, and the hook is running.
            }
        }
    }

    private void poll(ProgressLine line, Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            MirrorLink whole = mirrors.status().link(name);
            guard.accept(whole);
            MirrorLink link = whole.only(topics);
            Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
            if (link.topics().size() < topics.size()) {
                throw new CommandException("a topic was deleted meanwhile\n" + afterwards);
            }
            List<MirrorTopic> left = link.topics().stream()
                    .filter(topic -> topic.stage() != MirrorStage.PROMOTED)
                    .toList();
            if (left.isEmpty()) {
                return;
            }
            if (elapsed.compareTo(METADATA_DELAY) > 0
                    && left.stream().allMatch(topic -> topic.stage() == MirrorStage.MIRRORING)) {
                throw new CommandException("the promotion was cancelled for " + names(left));
            }
            note(line, link, left);
            if (left.stream().allMatch(PromotionWait::isStuck)) {
                throw new CommandException(names(left) + " stopped copying, and cannot catch up;"
                        + " `flotilla mirror failover` opens a topic as it is\n" + afterwards);
            }
            if (elapsed.compareTo(timeout) >= 0) {
                throw new CommandException(
                        "--timeout-ms is over; " + Escapes.line(waitingFor(link, left)) + "\n" + afterwards);
            }
            line.show(elapsed, 1 - (double) left.size() / topics.size(), waitingFor(link, left));
            Thread.sleep(ProgressLine.POLL.toMillis());
        }
    }

    private void note(ProgressLine line, MirrorLink link, List<MirrorTopic> left) {
        if (left.stream().anyMatch(topic -> topic.stage() == MirrorStage.DRAINING)) {
            for (String problem : StatusFormat.problems(link)) {
                if (noted.size() < MAX_NOTES && noted.add(problem)) {
                    line.note("Problem: " + Escapes.line(problem));
                }
            }
        }
    }

    private static boolean isStuck(MirrorTopic topic) {
        return topic.stage() == MirrorStage.DRAINING && topic.state() == MirrorState.STOPPED;
    }

    private static String waitingFor(MirrorLink link, List<MirrorTopic> left) {
        List<MirrorTopic> draining = left.stream()
                .filter(topic -> topic.stage() != MirrorStage.OPENING)
                .toList();
        if (draining.isEmpty()) {
            return "waiting for the leaders to open " + names(left);
        }
        if (link.paused()) {
            return "waiting for `flotilla mirror resume " + link.name() + "`";
        }
        List<MirrorTopic> blocked = draining.stream()
                .filter(topic -> topic.state().compareTo(MirrorState.COPYING) < 0)
                .toList();
        if (!blocked.isEmpty()) {
            return "waiting for %s: %s"
                    .formatted(blocked.get(0).name(), blocked.get(0).state().label());
        }
        long lag = draining.stream()
                .mapToLong(topic -> Objects.requireNonNullElse(topic.lag(), 0L))
                .sum();
        if (lag > 0) {
            return "waiting for " + Amounts.count(lag, "record") + " to be copied";
        }
        return link.waits().stream()
                .filter(wait -> draining.stream().anyMatch(topic -> topic.name().equals(wait.name())))
                .map(wait -> wait.name() + ": " + wait.reason())
                .findFirst()
                .orElse("waiting for the source's producers to stop writing to " + names(draining));
    }

    private static String names(List<MirrorTopic> topics) {
        return StatusFormat.some(topics.stream().map(MirrorTopic::name).toList());
    }
}
