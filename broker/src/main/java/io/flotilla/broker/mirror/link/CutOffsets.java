package io.flotilla.broker.mirror.link;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.resume.SafeOffset;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.DescribeMirrorsResponse.Rewind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The consumer groups' offsets at the reached cut of some mirrors. A failover gives a group the higher of such an offset and its safe one:
 * the safe one is higher only if the input in between has no output that the failover removes.
 */
final class CutOffsets {
    private final MetadataImage image;
    private final SortedMap<String, List<CopyGroupOffsetsRequest.Offset>> byGroup = new TreeMap<>();

    CutOffsets(MetadataImage image, List<MirrorTopic> mirrors) {
        this.image = image;
        for (MirrorTopic mirror : mirrors) {
            MirrorCut cut = mirror.cut();
            if (cut != null) {
                cut.offsets()
                        .forEach((group, topicId, partition, offset, metadata, shared) -> byGroup.computeIfAbsent(
                                        group, _ -> new ArrayList<>())
                                .add(new CopyGroupOffsetsRequest.Offset(
                                        topicId, partition, offset, metadata, true, SafeOffset.SAME, "")));
            }
        }
    }

    /** What the groups' coordinators need to raise their safe offsets. */
    List<CopyGroupOffsetsRequest.Group> toRequests() {
        return byGroup.entrySet().stream()
                .map(group -> CopyGroupOffsetsRequest.Group.builder()
                        .groupId(group.getKey())
                        .offsets(group.getValue())
                        .atCut(true)
                        .build())
                .toList();
    }

    /** Corrects a preview that rewinds groups to their safe offsets. */
    List<DescribeMirrorsResponse.Group> applyTo(List<DescribeMirrorsResponse.Group> groups) {
        return groups.stream()
                .map(group -> group.usedHere() ? group : applyTo(group))
                .filter(group -> !group.rewinds().isEmpty())
                .toList();
    }

    private DescribeMirrorsResponse.Group applyTo(DescribeMirrorsResponse.Group group) {
        Map<Map.Entry<String, Integer>, Long> atCut = new HashMap<>();
        byGroup.getOrDefault(group.groupId(), List.of())
                .forEach(each ->
                        atCut.put(Map.entry(image.topic(each.topicId()).name(), each.partition()), each.offset()));
        List<Rewind> rewinds = group.rewinds().stream()
                .map(each -> new Rewind(
                        each.topic(),
                        each.partition(),
                        each.offset(),
                        Math.max(
                                each.safeOffset(), atCut.getOrDefault(Map.entry(each.topic(), each.partition()), -1L))))
                .filter(each -> each.safeOffset() < each.offset())
                .toList();
        return new DescribeMirrorsResponse.Group(group.groupId(), false, rewinds);
    }
}
