package io.flotilla.broker.api.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.TestCoordinators;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.OffsetDeleteRequest;
import io.flotilla.wire.message.OffsetDeleteResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The APIs of committed offsets in every version, through the bytes of both request and response. */
class OffsetHandlersTest {
    private static final UUID UNKNOWN_ID = new UUID(5, 5);

    private final GroupApis apis = new GroupApis();
    private final TestCoordinators bed = apis.bed;
    private final TopicInfo topic = apis.topic;

    static Stream<Short> commitVersions() {
        return GroupApis.versions(ApiKey.OFFSET_COMMIT);
    }

    static Stream<Short> fetchVersions() {
        return GroupApis.versions(ApiKey.OFFSET_FETCH);
    }

    @ParameterizedTest
    @MethodSource("commitVersions")
    void committedOffsetsAreFoundAndOthersAreNot(short version) {
        OffsetCommitResponse committed =
                apis.ask(ApiKey.OFFSET_COMMIT, version, GroupApis.commit(topic.name(), topic.id(), -1, ""));
        assertThat(committed.topics().get(0).partitions().get(0).errorCode()).isZero();
        OffsetCommitResponse unknown =
                apis.ask(ApiKey.OFFSET_COMMIT, version, GroupApis.commit("none", UNKNOWN_ID, -1, ""));
        assertThat(unknown.topics().get(0).partitions().get(0).errorCode())
                .isEqualTo((version >= 10 ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION).code());
        OffsetFetchResponse found = apis.ask(ApiKey.OFFSET_FETCH, 10, GroupApis.fetch(10, topic.name(), topic.id()));
        List<OffsetFetchResponse.GroupPartition> partitions =
                found.groups().get(0).topics().get(0).partitions();
        assertThat(partitions)
                .extracting(OffsetFetchResponse.GroupPartition::committedOffset)
                .containsExactly(-1L, 42L);
        assertThat(partitions.get(1).metadata()).isEqualTo("note");
    }

    @ParameterizedTest
    @CsvSource({"7, 0, 0", "900000000, 0, 900000000", "900000000, 3, 3", "900000000, -1, -1"})
    void theCurrentEpochReplacesEpochZeroOnlyAfterAForcedRecovery(int term, int committed, int stored) {
        bed.leaders.set(new PartitionId(topic.id(), 1), 1, term);
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId("g")
                .topics(List.of(OffsetCommitRequest.Topic.builder()
                        .topicId(topic.id())
                        .partitions(List.of(new OffsetCommitRequest.Partition(1, 42, committed, "")))
                        .build()))
                .build();
        apis.ask(ApiKey.OFFSET_COMMIT, 10, request);

        OffsetFetchResponse found = apis.ask(ApiKey.OFFSET_FETCH, 7, GroupApis.fetch(7, topic.name(), topic.id()));
        OffsetFetchResponse.Partition offset =
                found.topics().get(0).partitions().get(1);
        assertThat(offset.committedOffset()).isEqualTo(42);
        assertThat(offset.committedLeaderEpoch()).isEqualTo(stored);
    }

    @ParameterizedTest
    @MethodSource("commitVersions")
    void anOffsetOfAPartitionThatDoesNotExistIsRefusedAndTheOthersAreKept(short version) {
        OffsetCommitResponse response =
                apis.ask(ApiKey.OFFSET_COMMIT, version, GroupApis.commit(topic.name(), topic.id(), -1, "", 2, 1, -1));
        short unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
        assertThat(response.topics().get(0).partitions())
                .containsExactly(
                        new OffsetCommitResponse.Partition(2, unknown),
                        new OffsetCommitResponse.Partition(1, (short) 0),
                        new OffsetCommitResponse.Partition(-1, unknown));
        OffsetFetchResponse all = apis.ask(
                ApiKey.OFFSET_FETCH,
                7,
                OffsetFetchRequest.builder().groupId("g").topics(null).build());
        assertThat(all.topics().get(0).partitions())
                .extracting(OffsetFetchResponse.Partition::partitionIndex)
                .containsExactly(1);
    }

    @ParameterizedTest
    @MethodSource("fetchVersions")
    void offsetsAreFetchedInTheShapeOfEveryVersion(short version) {
        apis.ask(ApiKey.OFFSET_COMMIT, 10, GroupApis.commit(topic.name(), topic.id(), -1, ""));
        OffsetFetchResponse response =
                apis.ask(ApiKey.OFFSET_FETCH, version, GroupApis.fetch(version, topic.name(), topic.id()));
        if (version < 8) {
            assertThat(response.topics().get(0).partitions())
                    .extracting(OffsetFetchResponse.Partition::committedOffset)
                    .containsExactly(-1L, 42L);
        } else {
            OffsetFetchResponse.GroupTopic found =
                    response.groups().get(0).topics().get(0);
            assertThat(version < 10 ? found.name() : found.topicId()).isEqualTo(version < 10 ? "t" : topic.id());
            assertThat(found.partitions())
                    .extracting(OffsetFetchResponse.GroupPartition::committedOffset)
                    .containsExactly(-1L, 42L);
        }
    }

    @ParameterizedTest
    @MethodSource("fetchVersions")
    void allOffsetsAreFetchedWithoutNamingTopics(short version) {
        if (version < 2) {
            return; // v1 cannot ask
        }
        apis.ask(ApiKey.OFFSET_COMMIT, 10, GroupApis.commit(topic.name(), topic.id(), -1, ""));
        OffsetFetchRequest.Builder all = OffsetFetchRequest.builder();
        if (version < 8) {
            all.groupId("g").topics(null);
        } else {
            all.groups(List.of(
                    OffsetFetchRequest.Group.builder().groupId("g").topics(null).build()));
        }
        OffsetFetchResponse response = apis.ask(ApiKey.OFFSET_FETCH, version, all.build());
        long offset = version < 8
                ? response.topics().get(0).partitions().get(0).committedOffset()
                : response.groups().get(0).topics().get(0).partitions().get(0).committedOffset();
        assertThat(offset).isEqualTo(42);
    }

    @ParameterizedTest
    @MethodSource("fetchVersions")
    void aFetchThatCannotBeAnsweredSaysSoWhereTheVersionHasRoom(short version) {
        bed.partitions.forEach(partition -> partition.resign());
        OffsetFetchResponse response =
                apis.ask(ApiKey.OFFSET_FETCH, version, GroupApis.fetch(version, topic.name(), topic.id()));
        short error = version < 2
                ? response.topics().get(0).partitions().get(0).errorCode()
                : version < 8 ? response.errorCode() : response.groups().get(0).errorCode();
        assertThat(error).isEqualTo(ErrorCode.NOT_COORDINATOR.code());
    }

    @Test
    void anOffsetOfATopicThatWasMadeAgainIsFoundWhereThatIsNotKnownYet() {
        UUID again = apis.makeTopicAgainUnnoticed();
        CommitCommand former = new CommitCommand(
                "g",
                new MemberIdentity("", null),
                -1,
                -1,
                false,
                List.of(new CommitCommand.OffsetToCommit(new TopicPartition("t", again, 1), 42, 1, "")));
        bed.groups.submit("g", machine -> machine.commit(former));
        OffsetFetchResponse response = apis.ask(ApiKey.OFFSET_FETCH, 7, GroupApis.fetch(7, "t", again));
        assertThat(response.topics().get(0).partitions())
                .extracting(OffsetFetchResponse.Partition::committedOffset)
                .containsExactly(-1L, 42L);
    }

    @Test
    void anUnknownTopicIdIsSaidPerPartition() {
        OffsetFetchResponse response = apis.ask(ApiKey.OFFSET_FETCH, 10, GroupApis.fetch(10, "", UNKNOWN_ID));
        assertThat(response.groups().get(0).topics().get(0).partitions())
                .extracting(OffsetFetchResponse.GroupPartition::errorCode)
                .containsOnly(ErrorCode.UNKNOWN_TOPIC_ID.code());
    }

    @Test
    void offsetsAreDeletedPerPartitionUnlessTheGroupForbidsAll() {
        OffsetDeleteRequest request = OffsetDeleteRequest.builder()
                .groupId("g")
                .topics(List.of(
                        new OffsetDeleteRequest.Topic("none", List.of(new OffsetDeleteRequest.Partition(0))),
                        new OffsetDeleteRequest.Topic(
                                "t",
                                List.of(
                                        new OffsetDeleteRequest.Partition(2),
                                        new OffsetDeleteRequest.Partition(-1),
                                        new OffsetDeleteRequest.Partition(1)))))
                .build();
        OffsetDeleteResponse missing = apis.ask(ApiKey.OFFSET_DELETE, 0, request);
        assertThat(missing.errorCode()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND.code());
        apis.ask(ApiKey.OFFSET_COMMIT, 10, GroupApis.commit(topic.name(), topic.id(), -1, ""));
        OffsetDeleteResponse deleted = apis.ask(ApiKey.OFFSET_DELETE, 0, request);
        assertThat(deleted.topics())
                .flatExtracting(OffsetDeleteResponse.Topic::partitions)
                .extracting(OffsetDeleteResponse.Partition::errorCode)
                .containsExactly(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code(),
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code(),
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code(),
                        ErrorCode.NONE.code());
    }

    @Test
    void aCommitTooLargeForABatchHasItsError() {
        TopicInfo large = bed.metadata.addTopic("large", 1_000);
        List<OffsetCommitRequest.Partition> many = Stream.iterate(0, i -> i + 1)
                .limit(large.partitions())
                .map(i -> OffsetCommitRequest.Partition.builder()
                        .partitionIndex(i)
                        .committedOffset(1)
                        .committedMetadata("")
                        .build())
                .toList();
        OffsetCommitResponse response = apis.ask(
                ApiKey.OFFSET_COMMIT,
                10,
                OffsetCommitRequest.builder()
                        .groupId("g")
                        .topics(List.of(new OffsetCommitRequest.Topic("", large.id(), many)))
                        .build());
        assertThat(response.topics().get(0).partitions())
                .extracting(OffsetCommitResponse.Partition::errorCode)
                .containsOnly(ErrorCode.INVALID_COMMIT_OFFSET_SIZE.code());
    }

    /** The client has read the new topic elsewhere. What is kept for the former one goes with it. */
    @Test
    void anOffsetOfATopicThatWasMadeAgainIsNotTakenForTheFormerOne() {
        UUID again = apis.makeTopicAgainUnnoticed();
        OffsetCommitRequest request = GroupApis.commit("t", again, -1, "");
        OffsetCommitResponse refused = apis.ask(ApiKey.OFFSET_COMMIT, 9, request);
        assertThat(refused.topics().get(0).partitions())
                .containsExactly(new OffsetCommitResponse.Partition(1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()));
        OffsetCommitResponse kept = apis.ask(ApiKey.OFFSET_COMMIT, 9, request);
        assertThat(kept.topics().get(0).partitions()).containsExactly(new OffsetCommitResponse.Partition(1, (short) 0));
        bed.loop.advance(1_000);
        OffsetFetchResponse found = apis.ask(ApiKey.OFFSET_FETCH, 10, GroupApis.fetch(10, "t", again));
        assertThat(found.groups().get(0).topics().get(0).partitions())
                .extracting(OffsetFetchResponse.GroupPartition::committedOffset)
                .containsExactly(-1L, 42L);
    }
}
