package io.flotilla.itests.chaos;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A client process with its library's default settings, which uses the topic, group and transactional id of its name. It prints a line
 * for each step of three activities:
 *
 * <ul>
 *   <li>{@code produced}: a producer wrote to every partition.
 *   <li>{@code transacted}: a transaction did so, and committed.
 *   <li>{@code consumed N}: a group's member read partition N with {@code read_committed}, and committed its offset.
 * </ul>
 *
 * Thread-safe. The process ends with its {@link Sandbox}.
 */
final class SteadyProgram {
    static final int PARTITIONS = 6;

    /** The steps since the last {@link #reset}, and the longest pause before one of them. */
    private record Steps(int count, long lastNanos, long longestPauseNanos) {
        Steps next(long now) {
            return new Steps(count + 1, now, Math.max(longestPauseNanos, now - lastNanos));
        }
    }

    private final String name;
    private final Path log;
    private final Process process;
    private final Map<String, Steps> activities = new TreeMap<>();

    SteadyProgram(String name, List<String> command, String bootstrap, Path directory) throws IOException {
        this.name = name;
        this.log = directory.resolve(name + ".log");
        reset();
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of(bootstrap, name, Integer.toString(PARTITIONS)));
        process = new ProcessBuilder(words).redirectError(log.toFile()).start();
        Thread reader = new Thread(() -> process.inputReader().lines().forEach(this::record), name);
        reader.setDaemon(true);
        reader.start();
    }

    private synchronized void record(String activity) {
        activities.computeIfPresent(activity, (same, steps) -> steps.next(System.nanoTime()));
    }

    synchronized void reset() {
        Steps none = new Steps(0, System.nanoTime(), 0);
        activities.put("produced", none);
        activities.put("transacted", none);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            activities.put("consumed " + partition, none);
        }
    }

    /** Names the activities with fewer steps. Fails if the process has exited. */
    synchronized List<String> behind(int steps) {
        if (!process.isAlive()) {
            throw new AssertionError(name + " has exited; see " + log);
        }
        return activities.keySet().stream()
                .filter(activity -> activities.get(activity).count() < steps)
                .map(activity -> name + " " + activity)
                .toList();
    }

    synchronized String longestPause() {
        String slowest = "";
        long nanos = 0;
        for (var activity : activities.entrySet()) {
            if (activity.getValue().longestPauseNanos() > nanos) {
                slowest = activity.getKey();
                nanos = activity.getValue().longestPauseNanos();
            }
        }
        return "%s %d ms (%s)".formatted(name, TimeUnit.NANOSECONDS.toMillis(nanos), slowest);
    }
}
