/** Compares a table with its topic for {@code flotilla topic verify-table}. Leaders do the work, so no client needs the catalog's credentials. */
@NullMarked
package io.flotilla.iceberg.verify;

import org.jspecify.annotations.NullMarked;
