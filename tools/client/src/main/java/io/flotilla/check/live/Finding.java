package io.flotilla.check.live;

import io.flotilla.check.Partition;
import io.flotilla.check.Violation.Kind;

/**
 * All violations of one kind in one partition.
 *
 * @param records how many records it concerns; 0 if it concerns the partition as a whole
 * @param text describes the first
 */
public record Finding(Kind kind, Partition partition, long records, String text) {}
