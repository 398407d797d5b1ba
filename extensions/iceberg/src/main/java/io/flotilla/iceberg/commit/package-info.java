/** The rounds in which the leader of a topic's partition 0 collects exports and appends them to the table. Uses no library. */
@NullMarked
package io.flotilla.iceberg.commit;

import org.jspecify.annotations.NullMarked;
