/** Keeps topics in Iceberg tables; see {@code docs/internals/iceberg.md}. */
@NullMarked
package io.flotilla.iceberg;

import org.jspecify.annotations.NullMarked;
