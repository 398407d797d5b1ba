/**
 * The small metadata files of a log directory: its identity, the journal of terms and votes, and markers of stops and
 * moves.
 */
package io.flotilla.log.meta;
