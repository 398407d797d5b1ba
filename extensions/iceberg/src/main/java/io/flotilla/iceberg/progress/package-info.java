/** How much of its topic a table holds, and which exports may follow. Uses no library. */
@NullMarked
package io.flotilla.iceberg.progress;

import org.jspecify.annotations.NullMarked;
