/** Compaction and retention: which records and segments a log may drop, and the rewriting of segments without them. */
package io.flotilla.log.compact;
