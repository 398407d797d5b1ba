/** How a leader copies ranges of its partitions to data files, and keeps them for the committer. */
@NullMarked
package io.flotilla.iceberg.export;

import org.jspecify.annotations.NullMarked;
