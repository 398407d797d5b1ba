package io.flotilla.cli.mirror.check;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataResponse.Topic;
import java.util.List;
import java.util.stream.Collectors;

/** What the metadata alone shows of topics: replicas, names and the user's rights. */
final class TopicChecks {
    /** What brokers send for the authorized operations if they do not know them. */
    private static final int UNKNOWN_OPERATIONS = Integer.MIN_VALUE;

    private TopicChecks() {}

    static void run(Source source) {
        Findings findings = source.findings();
        if (source.topics().isEmpty()) {
            findings.add(
                    Level.WARNING,
                    "no-topics",
                    "No topic matches, or the user may describe none.",
                    "--topics must match whole names, and the user needs DESCRIBE on the topics.",
                    Source.CLUSTER);
        }
        for (Topic topic : source.topics()) {
            if (topic.errorCode() != ErrorCode.NONE.code()) {
                ClientException cause = ClientException.of(ErrorCode.of(topic.errorCode()), "describing them", null);
                source.unread(
                        "the partitions of topics", Source.onEachTopic(Right.Operation.DESCRIBE), topic.name(), cause);
            } else if (!mayRead(topic)) {
                findings.add(
                        Level.PROBLEM,
                        "missing-right",
                        "The user may not read the records of these topics, so a link with this login copies nothing.",
                        source.grant(Source.onEachTopic(Right.Operation.READ)),
                        topic.name());
            }
            checkReplicas(topic, findings);
        }
        checkNames(source.topics(), findings);
    }

    /** For a Flotilla source, whose topics a link closes after a failover. */
    static void checkClosing(Source source) {
        source.topics().stream()
                .filter(topic -> topic.errorCode() == ErrorCode.NONE.code() && !may(Operation.ALTER_CONFIGS, topic))
                .forEach(topic -> source.findings()
                        .add(
                                Level.PROBLEM,
                                "missing-right",
                                "The user may not close these topics, so after a failover they would take records that nobody reads.",
                                source.grant(Source.onEachTopic(Right.Operation.ALTER_CONFIGS)),
                                topic.name()));
    }

    static boolean mayRead(Topic topic) {
        return may(Operation.READ, topic);
    }

    private static boolean may(Operation operation, Topic topic) {
        int operations = topic.topicAuthorizedOperations();
        return operations == UNKNOWN_OPERATIONS || (operations & (1 << operation.code())) != 0;
    }

    /** The smallest, because a partition has more replicas while it moves. */
    static int replicationFactor(Topic topic) {
        return topic.partitions().stream()
                .mapToInt(partition -> partition.replicaNodes().size())
                .min()
                .orElse(1);
    }

    private static void checkReplicas(Topic topic, Findings findings) {
        int factor = replicationFactor(topic);
        if (factor > 0 && factor % 2 == 0) {
            findings.add(
                    factor == 2 ? Level.WARNING : Level.NOTE,
                    "even-replication-factor",
                    "Replication factor %d: a partition needs a majority here, so %d replicas survive %s."
                            .formatted(
                                    factor,
                                    factor,
                                    factor == 2 ? "no failure" : "no more failures than " + (factor - 1)),
                    "A link gives them %d replicas, so start that many brokers. For new topics, set even.replication.factor.policy=round-up."
                            .formatted(factor + 1),
                    topic.name());
        }
    }

    private static void checkNames(List<Topic> topics, Findings findings) {
        for (Topic topic : topics) {
            if (TopicNames.problem(topic.name()) != null) {
                findings.add(
                        Level.PROBLEM,
                        "topic-name",
                        "Flotilla does not allow these topic names.",
                        "Leave them out of --topics, and copy them under other names with MirrorMaker.",
                        topic.name());
            }
        }
        topics.stream().map(Topic::name).collect(Collectors.groupingBy(TopicNames::metricForm)).values().stream()
                .filter(names -> names.size() > 1)
                .forEach(names -> findings.add(
                        Level.PROBLEM,
                        "name-collision",
                        "These names differ only in '.' and '_', so only one of each set can exist here.",
                        "Leave the others out of --topics, and copy them under other names with MirrorMaker.",
                        String.join(" and ", names)));
    }
}
