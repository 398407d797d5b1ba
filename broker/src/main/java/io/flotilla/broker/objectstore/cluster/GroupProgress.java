package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.broker.resume.Progress;
import io.flotilla.broker.resume.SafeOffset;
import io.flotilla.wire.message.SavedOffsets.Offset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * All offsets of one group. They stay packed, because a coordinator's saver keeps several of its states, and no pool counts those. A
 * partition without an offset counts as at offset 0. Immutable.
 */
record GroupProgress(PackedOffsets offsets) implements Progress<GroupProgress> {
    static final GroupProgress NOTHING = new GroupProgress(PackedOffsets.NONE);

    private static final SafeOffset START = new SafeOffset(0, "");

    /** Where a restore would move the groups of these saved offsets, by group. */
    static Map<String, GroupProgress> rewound(List<Offset> saved) {
        Map<String, GroupProgress> all = new HashMap<>();
        for (int start = 0, end = 0; start < saved.size(); start = end) {
            String group = saved.get(start).group();
            // Offsets that were carried over for a deleted topic follow all others.
            PackedOffsets.Packer packer = new PackedOffsets.Packer();
            all.getOrDefault(group, NOTHING).offsets.forEach(packer);
            for (; end < saved.size() && saved.get(end).group().equals(group); end++) {
                Offset each = saved.get(end);
                String metadata = each.rewind() == 0 ? each.metadata() : each.rewoundMetadata();
                packer.visit("", each.topicId(), each.partition(), each.offset() - each.rewind(), metadata, false);
            }
            all.put(group, new GroupProgress(packer.pack()));
        }
        return all;
    }

    @Override
    public boolean includes(GroupProgress other) {
        return limitedTo(other).equals(other);
    }

    @Override
    public GroupProgress limitedTo(GroupProgress other) {
        if (equals(other)) {
            return other;
        }
        Map<PartitionId, SafeOffset> own = byPartition();
        PackedOffsets.Packer packer = new PackedOffsets.Packer();
        other.byPartition().forEach((partition, limit) -> {
            SafeOffset lower = own.getOrDefault(partition, START).limitedTo(limit);
            packer.visit("", partition.topicId(), partition.partition(), lower.offset(), lower.metadata(), false);
        });
        GroupProgress limited = new GroupProgress(packer.pack());
        return limited.equals(other) ? other : limited;
    }

    /** Adds the offsets in their saved form, each with its distance from the safe one. */
    void addTo(List<Offset> saved, String group, GroupProgress safe) {
        Map<PartitionId, SafeOffset> earlier = equals(safe) ? Map.of() : safe.byPartition();
        offsets.forEach((_, topicId, partition, offset, metadata, _) -> {
            SafeOffset before = earlier.get(new PartitionId(topicId, partition));
            saved.add(
                    before == null || before.offset() == offset
                            ? new Offset(group, topicId, partition, offset, metadata, 0, "")
                            : new Offset(
                                    group,
                                    topicId,
                                    partition,
                                    offset,
                                    metadata,
                                    offset - before.offset(),
                                    before.metadata()));
        });
    }

    private Map<PartitionId, SafeOffset> byPartition() {
        Map<PartitionId, SafeOffset> all = new LinkedHashMap<>();
        offsets.forEach((_, topicId, partition, offset, metadata, _) ->
                all.put(new PartitionId(topicId, partition), new SafeOffset(offset, metadata)));
        return all;
    }
}
