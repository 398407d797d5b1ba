package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.resume.UnsavedRecords;
import io.flotilla.broker.resume.UnsavedRecords.Range;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the records of a link's source that a failover would lose or abort. Any of them may be a group's output. */
final class OutputSurvey {
    private final Round round;
    private final MirrorPartitions local;
    private final Map<PartitionId, Range> ranges = new HashMap<>();
    private final Map<PartitionId, String> names = new HashMap<>();

    OutputSurvey(Round round, MirrorPartitions local) {
        this.round = round;
        this.local = local;
    }

    /** The result covers every record that the source committed before the call, also in topics that are newer than the round. */
    CompletableFuture<UnsavedRecords> run() {
        return SourceView.read(round.source().cluster())
                .thenCompose(source -> round.services()
                        .matchingTopics(round.link().name(), round.link().topics(), source.names())
                        .thenCompose(matching -> survey(source, matching)));
    }

    /** Names the partitions of some records that {@link #run} has found, in order. */
    List<String> partitionsOf(UnsavedRecords records) {
        return records.ranges().keySet().stream().map(names::get).sorted().toList();
    }

    private CompletableFuture<UnsavedRecords> survey(SourceView source, List<String> matching) {
        MetadataImage image = round.services().image();
        Map<String, MirrorTopic> copying = new HashMap<>();
        image.mirrors().topicsOf(round.link().name()).stream()
                .filter(mirror -> mirror.stage().copies())
                .forEach(mirror -> copying.put(image.topic(mirror.topicId()).name(), mirror));
        // A topic without a mirror counts, unless the link will never copy it.
        Stream<String> awaited = matching.stream()
                .filter(name -> image.topic(name) == null
                        && !round.link().retiredTopics().contains(name));
        Set<String> listed = new TreeSet<>(source.names());
        List<String> asked = Stream.concat(awaited, listed.stream().filter(copying::containsKey))
                .toList();
        copying.forEach((name, mirror) -> {
            if (!listed.contains(name)) {
                addUnlisted(name, mirror);
            }
        });
        return source.ends(asked, false).thenApply(ends -> {
            ends.forEach((name, ofTopic) -> {
                MirrorTopic mirror = copying.get(name);
                addListed(name, mirror != null && source.mismatch(name, mirror) == null ? mirror : null, ofTopic);
            });
            return new UnsavedRecords(ranges);
        });
    }

    /** A failover aborts open transactions, so only the records below a mirror's last stable offset count as copied. */
    private void addListed(String name, @Nullable MirrorTopic mirror, List<Long> ends) {
        for (int partition = 0; partition < ends.size(); partition++) {
            DescribeMirrorsResponse.Partition copy =
                    mirror == null ? null : local.partition(mirror.topicId(), partition);
            // After a divergence, the mirror's offsets name other records.
            long stable = copy == null || copy.state() == MirrorPartitions.STOPPED ? 0 : copy.stableOffset();
            long end = ends.get(partition);
            add(name, partition, new Range(stable, end < 0 ? Range.UNKNOWN.to() : end));
        }
    }

    /** The source's metadata may be stale or incomplete, until the mirror's leader has confirmed the deletion. */
    private void addUnlisted(String name, MirrorTopic mirror) {
        for (int partition = 0; partition < mirror.partitions(); partition++) {
            DescribeMirrorsResponse.Partition copy = local.partition(mirror.topicId(), partition);
            if (copy == null || copy.state() != MirrorPartitions.STOPPED) {
                add(name, partition, Range.UNKNOWN);
            }
        }
    }

    /** Identifies a topic by its name, because it may have no mirror yet, and an old source has no topic ids. */
    private void add(String topic, int partition, Range range) {
        PartitionId id = new PartitionId(UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8)), partition);
        ranges.put(id, range);
        names.put(id, topic + "-" + partition);
    }
}
