package io.flotilla.broker.cut;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * A cut whose leaders majorities have confirmed. Nothing changes it.
 *
 * @param image the metadata at its end
 * @param marks of the covered topics, by partition
 * @param readAt the high watermark of each coordinator after it had read its offsets
 */
public record TakenCut(
        MetadataImage image,
        Map<UUID, List<Mark>> marks,
        List<PackedOffsets> offsets,
        SequencedMap<PartitionId, Long> readAt) {}
