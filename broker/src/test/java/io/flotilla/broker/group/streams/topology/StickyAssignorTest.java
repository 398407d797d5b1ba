package io.flotilla.broker.group.streams.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.streams.topology.StickyAssignor.Assignment;
import io.flotilla.broker.group.streams.topology.StickyAssignor.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StickyAssignorTest {
    private static final Assignment NOTHING = new Assignment(new TreeSet<>(), new TreeSet<>());

    /** Member ids are {@code PROCESS-THREAD}. */
    private static Map<String, Assignment> assign(
            List<Layout.Tasks> tasks, int standbys, Set<String> ids, Map<String, Assignment> previous) {
        List<Member> members = new TreeSet<>(ids)
                .stream()
                        .map(id -> new Member(id, process(id), previous.getOrDefault(id, NOTHING)))
                        .toList();
        return StickyAssignor.assign(tasks, standbys, members, Map.of());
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
