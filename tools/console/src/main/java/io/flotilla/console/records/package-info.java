/** The pages that show, search, follow and produce the records of a topic. */
@NullMarked
package io.flotilla.console.records;

import org.jspecify.annotations.NullMarked;
