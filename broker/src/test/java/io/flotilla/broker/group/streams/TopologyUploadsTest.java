package io.flotilla.broker.group.streams;

import static io.flotilla.broker.group.streams.StreamsGroupsTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.streams.StreamsBed.Member;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.GlobalStore;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.Node;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.Subtopology;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopologyUploadsTest {
    private final StreamsBed bed = new StreamsBed();
    private final Member a = bed.member("a", "one");
    private final Member b = bed.member("b", "two");

    static TopologyDescription writingTo(String topic) {
        return of(List.of(sink(topic)));
    }

    private static Node sink(String topic) {
        return Node.builder().name("sink").nodeType((byte) 3).sinkTopic(topic).build();
    }

    private static TopologyDescription of(List<Node> nodes) {
        return new TopologyDescription(List.of(new Subtopology("0", nodes)), List.of());
    }

    @Test
    void oneMemberIsAskedAndAnotherIfItDoesNotAnswer() {
        Member old = bed.member("old", "three");
        old.version = 0;
        assertThat(List.of(isAsked(old), isAsked(a), isAsked(b), isAsked(a)))
                .containsExactly(false, true, false, false);
        assertThat(bed.describe().topologyDescriptionStatus()).isEqualTo((byte) 1);

        bed.loop.advance(30_000);
        assertThat(isAsked(b)).isTrue();
        b.upload(writingTo("out"));
        bed.failOver();
        assertThat(isAsked(a)).isFalse();
        assertThat(sinkTopic()).isEqualTo("out");
        assertThat(bed.describe(false, topic -> true).topologyDescription()).isNull();
    }

    @Test
    void aRestartedApplicationIsAskedAgainAndOnlyAChangeIsWritten() {
        a.heartbeat();
        a.upload(writingTo("out"));
        a.leave();
        assertThat(isAsked(b)).isTrue();

        int records = bed.partition.records().size();
        b.upload(writingTo("out"));
        assertThat(bed.partition.records()).hasSize(records);
        b.upload(writingTo("other"));
        assertThat(sinkTopic()).isEqualTo("other");
    }

    @Test
    void theDescriptionIsDeletedWithItsGroup() {
        a.heartbeat();
        a.upload(writingTo("out"));
        a.leave();
        bed.ask(machine -> machine.delete(StreamsBed.GROUP));
        bed.failOver();
        assertRefused(bed::describe, ErrorCode.GROUP_ID_NOT_FOUND);

        assertThat(isAsked(a)).isTrue();
        assertThat(bed.describe().topologyDescription()).isNull();
    }

    @Test
    void aDescriptionThatNamesAHiddenTopicIsWithheld() {
        a.heartbeat();
        a.upload(writingTo("secret"));
        var group = bed.describe(true, topic -> !topic.equals("secret"));
        assertThat(group.topologyDescription()).isNull();
        assertThat(group.topologyDescriptionStatus()).isEqualTo((byte) 2);

        a.upload(writingTo("log"));
        assertThat(bed.describe(true, List.of("in", "log")::contains).topologyDescriptionStatus())
                .isEqualTo((byte) 3);
    }

    @Test
    void badUploadsAreRefusedAndAHugeOneIsNotAskedForAgain() {
        assertRefused(() -> a.upload(writingTo("out")), ErrorCode.GROUP_ID_NOT_FOUND);
        a.heartbeat();
        assertRefused(() -> b.upload(writingTo("out")), ErrorCode.UNKNOWN_MEMBER_ID);
        assertRefused(() -> a.upload(of(List.of(Node.builder().build()))), ErrorCode.INVALID_REQUEST);
        var twoSinks = new TopologyDescription(List.of(), List.of(new GlobalStore(sink("x"), sink("y"))));
        assertRefused(() -> a.upload(twoSinks), ErrorCode.INVALID_REQUEST);
        var huge = of(Collections.nCopies(TopologyUploads.MAX_BYTES / 200, sink("x".repeat(200))));
        assertRefused(() -> a.upload(huge), ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED);
        bed.loop.advance(30_000);
        assertThat(isAsked(a)).isFalse();

        a.topology = new StreamsGroupHeartbeatRequest.Topology(1, a.topology.subtopologies());
        assertRefused(() -> a.upload(writingTo("out")), ErrorCode.INVALID_REQUEST);
        assertThat(bed.describe().topologyDescription()).isNull();
    }

    private static boolean isAsked(Member member) {
        return member.heartbeat().topologyDescriptionRequired();
    }

    private String sinkTopic() {
        return bed.describe()
                .topologyDescription()
                .subtopologies()
                .get(0)
                .nodes()
                .get(0)
                .sinkTopic();
    }
}
