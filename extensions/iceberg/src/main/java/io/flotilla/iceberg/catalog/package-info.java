/** Loads and creates tables in the user's REST catalog, and commits files together with the table's progress. */
@NullMarked
package io.flotilla.iceberg.catalog;

import org.jspecify.annotations.NullMarked;
