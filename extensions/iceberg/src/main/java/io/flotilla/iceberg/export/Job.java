package io.flotilla.iceberg.export;

import io.flotilla.iceberg.progress.Target;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * An order to export some partitions to one set of files.
 *
 * @param offsets by partition, where to start
 * @param leaderEpochs those of the table's progress
 * @param cancelled becomes true once nobody will commit the result; any thread
 */
public record Job(
        Target target,
        UUID tableId,
        SortedMap<Integer, Long> offsets,
        List<Integer> leaderEpochs,
        BooleanSupplier cancelled) {}
