package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.request.ControllerClient;
import io.flotilla.broker.resume.UnsavedRecords;
import io.flotilla.broker.resume.UnsavedRecords.Range;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks all brokers which records they have yet to save. Runs on the metadata loop. */
record BackupSurvey(BackupContext context, ControllerClient brokers) {
    /** The result covers every record that was committed before the call. Completes on the loop, and never fails. */
    CompletableFuture<UnsavedRecords> run() {
        MetadataImage image = context.image();
        long askedMs = context.tier().elapsedMs();
        DescribeBackupRequest request =
                DescribeBackupRequest.builder().onlyConfirmed(true).build();
        return brokers.<DescribeBackupResponse>askAll(
                        image.brokers().keySet(), ApiKey.DESCRIBE_BACKUP, request, ControllerClient.TIMEOUT_MS)
                .thenApplyAsync(answers -> combine(answers.values(), askedMs), context.loop());
    }

    private UnsavedRecords combine(Collection<DescribeBackupResponse> answers, long askedMs) {
        // A leader and its successor may both answer.
        Map<PartitionId, Range> ranges = new HashMap<>();
        for (DescribeBackupResponse answer : answers) {
            // A restore aborts a transaction without its marker, so its batches count as unsaved.
            answer.partitions()
                    .forEach(led -> ranges.merge(
                            new PartitionId(led.topicId(), led.partition()),
                            new Range(Math.max(0, led.stableOffset()), led.highWatermark()),
                            Range::span));
        }
        ranges.put(PartitionId.METADATA, unsavedMetadata(answers, askedMs));
        MetadataImage image = context.image();
        ConfigLayers layers = context.layers().apply(image);
        for (TopicInfo topic : image.topics()) {
            boolean counts = BackupMode.of(topic, layers).isSaved()
                    && !Tiering.of(topic.configs(), layers).lagsByChoice();
            for (int partition = 0; partition < topic.partitions(); partition++) {
                PartitionId id = new PartitionId(topic.id(), partition);
                if (counts) {
                    ranges.putIfAbsent(id, Range.UNKNOWN);
                } else {
                    ranges.remove(id);
                }
            }
        }
        return new UnsavedRecords(ranges);
    }

    /** Records return only with their topic's definition. Its saver reports no offsets, so this range is in monotonic time. */
    private Range unsavedMetadata(Collection<DescribeBackupResponse> answers, long askedMs) {
        long lagMs = answers.stream()
                .mapToLong(DescribeBackupResponse::clusterLagMs)
                .max()
                .orElse(-1);
        if (lagMs < 0) {
            return new Range(Long.MIN_VALUE, askedMs);
        }
        return new Range(
                lagMs == 0
                        ? askedMs
                        : askedMs - lagMs - context.tier().settings().pollMs(),
                askedMs);
    }
}
