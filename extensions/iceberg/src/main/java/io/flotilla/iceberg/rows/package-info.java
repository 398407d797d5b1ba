/** Records as rows: the table's layout, how its columns follow schemas, and writing and checking rows. */
@NullMarked
package io.flotilla.iceberg.rows;

import org.jspecify.annotations.NullMarked;
