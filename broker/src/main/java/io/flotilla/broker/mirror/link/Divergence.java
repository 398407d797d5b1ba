package io.flotilla.broker.mirror.link;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.MeasureLagRequest;
import io.flotilla.wire.message.MeasureLagResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How a local topic differs from the source's topic of its name.
 *
 * @param lines what an operator must know before the topic is copied again; empty if the topic can mirror back as it is
 * @param recopiable whether a new copy is known to be the remedy
 */
record Divergence(List<String> lines, boolean recopiable) {
    private static final int PARTITIONS_AT_A_TIME = 50;

    /** @param copiedTo for each partition, the offset up to which the source copied it; the source has nothing of further partitions */
    static CompletableFuture<Divergence> of(
            LinkServices services, String link, SourceView source, TopicInfo local, List<Long> copiedTo) {
        return extents(services, local).thenCompose(extents -> {
            if (copiedTo.contains(-1L) || extents.stream().anyMatch(extent -> extent.endOffset() < 0)) {
                return undecided(
                        local, "a partition has no leader here or at the source; repeat the command when it has");
            }
            if (extents.stream()
                    .map(MeasureLagResponse.Extent::endOffset)
                    .toList()
                    .equals(copiedTo)) {
                return CompletableFuture.completedFuture(new Divergence(List.of(), false));
            }
            return MirrorPartitions.local(services, null)
                    .thenCompose(ours -> isNewer(ours, local, source, copiedTo)
                            ? undecided(
                                    local,
                                    "this cluster promoted it after the source did, so the source's topic is the outdated one")
                            : describe(link, source, local, extents, copiedTo));
        });
    }

    private static CompletableFuture<Divergence> undecided(TopicInfo local, String why) {
        return CompletableFuture.completedFuture(
                new Divergence(List.of("Topic " + local.name() + " cannot mirror back: " + why), false));
    }

    /** After a switch back, each cluster's topic was promoted from the other's. */
    private static boolean isNewer(MirrorPartitions ours, TopicInfo local, SourceView source, List<Long> copiedTo) {
        var mirror = ours.topic(local.id());
        if (mirror == null
                || !mirror.sourceTopicId().equals(source.topic(local.name()).id())) {
            return false;
        }
        return IntStream.range(0, copiedTo.size()).anyMatch(index -> {
            var partition = ours.partition(local.id(), index);
            return partition != null && partition.promotedAt() > copiedTo.get(index);
        });
    }

    private static CompletableFuture<Divergence> describe(
            String link,
            SourceView source,
            TopicInfo local,
            List<MeasureLagResponse.Extent> extents,
            List<Long> copiedTo) {
        List<String> lines = new ArrayList<>();
        UUID sourceId = source.topic(local.name()).id();
        return source.size(local.name())
                .thenCompose(bytes -> {
                    lines.add(String.format(
                            Locale.ROOT,
                            "Topic %s cannot mirror back as it is. `flotilla mirror recopy %s%s` deletes it here, and copies %s again."
                                    + " The topic keeps its own settings%s",
                            local.name(),
                            link,
                            copiedTo.isEmpty() ? " --topics " + local.name() : "",
                            bytes < 0 ? "all of it" : String.format(Locale.ROOT, "%,d bytes", bytes),
                            IcebergTopic.of(local.configs()).isOn() ? ", but needs another iceberg.table" : ""));
                    return source.mirrors();
                })
                .thenCompose(theirs -> Futures.inChunks(
                        IntStream.range(0, extents.size()).boxed().toList(),
                        PARTITIONS_AT_A_TIME,
                        chunk -> Futures.gather(
                                        chunk,
                                        index -> uncopied(
                                                source,
                                                local.name(),
                                                index,
                                                extents.get(index),
                                                index < copiedTo.size() ? copiedTo.get(index) : 0,
                                                theirs.partition(sourceId, index)))
                                .thenAccept(found -> found.forEach(line -> line.ifPresent(lines::add)))))
                .thenCompose(nothing -> source.starts(local.name()))
                .thenApply(starts -> {
                    for (int index = 0; index < Math.min(copiedTo.size(), extents.size()); index++) {
                        long deletedTo = Math.min(starts.get(index), copiedTo.get(index));
                        deleted(local.name(), index, extents.get(index).startOffset(), deletedTo)
                                .ifPresent(lines::add);
                    }
                    return new Divergence(lines, true);
                });
    }

    /** The source may have trimmed or expired what it once copied, so this cluster has the last copy. */
    private static Optional<String> deleted(String topic, int partition, long from, long to) {
        return from < 0 || from >= to
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "The source has deleted offsets %d to %d of %s-%d. Save them with `flotilla consume --partition %d --offset %d"
                                + " --max-messages %d --until-end --isolation read_committed --json -- %s > %s-%d-old.jsonl`",
                        from,
                        to - 1,
                        topic,
                        partition,
                        partition,
                        from,
                        to - from,
                        topic,
                        topic,
                        partition));
    }

    /** The failover aborted or removed the transactions that were open in the copy or at its cut. They may have committed here, so they belong to the range. */
    private static CompletableFuture<Optional<String>> uncopied(
            SourceView source,
            String topic,
            int partition,
            MeasureLagResponse.Extent here,
            long copiedTo,
            DescribeMirrorsResponse.@Nullable Partition copy) {
        if (here.endOffset() <= Math.max(copiedTo, here.startOffset())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // Before the cut's end, the source has the records of all other transactions.
        long lacksFrom = Math.min(here.endOffset() - 1, Math.max(copiedTo, copy == null ? 0 : copy.cutEnd()));
        return source.firstAborted(topic, partition, copiedTo).thenApply(first -> {
            long from = Math.max(first, here.startOffset());
            return Optional.of(String.format(
                    Locale.ROOT,
                    "The source lacks offsets %d to %d of %s-%d%s. Save them with `flotilla consume --partition %d --offset %d"
                            + " --until-end --isolation read_committed --json -- %s > %s-%d.jsonl`",
                    Math.max(lacksFrom, from),
                    here.endOffset() - 1,
                    topic,
                    partition,
                    from < lacksFrom ? ", and has dropped unfinished transactions from offset " + from + " on" : "",
                    partition,
                    from,
                    topic,
                    topic,
                    partition));
        });
    }

    private static CompletableFuture<List<MeasureLagResponse.Extent>> extents(LinkServices services, TopicInfo local) {
        MeasureLagRequest request = new MeasureLagRequest(IntStream.range(0, local.partitions())
                .mapToObj(partition -> MeasureLagRequest.Position.builder()
                        .topicId(local.id())
                        .partition(partition)
                        .build())
                .toList());
        return Futures.gather(
                        services.view().aliveBrokers(services.image()), broker -> services.ask(broker.id(), request))
                .thenApply(responses -> IntStream.range(0, local.partitions())
                        .mapToObj(partition -> responses.stream()
                                .flatMap(Optional::stream)
                                .filter(response -> partition < response.lags().size())
                                .map(response -> response.lags().get(partition).extent())
                                .max(Comparator.comparingLong(MeasureLagResponse.Extent::endOffset))
                                .orElse(MeasureLagResponse.Extent.builder().build()))
                        .toList());
    }
}
