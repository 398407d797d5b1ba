package io.flotilla.sim.security;

import static io.flotilla.broker.security.acl.Operation.DELETE;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.flotilla.broker.security.acl.Operation.READ;
import static io.flotilla.broker.security.acl.Operation.WRITE;
import static io.flotilla.sim.security.RequiredRights.group;
import static io.flotilla.sim.security.RequiredRights.row;
import static io.flotilla.sim.security.RequiredRights.topic;

import io.flotilla.sim.security.RequiredRights.Row;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.DeleteShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeGroupHistoryRequest;
import io.flotilla.wire.message.DescribeGroupPauseRequest;
import io.flotilla.wire.message.DescribeLagRequest;
import io.flotilla.wire.message.DescribeQueueRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.FindLettersRequest;
import io.flotilla.wire.message.HasOtherReadersRequest;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import java.util.List;

/** The rows of {@link RequiredRights} for the membership and offsets of share groups. */
final class ShareGroupRights {
    private ShareGroupRights() {}

    static List<Row> rows() {
        return List.of(
                row(
                        "ShareGroupHeartbeat",
                        (topic, version) ->
                                new ShareGroupHeartbeatRequest("busy-queue", "m", 0, null, List.of(topic.name())),
                        group(READ),
                        topic(DESCRIBE)),
                row(
                        "ShareGroupDescribe",
                        (topic, version) -> new ShareGroupDescribeRequest(List.of("idle-queue"), true),
                        group(DESCRIBE)),
                row(
                        "DescribeShareGroupOffsets",
                        (topic, version) -> new DescribeShareGroupOffsetsRequest(
                                List.of(new DescribeShareGroupOffsetsRequest.Group(
                                        "idle-queue",
                                        List.of(new DescribeShareGroupOffsetsRequest.Topic(topic.name(), List.of(0))))),
                                false),
                        group(DESCRIBE),
                        topic(DESCRIBE)),
                row("DescribeQueue", (topic, version) -> new DescribeQueueRequest("idle-queue"), group(DESCRIBE)),
                row(
                        "HasOtherReaders",
                        (topic, version) -> new HasOtherReadersRequest("idle-queue", topic.name()),
                        group(DESCRIBE_CONFIGS),
                        topic(WRITE)),
                row(
                        "FindLetters",
                        (topic, version) -> new FindLettersRequest(topic.name(), 0, 0, List.of()),
                        topic(DESCRIBE)),
                row(
                        "DescribeLag",
                        (topic, version) -> new DescribeLagRequest(List.of("idle-queue"), "", false),
                        group(DESCRIBE)),
                row(
                        "DescribeExpired",
                        (topic, version) -> new DescribeExpiredRequest("idle-queue", false),
                        group(DESCRIBE)),
                row(
                        "DescribeGroupPause",
                        (topic, version) -> new DescribeGroupPauseRequest("idle-queue"),
                        group(DESCRIBE)),
                row(
                        "DescribeGroupHistory",
                        (topic, version) -> new DescribeGroupHistoryRequest("idle-queue"),
                        group(DESCRIBE)),
                // This row creates the group that the next one needs.
                row(
                        "AlterShareGroupOffsets",
                        (topic, version) -> new AlterShareGroupOffsetsRequest(
                                "idle-queue",
                                List.of(new AlterShareGroupOffsetsRequest.Topic(
                                        topic.name(), List.of(new AlterShareGroupOffsetsRequest.Partition(0, 0))))),
                        group(READ),
                        topic(READ)),
                row(
                        "DeleteShareGroupOffsets",
                        (topic, version) -> new DeleteShareGroupOffsetsRequest(
                                "idle-queue", List.of(new DeleteShareGroupOffsetsRequest.Topic(topic.name()))),
                        group(DELETE),
                        topic(READ)));
    }
}
