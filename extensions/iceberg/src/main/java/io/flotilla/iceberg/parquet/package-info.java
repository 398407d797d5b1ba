/** Writes and reads Parquet files without Hadoop. The libraries encode and decode; this package replaces only their entry points, which load Hadoop. */
@NullMarked
package io.flotilla.iceberg.parquet;

import org.jspecify.annotations.NullMarked;
