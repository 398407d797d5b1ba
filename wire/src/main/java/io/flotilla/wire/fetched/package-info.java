/** Interprets the records of a Fetch response, for brokers and clients alike: which are aborted, and their digests. */
@NullMarked
package io.flotilla.wire.fetched;

import org.jspecify.annotations.NullMarked;
