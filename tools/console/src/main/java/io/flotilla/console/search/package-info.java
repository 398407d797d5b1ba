/** The search of records by text and by JSON fields, for the console's pages and for {@code flotilla consume}. */
@NullMarked
package io.flotilla.console.search;

import org.jspecify.annotations.NullMarked;
