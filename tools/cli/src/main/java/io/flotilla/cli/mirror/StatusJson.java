package io.flotilla.cli.mirror;

import io.flotilla.cli.output.Json;
import io.flotilla.client.mirror.FailoverCost;
import io.flotilla.client.mirror.MirrorLink;
import io.flotilla.client.mirror.MirrorPartition;
import io.flotilla.client.mirror.MirrorTopic;
import java.util.List;
import java.util.Map;

/** The output of {@code flotilla mirror status --json}. An unknown figure is null. */
final class StatusJson {
    private StatusJson() {}

    static Map<String, Object> of(List<MirrorLink> links, List<Integer> missingBrokers) {
        return Json.object("links", links.stream().map(StatusJson::link).toList(), "missingBrokers", missingBrokers);
    }

    private static Map<String, Object> link(MirrorLink link) {
        List<Map<String, Object>> notices = link.notices().stream()
                .map(notice -> Json.object("kind", notice.kind(), "name", notice.name(), "reason", notice.reason()))
                .toList();
        List<Map<String, Object>> hazards = link.hazards().stream()
                .map(hazard -> Json.object("kind", hazard.kind(), "name", hazard.name(), "message", hazard.message()))
                .toList();
        return Json.object(
                "link",
                link.name(),
                "state",
                link.state(),
                "sourceCluster",
                link.sourceClusterId(),
                "topicPattern",
                link.topicPattern(),
                "groupPattern",
                link.groupPattern(),
                "acls",
                link.acls(),
                "bytesPerSecond",
                link.bytesPerSecond(),
                "problem",
                link.problem(),
                "lastSyncMs",
                link.lastSyncMs(),
                "copiedGroups",
                link.coordinated() ? link.copiedGroups() : null,
                "followed",
                link.followed(),
                "notices",
                notices,
                "hazards",
                hazards,
                "failover",
                failover(FailoverCost.of(link)),
                "topics",
                link.topics().stream().map(StatusJson::topic).toList());
    }

    private static Map<String, Object> failover(FailoverCost cost) {
        List<Map<String, Object>> groups = cost.groups().stream()
                .map(each -> Json.object(
                        "group", each.group(), "repeatedRecords", each.repeated(), "deletedRecords", each.deleted()))
                .toList();
        return Json.object(
                "cutMs", cost.cutMs(),
                "needsNewestRecords", cost.needsNewestRecords(),
                "lostRecords", cost.lost(),
                "recordsBeyondCut", cost.beyondCut(),
                "repeatedRecords", cost.repeated(),
                "abortedTransactions", cost.abortedTransactions(),
                "groups", groups,
                "groupsInUse", cost.groupsInUse());
    }

    private static Map<String, Object> topic(MirrorTopic topic) {
        return Json.object(
                "topic", topic.name(),
                "stage", Json.name(topic.stage()),
                "state", Json.name(topic.state()),
                "percentCopied", topic.percentCopied(),
                "lag", topic.lag(),
                "lagMs", topic.lagMs(),
                "partitions",
                        topic.partitions().stream().map(StatusJson::partition).toList());
    }

    private static Map<String, Object> partition(MirrorPartition partition) {
        return Json.object(
                "partition", partition.id().partition(),
                "state", Json.name(partition.state()),
                "cause", partition.cause(),
                "problem", partition.problem(),
                "startOffset", partition.startOffset(),
                "copiedOffset", partition.copiedOffset(),
                "heldOffset", partition.heldOffset(),
                "cutEnd", partition.cutEnd(),
                "sourceEnd", partition.sourceEnd(),
                "sourceSeenMs", partition.sourceSeenMs(),
                "lag", partition.lag(),
                "lagMs", partition.lagMs(),
                "openTransactions", partition.openTransactions(),
                "skippedOffsets", partition.skippedOffsets());
    }
}
