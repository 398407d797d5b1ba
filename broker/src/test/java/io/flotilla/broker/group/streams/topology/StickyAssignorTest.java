package io.flotilla.broker.group.streams.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.streams.topology.StickyAssignor.Copies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StickyAssignorTest {
    private static final Assignment NOTHING = new Assignment(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());

    /** Member ids are {@code PROCESS-THREAD}. */
    private static Map<String, Assignment> assign(
            List<Layout.Tasks> tasks, int standbys, Set<String> ids, Map<String, Assignment> previous) {
        return assign(tasks, new Copies(standbys, 0), ids, previous, (member, task) -> Lag.UNKNOWN, id -> List.of());
    }

    private static Map<String, Assignment> assign(
            List<Layout.Tasks> tasks,
            Copies copies,
            Set<String> ids,
            Map<String, Assignment> previous,
            Lag.Table lags,
            Function<String, List<String>> racks) {
        List<Member> members = new TreeSet<>(ids)
                .stream()
                        .map(id -> new Member(
                                id, process(id), racks.apply(process(id)), previous.getOrDefault(id, NOTHING)))
                        .toList();
        return StickyAssignor.assign(tasks, copies, members, Map.of(), lags);
    }

    private static String process(String memberId) {
        return memberId.substring(0, memberId.indexOf('-'));
    }

    @Test
    void randomHistoriesStayCompleteBalancedAndSticky() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Set<String> members = new TreeSet<>(Set.of("keeper-0"));
            Map<String, Assignment> previous = Map.of();
            List<Layout.Tasks> tasks = randomTasks(random);
            for (int step = 0; step < 15; step++) {
                String member = random.nextInt(4) + "-" + random.nextInt(3);
                if (!members.add(member)) {
                    members.remove(member);
                }
                tasks = random.nextInt(8) == 0 ? randomTasks(random) : tasks;
                int standbys = random.nextInt(4);
                Map<String, Assignment> next = assign(tasks, standbys, members, previous);

                String where = "seed " + seed + ", step " + step;
                assertCopies(tasks, standbys, next, where);
                assertBalancedWithFewestMoves(previous, next, where);
                assertThat(assign(tasks, standbys, members, next)).as(where).isEqualTo(next);
                previous = next;
            }
        }
    }

    /** Members come and go while warm-ups run. Then one warm-up ends at a time, and each end brings one assignment. */
    @Test
    void warmupsAreLimitedPrecedeEveryMoveAndEnd() {
        for (int seed = 0; seed < 120; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Layout.Tasks> tasks = randomTasks(random);
            Copies copies = new Copies(random.nextInt(3), 1 + random.nextInt(3));
            Set<String> members = new TreeSet<>(Set.of("keeper-0"));
            Set<List<Object>> caughtUp = new HashSet<>();
            Lag.Table lags = (member, task) -> caughtUp.contains(List.of(member, task)) ? Lag.ACCEPTABLE : Lag.UNKNOWN;
            Map<String, Assignment> previous = Map.of();
            int changes = 10;
            int maxSteps =
                    changes + 1 + tasks.stream().mapToInt(Layout.Tasks::count).sum();
            for (int step = 0; step < changes || !warmups(previous).isEmpty(); step++) {
                String where = "seed " + seed + ", step " + step;
                assertThat(step).as(where).isLessThan(maxSteps);
                String member = random.nextInt(4) + "-" + random.nextInt(2);
                if (step < changes && !members.add(member)) {
                    members.remove(member);
                }
                List<List<Object>> running = warmups(previous);
                if (!running.isEmpty() && (step >= changes || random.nextBoolean())) {
                    caughtUp.add(running.get(random.nextInt(running.size())));
                }
                Map<String, Assignment> next = assign(tasks, copies, members, previous, lags, id -> List.of());

                assertThat(warmups(next)).as(where).hasSizeLessThanOrEqualTo(copies.warmups());
                assertOnlyCaughtUpMoves(tasks, previous, next, lags, where);
                caughtUp.retainAll(warmups(next));
                previous = next;
            }
            assertCopies(tasks, copies.standbys(), previous, "seed " + seed);
            assertBalancedWithFewestMoves(previous, previous, "seed " + seed);
        }
    }

    @Test
    void copiesSpreadOverAsManyZonesAsThereAre() {
        Function<String, List<String>> zones = process -> List.of("zone-" + Integer.parseInt(process) % 3);
        Lag.Table lags = (member, task) -> Lag.UNKNOWN;
        for (int seed = 0; seed < 40; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Layout.Tasks> tasks = List.of(new Layout.Tasks("0", 1 + random.nextInt(12), true));
            Copies copies = new Copies(1 + random.nextInt(3), 0);
            Set<String> members = new TreeSet<>(Set.of("9-0"));
            Map<String, Assignment> previous = Map.of();
            for (int step = 0; step < 12; step++) {
                String member = random.nextInt(8) + "-" + random.nextInt(2);
                if (!members.add(member)) {
                    members.remove(member);
                }
                Map<String, Assignment> next = assign(tasks, copies, members, previous, lags, zones);

                String where = "seed " + seed + ", step " + step;
                assertCopies(tasks, copies.standbys(), next, where);
                Map<TaskId, Set<List<String>>> spread = new HashMap<>();
                next.forEach((id, assignment) -> all(assignment)
                        .forEach(task -> spread.computeIfAbsent(task, first -> new HashSet<>())
                                .add(zones.apply(process(id)))));
                long available = members.stream()
                        .map(id -> zones.apply(process(id)))
                        .distinct()
                        .count();
                assertThat(spread.values())
                        .as(where)
                        .allMatch(used -> used.size() == Math.min(available, 1 + copies.standbys()));
                assertThat(assign(tasks, copies, members, next, lags, zones))
                        .as(where)
                        .isEqualTo(next);
                previous = next;
            }
        }
    }

    @Test
    void aCaughtUpStandbyRunsALostTaskWhileANewMemberWarmsUp() {
        List<Layout.Tasks> tasks = List.of(new Layout.Tasks("0", 2, true));
        Map<String, Assignment> before = assign(tasks, 1, Set.of("a-0", "b-0"), Map.of());
        Lag.Table lags = (member, task) -> member.equals("a-0") ? Lag.ACCEPTABLE : Lag.UNKNOWN;

        var after = assign(tasks, new Copies(1, 2), Set.of("a-0", "c-0"), before, lags, id -> List.of());
        assertThat(after.get("a-0").active()).hasSize(2);
        assertThat(after.get("c-0").warmup()).isEqualTo(before.get("b-0").active());
    }

    /** The least loaded members all belong to the process that has the active tasks. */
    @Test
    void aStandbyFindsAMemberEvenIfThatOneIsTheBusiest() {
        List<Layout.Tasks> tasks = List.of(new Layout.Tasks("0", 5, true));
        Map<String, Assignment> result = assign(tasks, 1, Set.of("a-0", "a-1", "a-2", "a-3", "b-0"), Map.of());

        assertCopies(tasks, 1, result, "");
        assertThat(result.get("b-0").standby()).hasSize(4);
    }

    @Test
    void aLostTaskGoesToItsStandby() {
        List<Layout.Tasks> tasks = List.of(new Layout.Tasks("0", 4, true));
        Map<String, Assignment> before = assign(tasks, 1, Set.of("a-0", "b-0", "c-0", "d-0"), Map.of());
        TaskId lost = before.get("c-0").active().first();

        assign(tasks, 1, Set.of("a-0", "b-0", "d-0"), before)
                .forEach((member, assignment) -> assertThat(assignment.active().contains(lost))
                        .isEqualTo(before.get(member).standby().contains(lost)));
    }

    @Test
    void eachMemberGetsSomeOfEachSubtopology() {
        List<Layout.Tasks> tasks = List.of(new Layout.Tasks("0", 4, false), new Layout.Tasks("1", 4, true));
        Map<String, Assignment> alone = assign(tasks, 0, Set.of("a-0"), Map.of());

        assertThat(assign(tasks, 0, Set.of("a-0", "b-0"), alone).values())
                .allSatisfy(assignment -> assertThat(assignment.active())
                        .extracting(TaskId::subtopology)
                        .containsExactly("0", "0", "1", "1"));
    }

    private static List<Layout.Tasks> randomTasks(SplittableRandom random) {
        return IntStream.range(0, 1 + random.nextInt(3))
                .mapToObj(id -> new Layout.Tasks("" + id, 1 + random.nextInt(9), random.nextInt(3) > 0))
                .toList();
    }

    /** Returns pairs of a member and a task. */
    private static List<List<Object>> warmups(Map<String, Assignment> assignments) {
        List<List<Object>> warmups = new ArrayList<>();
        assignments.forEach(
                (member, assignment) -> assignment.warmup().forEach(task -> warmups.add(List.of(member, task))));
        return warmups;
    }

    private static List<TaskId> all(Assignment assignment) {
        return Stream.of(assignment.active(), assignment.standby(), assignment.warmup())
                .flatMap(Set::stream)
                .toList();
    }

    private static void assertOnlyCaughtUpMoves(
            List<Layout.Tasks> tasks,
            Map<String, Assignment> previous,
            Map<String, Assignment> next,
            Lag.Table lags,
            String where) {
        Map<TaskId, String> owners = new HashMap<>();
        List<String> copies = new ArrayList<>();
        next.forEach((member, assignment) -> {
            assignment
                    .active()
                    .forEach(task ->
                            assertThat(owners.put(task, member)).as(where).isNull());
            all(assignment).forEach(task -> copies.add(task + " in " + process(member)));
        });
        assertThat(owners)
                .as(where)
                .hasSize(tasks.stream().mapToInt(Layout.Tasks::count).sum());
        assertThat(copies).as(where).doesNotHaveDuplicates();
        for (String member : next.keySet()) {
            for (TaskId task : previous.getOrDefault(member, NOTHING).active()) {
                String process = process(owners.get(task));
                if (tasks.get(Integer.parseInt(task.subtopology())).stateful() && !process.equals(process(member))) {
                    assertThat(next.keySet())
                            .as("%s: %s leaves %s", where, task, member)
                            .anyMatch(
                                    other -> process(other).equals(process) && lags.of(other, task) == Lag.ACCEPTABLE);
                }
            }
        }
    }

    private static void assertCopies(
            List<Layout.Tasks> tasks, int standbys, Map<String, Assignment> result, String where) {
        Map<TaskId, List<String>> processes = new TreeMap<>();
        List<TaskId> actives = new ArrayList<>();
        result.forEach((member, assignment) -> {
            actives.addAll(assignment.active());
            for (Set<TaskId> role : List.of(assignment.active(), assignment.standby())) {
                role.forEach(task -> processes
                        .computeIfAbsent(task, first -> new ArrayList<>())
                        .add(process(member)));
            }
        });
        long others = result.keySet().stream()
                        .map(StickyAssignorTest::process)
                        .distinct()
                        .count()
                - 1;
        Map<TaskId, Integer> expected = new HashMap<>();
        for (Layout.Tasks each : tasks) {
            for (int partition = 0; partition < each.count(); partition++) {
                int copies = 1 + (each.stateful() ? (int) Math.min(standbys, others) : 0);
                expected.put(new TaskId(each.subtopology(), partition), copies);
            }
        }
        assertThat(actives.stream().sorted().toList())
                .as(where)
                .isEqualTo(List.copyOf(new TreeSet<>(expected.keySet())));
        processes.forEach((task, holders) ->
                assertThat(holders).as(where).doesNotHaveDuplicates().hasSize(expected.get(task)));
    }

    private static void assertBalancedWithFewestMoves(
            Map<String, Assignment> previous, Map<String, Assignment> next, String where) {
        IntSummaryStatistics sizes =
                next.values().stream().mapToInt(each -> each.active().size()).summaryStatistics();
        assertThat(sizes.getMax() - sizes.getMin()).as(where).isLessThanOrEqualTo(1);
        Set<TaskId> existing = new TreeSet<>();
        next.values().forEach(each -> existing.addAll(each.active()));
        next.forEach((member, assignment) -> {
            Set<TaskId> had =
                    new TreeSet<>(previous.getOrDefault(member, NOTHING).active());
            had.retainAll(existing);
            assertThat(had.containsAll(assignment.active())
                            || assignment.active().containsAll(had))
                    .as("%s: %s either gains or loses tasks", where, member)
                    .isTrue();
        });
    }
}
