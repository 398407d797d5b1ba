package io.flotilla.cli.mirror.check;

import io.flotilla.cli.mirror.check.Findings.Level;
import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Right;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.BrokerSurvey;
import io.flotilla.client.records.FetchLimits;
import io.flotilla.client.topics.OffsetQuery;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.ListOffsetsResponse;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.BatchFault;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.DoubleConsumer;

/**
 * Finds partitions that begin with records from before Kafka 0.11. Those formats have no leader epoch, so only partitions whose start
 * lacks one are fetched.
 */
final class FormatCheck {
    private static final String WHAT = "the message format of partitions";
    private static final Right RIGHT = Source.onEachTopic(Right.Operation.READ);

    private final Source source;
    private final TopicDirectory directory;

    private FormatCheck(Source source) {
        this.source = source;
        this.directory = new TopicDirectory(
                source.topics().stream().filter(TopicChecks::mayRead).toList());
    }

    static void run(Source source, DoubleConsumer progress) {
        new FormatCheck(source).checkAll(progress);
    }

    private void checkAll(DoubleConsumer progress) {
        List<TopicPartition> all = directory.partitions();
        all.stream()
                .filter(partition -> directory.leader(partition) < 0)
                .forEach(partition -> unread(partition, ErrorCode.LEADER_NOT_AVAILABLE));
        SortedMap<Integer, List<TopicPartition>> byLeader = directory.byLeader(all);
        BrokerSurvey<ListOffsetsResponse> starts =
                new OffsetQuery(Topics.EARLIEST, Isolation.READ_UNCOMMITTED).ask(source.client(), byLeader);
        starts.failures().forEach(this::unread);
        int done = 0;
        for (Map.Entry<Integer, ListOffsetsResponse> answer : starts.answers().entrySet()) {
            int leader = answer.getKey();
            try {
                SortedMap<TopicPartition, Long> suspects = startsWithoutEpoch(answer.getValue());
                done += byLeader.getOrDefault(leader, List.of()).size() - suspects.size();
                for (Map.Entry<TopicPartition, Long> suspect : suspects.entrySet()) {
                    progress.accept((double) done++ / all.size());
                    checkFirstBatch(leader, suspect.getKey(), suspect.getValue());
                }
            } catch (ClientException e) {
                unread(leader, e);
            }
        }
    }

    private SortedMap<TopicPartition, Long> startsWithoutEpoch(ListOffsetsResponse response) {
        SortedMap<TopicPartition, Long> starts = new TreeMap<>();
        OffsetQuery.byPartition(List.of(response)).forEach((partition, answer) -> {
            if (answer.errorCode() != ErrorCode.NONE.code()) {
                unread(partition, ErrorCode.of(answer.errorCode()));
            } else if (answer.leaderEpoch() < 0) {
                starts.put(partition, answer.offset());
            }
        });
        return starts;
    }

    /** One partition at a time, because only the first of a fetch gets a batch that exceeds the limit. */
    private void checkFirstBatch(int leader, TopicPartition partition, long start) {
        FetchRequest request = new FetchLimits(Isolation.READ_UNCOMMITTED, 0, 1, 1)
                .request(List.of(partition), only -> start, directory::id);
        List<FetchResponse.Partition> answers = source.client().call(leader, request).responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
        // A throttled fetch has no partitions.
        ErrorCode error = answers.isEmpty()
                ? ErrorCode.THROTTLING_QUOTA_EXCEEDED
                : ErrorCode.of(answers.get(0).errorCode());
        if (error != ErrorCode.NONE) {
            unread(partition, error);
        } else if (beginsWithOldFormat(answers.get(0))) {
            source.findings()
                    .add(
                            Level.PROBLEM,
                            "old-format",
                            "These partitions begin with records in a format from before Kafka 0.11, which a link cannot copy.",
                            "Wait until retention deletes them, delete them with kafka-delete-records, or use MirrorMaker.",
                            partition.toString());
        }
    }

    private static boolean beginsWithOldFormat(FetchResponse.Partition fetched) {
        if (fetched.records() == null) {
            return false;
        }
        BatchCursor cursor = new BatchCursor().wrap(fetched.records());
        return cursor.next() == BatchCursor.Step.MALFORMED && cursor.fault() == BatchFault.OLD_MAGIC;
    }

    private void unread(int leader, ClientException failure) {
        source.unread(WHAT, RIGHT, "those that broker " + leader + " leads", failure);
    }

    private void unread(TopicPartition partition, ErrorCode error) {
        source.unread(WHAT, RIGHT, partition.toString(), ClientException.of(error, "reading them", null));
    }
}
