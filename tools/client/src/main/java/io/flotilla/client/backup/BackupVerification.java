package io.flotilla.client.backup;

import io.flotilla.client.admin.RemoteVerification.Progress;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.restore.LongRequests;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeBackupResponse.Partition;
import io.flotilla.wire.message.VerifyBackupRequest;
import io.flotilla.wire.message.VerifyBackupResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Has a broker read and check what a restore would read. Throws {@link ClientException}. For one thread, and one use. */
public final class BackupVerification {
    /**
     * What was checked.
     *
     * @param bytes of the batches that passed
     * @param problems what a restore would lack, and why
     */
    public record Result(boolean withState, int partitions, long bytes, List<String> problems, ErasureReport erasure) {}

    private final KafkaClient client;
    private final List<TopicBackup> topics;
    private final Progress progress;
    private final int partitions;
    private final Set<String> problems = new LinkedHashSet<>();
    private int finished;
    private long bytes;

    public BackupVerification(KafkaClient client, List<TopicBackup> topics, Progress progress) {
        this.client = client;
        this.topics = topics;
        this.progress = progress;
        this.partitions = topics.stream().mapToInt(TopicBackup::partitions).sum();
    }

    /** Counts these topics as problems of the next {@link #run}, because their records are not saved. */
    public BackupVerification lacking(List<TopicBackup> overlooked) {
        overlooked.forEach(
                topic -> problems.add(
                        topic.name()
                                + ": its records are not saved. Set backup.enable=true on it, or false if a restore may bring it back empty"));
        return this;
    }

    /** Checks each partition as far as it was saved when its turn came. The cluster's state needs DESCRIBE on the cluster. The erasure report lists {@code unsaved} as unchecked. */
    public Result run(boolean withState, List<String> unsaved) {
        if (withState) {
            problems.addAll(call(VerifyBackupRequest.builder().build()).problems());
        }
        for (TopicBackup topic : topics) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                verify(topic, partition);
                finished++;
            }
        }
        return new Result(
                withState, partitions, bytes, List.copyOf(problems), ErasureReport.read(client, topics, unsaved));
    }

    private void verify(TopicBackup topic, int partition) {
        String name = topic.name() + "-" + partition + ": ";
        long offset = 0;
        long end = Long.MAX_VALUE;
        while (offset < end) {
            VerifyBackupResponse part = call(new VerifyBackupRequest(topic.id(), partition, offset, false));
            if (isDeleted(part)) {
                return;
            }
            offset = part.nextOffset();
            end = Math.min(end, part.endOffset());
            bytes += part.bytes();
            part.problems().forEach(problem -> problems.add(name + problem));
            progress.checked((finished + (offset >= end ? 1 : (double) offset / end)) / partitions, bytes);
        }
        Partition leader = topic.reports().get(partition);
        if (leader != null && end < leader.savedOffset()) {
            problems.add(name + "a restore would end at offset " + end + ", but the leader has saved up to "
                    + leader.savedOffset());
        } else if (leader != null && end == 0 && leader.savedOffset() < 0 && leader.highWatermark() > 0) {
            problems.add(name + "it has no backup yet");
        }
    }

    private VerifyBackupResponse call(VerifyBackupRequest request) {
        return LongRequests.call(client, request, VerifyBackupResponse::progress, report -> {}, response -> {
            if (!isDeleted(response)) {
                client.check(
                        response.errorCode(),
                        "verifying the backup",
                        response.errorMessage(),
                        Operation.DESCRIBE.onCluster());
            }
        });
    }

    private static boolean isDeleted(VerifyBackupResponse response) {
        return response.errorCode() == ErrorCode.UNKNOWN_TOPIC_ID.code();
    }
}
