package io.flotilla.client.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.restore.Application.ResetPolicy;
import io.flotilla.client.restore.ApplicationPlan.Copy;
import io.flotilla.client.restore.ApplicationPlan.LiveTopic;
import io.flotilla.client.restore.ApplicationPlan.Start;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.StartRuns;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** At the cut, all topics had one partition that began at offset 10. The group had read its input up to 20, and has since read up to 30. */
final class ApplicationPlanTest {
    private static final TopicPartition INPUT = new TopicPartition("in", 0);

    private final List<DescribeCutResponse.Topic> topicsThen = new ArrayList<>();
    private final List<DescribeCutResponse.Offset> offsetsThen = new ArrayList<>();
    private final Map<String, String> outputs = new HashMap<>(Map.of("out", "out2"));
    private final Set<String> groups = new HashSet<>(Set.of("app"));
    private final Map<String, LiveTopic> topicsNow = new HashMap<>();
    private Map<TopicPartition, Long> offsetsNow = new HashMap<>(Map.of(INPUT, 30L));

    private long endThen = 25;
    private ResetPolicy resetPolicy;

    @BeforeEach
    void describe() {
        hadTopic("in", true);
        hadTopic("out", true);
        hadOffset("in", 20, false);
        hasTopic("in", 10, 40);
    }

    private static UUID id(String topic) {
        return UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8));
    }

    private void hadTopic(String name, boolean covered) {
        topicsThen.add(DescribeCutResponse.Topic.builder()
                .name(name)
                .topicId(id(name))
                .partitions(1)
                .covered(covered)
                .startOffsets(covered ? List.of(10L) : List.of())
                .stableOffsets(covered ? List.of(endThen) : List.of())
                .build());
    }

    private void hadOffset(String topic, long offset, boolean shared) {
        offsetsThen.add(new DescribeCutResponse.Offset("app", id(topic), 0, offset, "time", shared));
    }

    private void hasTopic(String name, long start, long end) {
        topicsNow.put(name, new LiveTopic(id(name), List.of(start), List.of(end), StartRuns.NONE));
    }

    private ApplicationPlan plan() {
        return new ApplicationPlan(
                new Application("app", "new", outputs, resetPolicy),
                DescribeCutResponse.builder()
                        .topics(topicsThen)
                        .offsets(offsetsThen)
                        .build(),
                new ApplicationPlan.Now(groups, offsetsNow, topicsNow));
    }

    @Test
    void stateTopicsAndTheirOffsetsFollowTheNewId() {
        hadTopic("app-sums-changelog", true);
        hadTopic("app-keys-repartition", true);
        hadTopic("app-v1-sums-changelog", true);
        hadOffset("app-keys-repartition", 15, false);
        groups.add("app-v1");
        offsetsNow.put(new TopicPartition("app-newer-repartition", 0), 5L);

        ApplicationPlan plan = plan();

        assertThat(plan.refusals).isEmpty();
        assertThat(plan.lostInput).isEmpty();
        assertThat(plan.copies)
                .extracting(Copy::newName)
                .containsExactlyInAnyOrder("out2", "new-sums-changelog", "new-keys-repartition");
        assertThat(plan.ofOtherGroups).isEqualTo(Map.of("app-v1-sums-changelog", "app-v1"));
        assertThat(plan.inputs).isEqualTo(Map.of(INPUT, new Start(20, "time")));
        assertThat(plan.ownInputs)
                .isEqualTo(Map.of(new TopicPartition("new-keys-repartition", 0), new Start(15, "time")));
    }

    @Test
    void anOutputThatTheGroupReadsTakesItsOffsetsAlong() {
        hadOffset("out", 12, false);

        assertThat(plan().ownInputs).containsOnlyKeys(new TopicPartition("out2", 0));
        assertThat(plan().inputs).containsOnlyKeys(INPUT);
    }

    @Test
    void partitionsThatWereEmptyAtTheCutBeginAtTheirFirstRecord() {
        endThen = 10;
        hadTopic("quiet", true);
        hasTopic("quiet", 10, 15);
        hasTopic("newer", 0, 5);
        topicsNow.put("in", new LiveTopic(id("in"), List.of(10L, 0L), List.of(40L, 5L), StartRuns.NONE));
        offsetsNow.put(new TopicPartition("quiet", 0), 15L);
        offsetsNow.put(new TopicPartition("newer", 0), 5L);

        assertThat(plan().inputs)
                .containsEntry(new TopicPartition("quiet", 0), new Start(10, ""))
                .containsEntry(new TopicPartition("newer", 0), new Start(0, ""))
                .containsEntry(new TopicPartition("in", 1), new Start(0, ""));
        assertThat(plan().lostInput).isEmpty();

        hasTopic("quiet", 11, 15);
        assertThat(plan().lostInput).singleElement().asString().contains("quiet-0 no longer has offsets 10 to 10");
    }

    /** The output had records from 10 to 25 and no offset at the cut. */
    private Start startInOutput() {
        return plan().ownInputs.get(new TopicPartition("out2", 0));
    }

    @Test
    void historyThatTheOldGroupNeverReadStaysUnread() {
        TopicPartition second = new TopicPartition("in", 1);
        topicsThen.set(
                0, new DescribeCutResponse.Topic("in", id("in"), 2, true, false, List.of(10L, 0L), List.of(25L, 100L)));
        topicsNow.put("in", new LiveTopic(id("in"), List.of(10L, 0L), List.of(40L, 103L), StartRuns.NONE));

        assertThat(plan().inputs).containsEntry(second, new Start(100, ""));
        assertThat(plan().unread).containsExactly(second);
        assertThat(plan().undecided).isEmpty();

        hadTopic("app-sums-changelog", true);
        assertThat(plan().undecided).containsExactly(second);
        resetPolicy = ResetPolicy.EARLIEST;
        assertThat(plan().inputs).containsEntry(second, new Start(0, ""));
    }

    @Test
    void onlyTheResetPolicyTellsWhereALaterFirstCommitBegan() {
        TopicPartition output = new TopicPartition("out", 0);
        offsetsNow.put(output, 30L);
        assertThat(plan().undecided).containsExactly(output);

        resetPolicy = ResetPolicy.EARLIEST;
        assertThat(startInOutput().offset()).isEqualTo(10);
        resetPolicy = ResetPolicy.LATEST;
        assertThat(startInOutput().offset()).isEqualTo(25);
        assertThat(plan().undecided).isEmpty();
    }

    @Test
    void theOldGroupsStartCoversRecordsFromBeforeTheCut() {
        offsetsNow.put(new TopicPartition("out", 0), 30L);
        topicsNow.put("out", new LiveTopic(id("out"), List.of(10L), List.of(30L), StartRuns.from(0)));

        assertThat(startInOutput().offset()).isEqualTo(10);
        assertThat(plan().undecided).isEmpty();
    }

    @Test
    void expiredInputCountsUnlessTheGroupHasNotReadIt() {
        hasTopic("in", 20, 40);
        assertThat(plan().lostInput).isEmpty();

        hasTopic("in", 21, 40);
        assertThat(plan().lostInput).hasSize(1);

        offsetsNow.put(INPUT, 20L);
        assertThat(plan().lostInput).isEmpty();

        offsetsNow = null;
        assertThat(plan().lostInput).hasSize(1);
    }

    @Test
    void anInputMustStillBeTheSameLog() {
        hasTopic("in", 10, 19);
        assertThat(plan().lostInput).singleElement().asString().contains("ends at offset 19");

        topicsNow.put("in", new LiveTopic(id("other"), List.of(0L), List.of(40L), StartRuns.NONE));
        assertThat(plan().lostInput).containsExactly("input in was deleted after the cut");
    }

    @Test
    void theCutMustCoverInputsAndState() {
        hadTopic("unsaved", false);
        hadTopic("app-sums-changelog", false);
        hadTopic("unrelated", false);
        offsetsNow.put(new TopicPartition("unsaved", 0), 5L);

        assertThat(plan().refusals)
                .satisfiesExactly(
                        first -> assertThat(first).contains("app-sums-changelog, which was not saved"),
                        second -> assertThat(second).contains("unsaved, which was not saved"));
    }

    @Test
    void refusesWhatIsNoApplicationAtTheCut() {
        outputs.put("typo", "typo2");
        assertThat(plan().refusals).containsExactly("output typo did not exist at the cut, or you may not describe it");

        outputs.clear();
        assertThat(plan().refusals).singleElement().asString().contains("--output");

        outputs.putAll(Map.of("out", "same", "in", "same"));
        assertThat(plan().refusals).singleElement().asString().contains("same new name");

        outputs.remove("in");
        offsetsThen.clear();
        assertThat(plan().refusals).singleElement().asString().contains("had no offsets");

        hadOffset("in", 20, true);
        assertThat(plan().refusals).singleElement().asString().contains("share group");
    }
}
